// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** A slow peer, a denied access and a newer format are neither "absent" nor "corrupt". */
@Tag("full")
class UnknownStateTest {
    @TempDir
    private Path directory;

    @Test
    void emptiedMemberWaitsForASlowPeer() throws Exception {
        try (var cluster = KvorumCluster.start(directory, 3)) {
            Asked.putSoon(cluster.member(1), "a", "1");
            cluster.awaitSameRevision();
            var emptied = cluster.member(1);
            cluster.member(0).kill();
            emptied.kill();
            emptied.wipe();
            cluster.member(2).process().freeze();

            emptied.spawn();
            emptied.awaitLine("cannot tell whether m3 knows this empty member", KvorumCluster.TIMEOUT);
            cluster.member(2).process().thaw();

            assertThat(emptied.process().awaitEnd(KvorumCluster.TIMEOUT)).isEqualTo(1);
            assertThat(emptied.hasLogged("has already been bootstrapped")).isTrue();
        }
    }

    @Test
    @Needs(Program.SETPRIV)
    void memberServesWhileItsDirectoriesAreInaccessible() throws Exception {
        try (var cluster = KvorumCluster.prepare(directory, 1, "--auto-repair", "--scrub-interval=1s")) {
            var member = cluster.member(0);
            var drop = "[ $(id -u) != 0 ] || drop='setpriv --bounding-set=-dac_override,-dac_read_search'";
            member.process().setShellCommands(drop + "\nexec $drop \"$@\"");
            member.start();
            var snap = member.unit().dataDirectory().resolve("member/snap");

            chmod(snap, "rw-------");
            member.awaitLine("cannot check the files of this member", KvorumCluster.TIMEOUT);
            chmod(snap.resolveSibling("wal"), "rw-------");
            member.awaitLine("the scrub cannot read a file", KvorumCluster.TIMEOUT);
            Asked.putSoon(member, "during", "1");
            chmod(snap, "rwx------");
            chmod(snap.resolveSibling("wal"), "rwx------");

            Asked.putSoon(member, "after", "1");
            assertThat(member.hasLogged(ClusterMember.CORRUPTION_FOUND)).isFalse();
        }
    }

    @Test
    void newerDirectoryIsRefusedAndUnchanged() throws Exception {
        try (var cluster = KvorumCluster.prepare(directory, 1, "--auto-repair")) {
            var member = cluster.member(0);
            var own = Files.createDirectories(member.unit().dataDirectory().resolve("member/kvorum"));
            var format = Files.writeString(own.resolve("format"), "2\n");

            member.spawn();

            assertThat(member.process().awaitEnd(KvorumCluster.TIMEOUT)).isEqualTo(1);
            assertThat(member.hasLogged("the data directory has format version '2'"))
                    .isTrue();
            try (var files = Files.walk(member.unit().dataDirectory())) {
                assertThat(files).allMatch(format::startsWith);
            }
        }
    }

    private static void chmod(Path path, String permissions) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }
}
