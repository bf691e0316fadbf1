// SPDX-License-Identifier: Apache-2.0

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.client.KvorumClient;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;
import org.kvorum.embed.KvorumServerException;
import org.kvorum.junit.KvorumCluster;
import org.kvorum.junit.KvorumTest;

/** What a developer uses on Windows and macOS. The script {@code smoke} runs it. */
@Timeout(300)
class Smoke {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"memory", "bbolt", "xodus"})
    void anEmbeddedMemberLocksAndKeepsItsData(String engine) throws Exception {
        var config = KvorumConfig.in(directory).engine(engine);
        try (var server = KvorumServer.start(config)) {
            server.client().sync().put("key", "value");
            assertThrows(KvorumServerException.class, () -> KvorumServer.start(config));
        }
        try (var server = KvorumServer.start(config);
                var client = KvorumClient.connect(server.clientEndpoint().toString())) {
            assertTrue(client.sync().get("key").isPresent());
        }
    }

    /** Each segment is locked under the same temporary name. */
    @Test
    @KvorumTest(engine = "bbolt")
    void aMemberRestartsWithThreeWalSegments(KvorumCluster cluster) throws Exception {
        for (int i = 0; i < 135; i++) {
            cluster.member().server().client().sync().put("key", "v".repeat(1 << 20));
        }
        cluster.restart();
        assertTrue(cluster.member().server().client().sync().get("key").isPresent());
    }

    @Test
    @KvorumTest(
            members = 3,
            engine = "bbolt",
            flags = {"snapshot-count=10", "snapshot-catchup-entries=1"})
    void aSnapshotReplacesTheOpenDatabaseOfAFollower(KvorumCluster cluster) throws Exception {
        var leader = cluster.leader().server().client().sync();
        var follower = cluster.followers().get(0);
        follower.kill();
        for (int i = 0; i <= 300; i++) {
            leader.put("key" + i, "value");
        }
        follower.start();
        assertTrue(follower.server().client().sync().get("key300").isPresent());
        follower.restart();
        assertTrue(follower.server().client().sync().get("key300").isPresent());
    }

    @Test
    void theExecutablesSaveRestoreAndServeASnapshot() throws Exception {
        String url;
        try (var server = KvorumServer.start(KvorumConfig.in(directory.resolve("first")))) {
            url = server.clientEndpoint().toString();
            run(0, "kvorumctl", "--endpoints", url, "put", "key", "two words");
            run(0, "kvorumctl", "--endpoints", url, "snapshot", "save", "saved.db");
        }
        run(0, "kvorumutl", "snapshot", "restore", "saved.db", "--data-dir", "new data");
        run(2, "kvorum", "--no-such-flag");

        var command = command("kvorum", "--data-dir", "new data", "--listen-peer-urls", "http://127.0.0.1:0");
        command.command().addAll(List.of("--listen-client-urls", url, "--advertise-client-urls", url));
        var member = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try {
            var found =
                    run(0, "kvorumctl", "--endpoints", url, "--dial-timeout=2m", "--command-timeout=2m", "get", "key");
            assertEquals("key\ntwo words\n", found);
        } finally {
            for (var process : Stream.concat(member.descendants(), Stream.of(member.toHandle()))
                    .toList()) {
                process.destroyForcibly();
                process.onExit().get();
            }
        }
    }

    private String run(int status, String program, String... arguments) throws Exception {
        var file = directory.resolve("output");
        var command = command(program, arguments).redirectErrorStream(true).redirectOutput(file.toFile());
        assertEquals(status, command.start().waitFor(), Files.readString(file));
        return Files.readString(file);
    }

    private ProcessBuilder command(String program, String... arguments) {
        var script = Path.of("distro/target/kvorum/bin", program + (OS.WINDOWS.isCurrentOs() ? ".cmd" : ""));
        var command = new ProcessBuilder(script.toAbsolutePath().toString()).directory(directory.toFile());
        command.command().addAll(List.of(arguments));
        command.environment().remove("KVORUM_JAVA_HOME");
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        command.environment().put("ETCD_LOG_LEVEL", "warn");
        return command;
    }
}
