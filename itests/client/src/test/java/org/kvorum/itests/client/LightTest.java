// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.recipe.ServiceDiscovery;
import org.kvorum.tls.TestCertificates;

/** The client needs only its own few jars, also with TLS. */
final class LightTest {
    private static final Pattern NEEDED = Pattern.compile(
            ".*(org\\.kvorum\\.(client|api\\.client|bytes|command|concurrent|frames|text|tls)|slf4j-api)[-/](?!.*test).*");

    /** Writes a key. */
    public static final class Program {
        private Program() {}

        public static void main(String[] words) {
            var builder = KvorumClient.builder()
                    .endpoints(words[0])
                    .trustedCa(Path.of(words[1]))
                    .timeout(Duration.ZERO);
            try (var client =
                    builder.certificate(Path.of(words[2]), Path.of(words[3])).connect()) {
                ServiceDiscovery.register(client, "web", "here:80", Duration.ofMinutes(5))
                        .join();
            }
        }
    }

    @Test
    void runsWithoutNettyAndProtobuf(@TempDir Path directory) throws Exception {
        var jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(NEEDED.asMatchPredicate())
                .toList();
        var own = Path.of(Program.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        var authority = TestCertificates.authority(directory, "ca");
        var issued = authority.issue("both", "127.0.0.1");
        try (var server = new Server(
                false,
                directory,
                "https://127.0.0.1:PORT",
                "cert-file",
                issued.certificateFile(),
                "key-file",
                issued.keyFile(),
                "trusted-ca-file",
                authority.file())) {
            var program = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            String.join(File.pathSeparator, jars) + File.pathSeparator + own,
                            Program.class.getName(),
                            server.url(),
                            authority.file().toString(),
                            issued.certificateFile().toString(),
                            issued.keyFile().toString())
                    .redirectErrorStream(true)
                    .start();
            try {
                assertThat(new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                        .isEmpty();
                assertThat(program.waitFor()).isZero();
            } finally {
                program.destroyForcibly();
            }
            assertThat(server.embedded().client().keyValue().get("web/here:80").join())
                    .isPresent();
        }
        var module =
                Files.writeString(directory.resolve("module-info.java"), "module app { requires org.kvorum.client; }");
        assertThat(javax.tools.ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-p", String.join(File.pathSeparator, jars), module.toString()))
                .isZero();
        assertThat(jars).hasSize(9);
        assertThat(jars.stream().mapToLong(jar -> new File(jar).length()).sum()).isLessThan(2_500_000);
    }
}
