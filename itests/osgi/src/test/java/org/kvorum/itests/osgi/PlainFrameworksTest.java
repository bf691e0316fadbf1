// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands of docs/extend/osgi.md for Felix and Equinox, with free ports. */
@Tag("full")
class PlainFrameworksTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"felix.jar", "equinox.jar"})
    void aMemberServesClients(String jar) throws Exception {
        var seat = Seat.at("127.0.0.1", directory, "a");
        var log = directory.resolve("log");
        Files.copy(Path.of("target", jar), directory.resolve(jar));
        var framework = new ProcessBuilder("sh", "-ec", command(seat, jar))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            var deadline = Instant.now().plus(KvorumFramework.TIMEOUT);
            while (!Files.readString(log).contains("serving client traffic")) {
                assertThat(framework.isAlive() && Instant.now().isBefore(deadline))
                        .as("the member starts; its log output: %s", Files.readString(log))
                        .isTrue();
                Thread.sleep(50);
            }
            var client = new JsonClient(seat.clientUrl());
            assertThat(client.put("greeting", "hello")).contains("\"revision\":\"2\"");
            assertThat(client.range("greeting")).contains(JsonClient.base64("hello"));
        } finally {
            framework.destroyForcibly().waitFor();
        }
    }

    private static String command(Seat seat, String jar) throws IOException {
        var block = Stream.of(
                        Files.readString(Path.of("../../docs/extend/osgi.md")).split("```(shell)?\n", -1))
                .filter(text -> text.contains("-jar " + jar))
                .findFirst()
                .orElseThrow();
        var settings = seat.properties().entrySet().stream()
                .map(entry -> "'-D" + entry + "'")
                .collect(Collectors.joining(" "));
        return block.replace(
                        "java --", "exec '" + System.getProperty("java.home") + "/bin/java' -XX:TieredStopAtLevel=1 --")
                .replace("/opt/kvorum", "'" + Distribution.home() + "'")
                .replace("-Dkvorum.config.name=default", settings);
    }
}
