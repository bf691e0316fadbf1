// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the steps of docs/extend/osgi.md in Eclipse Equinox, which runs in its own process. */
class EquinoxTest {
    @TempDir
    private Path directory;

    @Test
    void aMemberServesClients() throws Exception {
        var seat = Seat.at("127.0.0.1", directory, "a");
        var log = directory.resolve("log");
        var equinox = new ProcessBuilder(command(seat))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            var deadline = Instant.now().plus(KvorumFramework.TIMEOUT);
            while (!Files.readString(log).contains("serving client traffic")) {
                assertThat(equinox.isAlive() && Instant.now().isBefore(deadline))
                        .as("the member starts; its log output: %s", Files.readString(log))
                        .isTrue();
                Thread.sleep(50);
            }
            var client = new JsonClient(seat.clientUrl());
            assertThat(client.put("greeting", "hello")).contains("\"revision\":\"2\"");
            assertThat(client.range("greeting")).contains(JsonClient.base64("hello"));
        } finally {
            equinox.destroyForcibly().waitFor();
        }
    }

    private List<String> command(Seat seat) {
        var bundles = Distribution.bundles().stream()
                .map(jar -> "reference:" + jar.toUri() + (Distribution.isFragment(jar) ? "" : "@start"))
                .collect(Collectors.joining(","));
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
                "-Dorg.osgi.framework.bootdelegation=sun.nio.ch",
                "-Dosgi.bundles=" + bundles,
                "-Dosgi.configuration.area=" + directory.resolve("framework"),
                "-Dosgi.noShutdown=true",
                "-Declipse.ignoreApp=true",
                "-Declipse.consoleLog=true"));
        seat.properties().forEach((name, value) -> command.add("-D" + name + "=" + value));
        command.addAll(List.of("-jar", "target/equinox.jar"));
        return command;
    }
}
