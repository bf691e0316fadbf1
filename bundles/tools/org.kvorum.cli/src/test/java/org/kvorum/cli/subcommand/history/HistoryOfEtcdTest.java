// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/** With the newest release of etcd that is there. It has none of Kvorum's own methods. */
@EnabledIfEnvironmentVariable(
        named = "KVORUM_ETCDS",
        matches = ".+",
        disabledReason = "needs etcd: set KVORUM_ETCDS to the directory that itests/mixed/build-etcd prints")
final class HistoryOfEtcdTest extends HistoryContract {
    @SuppressWarnings("NullAway.Init")
    private Process etcd;

    private String endpoint = "";

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        String peer;
        try (var one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            endpoint = "http://127.0.0.1:" + one.getLocalPort();
            peer = "http://127.0.0.1:" + other.getLocalPort();
        }
        var command = new ArrayList<>(List.of(
                program().toString(),
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + endpoint,
                "--advertise-client-urls=" + endpoint,
                "--listen-peer-urls=" + peer));
        LIMITS.forEach((flag, value) -> command.add("--" + flag + "=" + value));
        etcd = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        // The first command waits for the server.
        ctl().ok("get none");
    }

    private static Path program() throws IOException {
        try (var directories = Files.list(Path.of(System.getenv("KVORUM_ETCDS")))) {
            return directories
                    .map(dir -> dir.resolve("etcd"))
                    .filter(Files::isRegularFile)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    @AfterAll
    void stop() throws InterruptedException {
        etcd.destroyForcibly().waitFor();
    }

    @Override
    String endpoint() {
        return endpoint;
    }

    @Test
    void aTimeIsRefusedWithAdvice() {
        assertThat(ctl().fails(1, "undo --prefix a --to 10m"))
                .contains("does not record revision timestamps", "--to-revision");
    }
}
