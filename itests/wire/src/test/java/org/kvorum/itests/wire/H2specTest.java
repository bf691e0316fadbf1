// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Runs h2spec, the conformance tests for servers of HTTP/2 and HPACK, against the client port of a member. */
@Needs(Program.H2SPEC)
class H2specTest {
    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void noCaseFails(String scheme, @TempDir Path directory) throws Exception {
        // Without a limit, h2spec skips the case that exceeds it.
        var config = KvorumConfig.in(directory)
                .clientUrls(scheme + "://127.0.0.1:0")
                .flag("auto-tls", "true")
                .flag("max-concurrent-streams", "100");
        try (var server = KvorumServer.start(config)) {
            var command = new ArrayList<>(List.of(
                    Program.H2SPEC.path().toString(),
                    "--strict",
                    "--timeout=60",
                    "--host=127.0.0.1",
                    "--port=" + server.clientEndpoint().getPort()));
            if (scheme.equals("https")) {
                command.addAll(List.of("--tls", "--insecure"));
            }
            var report = directory.resolve("report");
            var h2spec = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(report.toFile())
                    .start();
            try {
                h2spec.waitFor();
            } finally {
                h2spec.destroyForcibly();
            }
            var text = Files.readString(report);
            assertThat(text.substring(Math.max(0, text.indexOf("Failures:"))))
                    .contains("146 tests, 146 passed, 0 skipped, 0 failed");
        }
    }
}
