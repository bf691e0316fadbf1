// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.Await;

/** Runs the commands of docs/extend/osgi.md for Felix, Equinox and bnd, with free ports. */
@Tag("full")
class PlainFrameworksTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"felix.jar", "equinox.jar"})
    void aMemberServesClients(String jar) throws Exception {
        var seat = Seat.at("127.0.0.1", directory, "a");
        run(seat, jar);
    }

    @Test
    void bndResolvesAndRunsAMember() throws Exception {
        var seat = Seat.at("127.0.0.1", directory, "a");
        var settings = seat.properties().entrySet().stream()
                .map(entry -> entry.getKey() + "='" + entry.getValue() + "'")
                .collect(Collectors.joining(","));
        Files.writeString(
                directory.resolve("member.bndrun"),
                block("-standalone:")
                        .replace(
                                "file:/opt/kvorum/", Distribution.home().toUri().toString())
                        .replace("kvorum.config.name=default", settings));
        run(seat, "bnd.jar");
    }

    private void run(Seat seat, String jar) throws Exception {
        var log = directory.resolve("log");
        Files.copy(Path.of("target", jar), directory.resolve(jar));
        var builder = new ProcessBuilder("sh", "-ec", command(seat, jar))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
        var framework = builder.start();
        try {
            Await.every(50).atMost(KvorumFramework.TIMEOUT).until(() -> Files.readString(log), () -> {
                assertThat(framework.isAlive())
                        .as("the member runs; its log output: %s", Files.readString(log))
                        .isTrue();
                return Files.readString(log).contains("serving client traffic");
            });
            var client = new JsonClient(seat.clientUrl());
            assertThat(client.put("greeting", "hello")).contains("\"revision\":\"2\"");
            assertThat(client.range("greeting")).contains(JsonClient.base64("hello"));
            assertHasTheOptionalParts(client);
        } finally {
            kill(framework.toHandle());
        }
    }

    /** A member starts without these parts, so the resolver does not add them. They may start after the member. */
    private static void assertHasTheOptionalParts(JsonClient client) {
        var name = "{\"name\":\"" + JsonClient.base64("job") + "\"}";
        var await = Await.every(50).atMost(KvorumFramework.TIMEOUT);
        // The key of a lock begins with its name.
        await.untilAsserted(
                () -> assertThat(client.post("/v3/lock/lock", name)).contains("\"key\":\"" + JsonClient.base64("job")));
        await.untilAsserted(() -> assertThat(client.get("/metrics")).contains("etcd_server_has_leader 1"));
    }

    /** Kills the children first, so that each parent can reap them. */
    private static void kill(ProcessHandle process) {
        process.children().forEach(PlainFrameworksTest::kill);
        process.destroyForcibly();
        process.onExit().join();
    }

    private static String block(String part) throws IOException {
        return Stream.of(Files.readString(Path.of("../../docs/extend/osgi.md")).split("```\\w*\n", -1))
                .filter(text -> text.contains(part))
                .findFirst()
                .orElseThrow();
    }

    private static String command(Seat seat, String jar) throws IOException {
        var settings = seat.properties().entrySet().stream()
                .map(entry -> "'-D" + entry + "'")
                .collect(Collectors.joining(" "));
        return block("-jar " + jar)
                .replace("java -", "\"$JAVA_HOME/bin/java\" -")
                .replace("/opt/kvorum", "'" + Distribution.home() + "'")
                .replace("-Dkvorum.config.name=default", settings);
    }
}
