// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.TIMEOUT;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two members with {@code --restore-if-empty}. The simulator has the failures on the way. */
@Tag("full")
final class RestoreAtStartTest {
    @Test
    void clusterComesBackAfterTheLossOfAllDisks(@TempDir Path directory) throws Exception {
        var backup = Files.createDirectory(directory.resolve("backup"));
        try (var cluster = KvorumCluster.start(
                directory, 2, "--auto-repair", "--restore-if-empty", "--backup-to=file://" + backup)) {
            long revision = Asked.putSoon(cluster.member(0), "account", "100");
            long index = KvorumCluster.status(cluster.member(0)).getRaftIndex();
            await(
                    "a snapshot and the key in the backup",
                    () -> Optional.of(0 < lastIndex(backup, "snapshots"))
                            .filter(snapshot -> snapshot
                                    && index <= Math.max(lastIndex(backup, "snapshots"), lastIndex(backup, "log"))));
            for (var member : cluster.members()) {
                member.kill();
                member.wipe();
            }

            var unmounted = Files.move(backup, directory.resolve("unmounted"));
            cluster.members().forEach(ClusterMember::spawn);
            cluster.member(0).awaitLine("that the directory is mounted", TIMEOUT);
            assertThat(backup).doesNotExist();
            Files.move(unmounted, backup);

            cluster.member(0).awaitLine("restore-backup", TIMEOUT);
            cluster.awaitHealthy();
            for (var member : cluster.members()) {
                assertThat(Asked.read(member, "account")).isEqualTo("100");
            }
            assertThat(Asked.putSoon(cluster.member(1), "account", "200")).isGreaterThan(revision + 1_000_000_000);
            Asked.assertSameHash(cluster);
        }
    }

    /** The name of a snapshot, and of a piece of the log, begins with its last index. */
    private static long lastIndex(Path backup, String dir) {
        return Stream.ofNullable(backup.toFile().listFiles())
                .flatMap(Stream::of)
                .flatMap(timeline -> Stream.ofNullable(new File(timeline, dir).list()))
                .flatMap(Stream::of)
                .mapToLong(name -> Long.parseLong(name.substring(0, name.indexOf('_'))))
                .max()
                .orElse(0);
    }
}
