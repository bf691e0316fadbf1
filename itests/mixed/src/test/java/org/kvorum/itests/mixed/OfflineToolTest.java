// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** kvorumutl on the data of etcd, with etcdutl as the control. */
@Needs(Program.ETCD)
class OfflineToolTest {
    private final Path etcdutl = Kind.ETCD.tool("etcdutl");
    private final Path kvorumutl = kvorumutl();

    @TempDir
    Path directory;

    private record Result(int code, String output) {}

    @Test
    void printsWhatEtcdutlPrintsAndEtcdStartsOnWhatItWrites() throws Exception {
        try (var cluster = MixedCluster.found(directory, List.of(Kind.ETCD))) {
            var member = cluster.first(Kind.ETCD);
            var data = directory.resolve(member.name()).resolve("data");
            for (var words : List.of("put gone 1", "put key 1", "put key 2", "del gone", "compact 4 --physical")) {
                etcdctl(member, words);
            }
            etcdctl(member, "snapshot save backup.db");
            assertThat(run(kvorumutl, "defrag --timeout 1ms --data-dir " + data).code())
                    .as("refuses the directory of a running etcd")
                    .isOne();
            member.terminate();

            // etcdutl hashkv changes its file.
            Files.copy(directory.resolve("backup.db"), directory.resolve("copy.db"));
            for (var words : List.of(
                    "snapshot status backup.db -w table",
                    "snapshot status backup.db -w json",
                    "hashkv copy.db --rev 4 -w fields",
                    "hashkv copy.db --rev 2",
                    "migrate --target-version 3.8 --data-dir " + data)) {
                assertThat(run(kvorumutl, words)).as(words).isEqualTo(run(etcdutl, words));
            }

            succeed(kvorumutl, "defrag --data-dir " + data);
            succeed(kvorumutl, "migrate --target-version 3.6 --data-dir " + data);
            assertThat(succeed(etcdutl, "snapshot status " + data.resolve("member/snap/db")))
                    .endsWith("3.6.0\n");
            assertThat(succeed(kvorumutl, "check --data-dir " + data)).contains("consistency: ok");
            member.restart();
            assertThat(etcdctl(member, "get key --print-value-only")).isEqualTo("2\n");
            member.terminate();

            Files.move(data, directory.resolve("lost"));
            var restore = "snapshot restore backup.db --bump-revision 1000 --mark-compacted --name " + member.name()
                    + " --initial-cluster " + member.name() + "=" + member.peerUrl()
                    + " --initial-advertise-peer-urls " + member.peerUrl() + " --data-dir ";
            succeed(kvorumutl, restore + data);
            succeed(etcdutl, restore + "control");
            assertThat(succeed(kvorumutl, "hashkv " + data))
                    .isEqualTo(succeed(etcdutl, "hashkv control/member/snap/db"));
            member.restart();
            assertThat(etcdctl(member, "get key -w fields")).contains("\"Revision\" : 1005", "\"Value\" : \"2\"");
        }
    }

    @Test
    void etcdutlCannotOpenAnyDatabaseOfARunningMember() throws Exception {
        var flags = List.of("--snapshot-count=1", "--snapshot-catchup-entries=1");
        try (var cluster = MixedCluster.found(directory, List.of(Kind.ETCD), kind -> flags)) {
            for (int i = 0; i < 5; i++) {
                etcdctl(cluster.first(Kind.ETCD), "put key " + i);
            }
            var member = cluster.join(Kind.KVORUM);
            assertThat(member.logged("installed the received database")).isPositive();
            requireLocked(member);
            etcdctl(member, "defrag");
            requireLocked(member);
            member.kill();
            member.setJavaOptions("-Dkvorum.isolated=true");
            member.restart();
            requireLocked(member);
        }
    }

    private void requireLocked(MixedMember member) throws Exception {
        var data = directory.resolve(member.name()).resolve("data");
        assertThat(run(etcdutl, "defrag --timeout 200ms --data-dir " + data).code())
                .as("the exit code of etcdutl")
                .isNotZero();
        assertThat(directory.resolve("errors")).content().contains("failed to open database", "timeout");
        etcdctl(member, "put key value");
    }

    @Test
    void memberWithoutFlockStopsWhenEtcdutlReplacesItsDatabaseAndLosesNothing() throws Exception {
        try (var cluster = MixedCluster.found(directory, List.of(Kind.KVORUM))) {
            var member = cluster.first(Kind.KVORUM);
            var data = directory.resolve(member.name()).resolve("data");
            member.terminate();
            member.setJavaOptions("-Djdk.internal.foreign.CABI=UNSUPPORTED");
            member.restart();
            assertThat(member.logged("flock is unavailable")).isPositive();
            etcdctl(member, "put before 1");
            // Nothing is left to commit afterwards.
            etcdctl(member, "defrag");

            succeed(etcdutl, "defrag --data-dir " + data);
            // A write of the member itself may have stopped it already.
            var put = run(
                    Kind.ETCD.tool("etcdctl"),
                    "--dial-timeout=1m --command-timeout=1m --endpoints " + member.clientUrl() + " put after 2");

            assertThat(member.awaitEnd()).isOne();
            assertThat(member.logged("db was replaced by another program")).isPositive();
            member.restart();
            assertThat(etcdctl(member, "get a z --print-value-only")).endsWith(put.code() == 0 ? "2\n1\n" : "1\n");
        }
    }

    /** Scripts and the tests of etcd match these lines. */
    @Test
    void logsWhatEtcdutlLogs() throws Exception {
        try (var cluster = MixedCluster.found(directory, List.of(Kind.ETCD), kind -> List.of("--snapshot-count=1"))) {
            var member = cluster.first(Kind.ETCD);
            for (var words : List.of("put a 1", "put a 2", "put a 3", "put a 4", "snapshot save backup.db")) {
                etcdctl(member, words);
            }
        }
        var commands = List.of(
                "snapshot restore backup.db --data-dir ./three/ --bump-revision 10 --mark-compacted --initial-cluster"
                        + " default=http://localhost:2380,b=http://localhost:2,c=http://localhost:3,c=http://localhost:4",
                "snapshot restore backup.db --data-dir one --bump-revision 0",
                "snapshot restore backup.db --data-dir one --bump-revision 0",
                "snapshot restore backup.db --initial-cluster"
                        + " default=http://localhost:2380,b=http://localhost:2380",
                "snapshot status backup.db",
                "snapshot status backup.db -w protobuf",
                "snapshot status missing.db",
                "hashkv one/member/snap/db",
                "defrag --data-dir one",
                "defrag --data-dir missing",
                "migrate --data-dir one --target-version 3.7",
                "migrate --data-dir one --target-version 3.a",
                "migrate --data-dir one --target-version 3.5",
                "migrate --data-dir one --target-version 3.8 --force");
        var expected = new ArrayList<String>();
        for (var words : commands) {
            expected.add(everything(etcdutl, words));
        }
        for (var made : List.of("one", "three")) {
            Files.move(directory.resolve(made), directory.resolve("control-" + made));
        }
        var actual = new ArrayList<String>();
        for (var words : commands) {
            actual.add(everything(kvorumutl, words));
        }
        assertThat(String.join("\n", actual)).isEqualTo(String.join("\n", expected));

        // Kvorum's error continues with details.
        Files.writeString(directory.resolve("text.db"), "not a database");
        var errors = Map.of(
                "snapshot status text.db",
                "invalid database",
                "snapshot status backup.db -w yaml",
                "unsupported output format",
                "snapshot restore backup.db --initial-cluster default=http://localhost:1",
                "--initial-cluster has default=http://localhost:1 but missing from --initial-advertise-peer-urls=http://localhost:2380 (",
                "snapshot restore backup.db --initial-advertise-peer-urls http://localhost:1,http://localhost:2380",
                "--initial-advertise-peer-urls has http://localhost:1 but missing from --initial-cluster=default=");
        for (var error : errors.entrySet()) {
            for (var program : List.of(etcdutl, kvorumutl)) {
                assertThat(everything(program, error.getKey())).contains("Error: " + error.getValue());
            }
        }
    }

    /**
     * Returns the exit code and both streams, without times, callers, the sizes of a defragmentation, the lines of the
     * bbolt library, and the usage after an error.
     */
    private String everything(Path program, String words) throws Exception {
        var result = run(program, words);
        var errors = Files.readString(directory.resolve("errors"))
                .replaceAll("(?m)^\\S+\\tinfo\\tbbolt\\t.*\\n", "")
                .replaceAll("(?ms)^Usage:.*", "")
                .replaceAll("(?m)^\\d{4}-\\S+\\t(\\w+)\\t\\S+\\t", "$1\t")
                .replaceAll("(\"(?:took|current-db-size[a-z-]*)\": )[^,}]+", "$1N");
        return words + "\n" + result + "\n" + errors;
    }

    /** The server is the program of a distribution, or the script in the repository, which builds one. */
    private static Path kvorumutl() {
        var beside = Kind.KVORUM.program().resolveSibling("kvorumutl");
        return Files.exists(beside) ? beside : beside.resolveSibling("distro/target/kvorum/bin/kvorumutl");
    }

    private String etcdctl(MixedMember member, String words) throws Exception {
        return succeed(
                Kind.ETCD.tool("etcdctl"),
                "--dial-timeout=1m --command-timeout=1m --endpoints " + member.clientUrl() + " " + words);
    }

    private String succeed(Path program, String words) throws Exception {
        var result = run(program, words);
        assertThat(result.code())
                .as(Files.readString(directory.resolve("errors")))
                .isZero();
        return result.output();
    }

    private Result run(Path program, String words) throws Exception {
        var command = new ArrayList<>(List.of(program.toAbsolutePath().toString()));
        command.addAll(List.of(words.split(" ")));
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(directory.resolve("errors").toFile());
        builder.environment().putAll(MixedMember.SHORT_LIVED);
        var process = builder.start();
        try {
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.waitFor(), output);
        } finally {
            process.destroyForcibly();
        }
    }
}
