// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.mixed.StaticClusterTest.bytes;
import static org.kvorum.itests.mixed.Waiting.get;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Data directories that the tools of etcd have made, or that an older etcd takes over. */
@Needs(Program.ETCD)
class DataDirectoryTest {
    private static final String UNSEALED = "was last written by etcd";

    @TempDir
    Path directory;

    @Test
    void olderEtcdStartsAfterADowngrade() throws Exception {
        try (var cluster = MixedCluster.found(directory, List.of(Kind.KVORUM))) {
            var member = cluster.first(Kind.KVORUM);
            get(member.client().getKVClient().put(bytes("key"), bytes("value")));
            cluster.awaitClusterVersion("3.7");

            etcdctl(member, "downgrade", "enable", "3.6");
            Waiting.until(
                    "the storage version has fallen",
                    () -> etcdctl(member, "endpoint", "status", "-w", "json"),
                    status -> status.contains("\"storageVersion\":\"3.6.0\""));
            member.kill();
            cluster.replaceProgram(member, Kind.OLDER_ETCD);

            assertThat(etcdctl(member, "get", "key", "--print-value-only")).isEqualToIgnoringWhitespace("value");
        }
    }

    @Test
    void restoredMemberServesItsDatabaseAndIsRefusedWithoutIt() throws Exception {
        try (var cluster = MixedCluster.found(directory, List.of(Kind.KVORUM))) {
            var member = cluster.first(Kind.KVORUM);
            assertThat(member.logged(UNSEALED)).isZero();
            etcdctl(member, "put", "before", "the backup");
            var backup = directory.resolve("backup.db").toString();
            etcdctl(member, "snapshot", "save", backup);
            member.kill();
            var data = directory.resolve(member.name()).resolve("data");
            Files.move(data, directory.resolve("lost"));
            run(
                    "etcdutl",
                    "snapshot",
                    "restore",
                    backup,
                    "--data-dir",
                    data.toString(),
                    "--name",
                    member.name(),
                    "--initial-cluster",
                    member.name() + "=" + member.peerUrl(),
                    "--initial-advertise-peer-urls",
                    member.peerUrl());
            // as RKE2 does
            Files.writeString(data.resolve("config"), "name: other");

            member.restart();
            assertThat(etcdctl(member, "get", "before")).contains("the backup");
            assertThat(member.logged(UNSEALED)).isOne();
            member.terminate();
            Files.delete(data.resolve("member/snap/db"));
            member.spawn();
            member.awaitEnd();

            assertThat(member.log()).contains("does not contain all entries");
            assertThat(data.resolve("member/snap/db")).doesNotExist();
        }
    }

    private static String etcdctl(MixedMember member, String... arguments) throws Exception {
        var all = new ArrayList<>(
                List.of("--endpoints", member.clientUrl(), "--dial-timeout=1m", "--command-timeout=1m"));
        all.addAll(List.of(arguments));
        return run("etcdctl", all.toArray(String[]::new));
    }

    private static String run(String tool, String... arguments) throws Exception {
        var command = new ArrayList<>(List.of(Kind.ETCD.tool(tool).toString()));
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
