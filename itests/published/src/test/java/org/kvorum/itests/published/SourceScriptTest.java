// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.support.Await.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When {@code ./kvorum} builds. A script takes the place of Maven, and records each build. */
final class SourceScriptTest {
    private static final String MAVEN = """
            #!/bin/sh
            echo begin >>builds
            [ ! -e broken ] || { echo '[ERROR] "A.java" is broken'; exit 1; }
            while [ -e slow ]; do sleep 0.05; done
            home=distro/target/kvorum
            mkdir -p $home/bin $home/lib && touch $home/lib/build
            echo 'echo member' >$home/bin/kvorum && chmod +x $home/bin/kvorum
            echo end >>builds
            """;

    @TempDir
    private Path root;

    @BeforeEach
    void checkOut() throws Exception {
        Files.copy(BuiltBundle.ROOT.resolve("kvorum"), root.resolve("kvorum"));
        Files.writeString(root.resolve("mvnw"), MAVEN);
        Files.copy(
                BuiltBundle.ROOT.resolve("distro/lib/jdk.sh"),
                Files.createDirectories(root.resolve("distro/lib")).resolve("jdk.sh"));
        shell("""
                chmod +x mvnw && mkdir -p bom distro/lib bundles/a/src/main/java bundles/a/src/test
                touch bom/pom.xml distro/pom.xml distro/lib/java.sh bundles/a/src/main/java/A.java
                """);
    }

    @ParameterizedTest
    @CsvSource({
        "touch bundles/a/src/main/java/A.java, 2",
        "touch bundles/a/src/main/java/B.java, 2",
        "rm bundles/a/src/main/java/A.java, 2",
        "rm -r bundles/a/src/main/java, 2",
        "mv bundles/a/src/main/java/A.java bundles/a/src/main/java/B.java, 2",
        "rm distro/lib/java.sh, 2",
        "touch bom/pom.xml, 2",
        "touch bundles/a/src/test/ATest.java, 1",
        "mkdir bundles/a/target && touch bundles/a/target/a.jar, 1"
    })
    void buildsAgainOnlyAfterAChangeOfTheSources(String change, int builds) throws Exception {
        assertThat(output(start())).endsWith("member\n");
        shell("find . -exec touch -t 202001010000 {} + && " + change);

        assertThat(output(start())).endsWith("member\n");
        assertThat(builds()).filteredOn("end"::equals).hasSize(builds);
    }

    @Test
    void reportsAFailedBuildOnlyInJson() throws Exception {
        shell("touch broken");
        var process = start();

        assertThat(output(process).lines())
                .allMatch(line -> line.startsWith("{\"level\":"))
                .last()
                .asString()
                .contains("fatal", "distro/target/build.log", "A.java is broken");
        assertThat(process.exitValue()).isOne();
    }

    @Test
    void refusesAnOlderJdkBeforeItBuilds() throws Exception {
        shell("mkdir -p old/bin && cp mvnw old/bin/java && echo 'JAVA_VERSION=\"24.0.2\"' >old/release");
        var builder = script();
        builder.environment().put("KVORUM_JAVA_HOME", root.resolve("old").toString());
        var process = builder.start();

        assertThat(output(process)).hasLineCount(1).startsWith("kvorum: needs a JDK 25 or newer");
        assertThat(process.exitValue()).isOne();
        assertThat(builds()).isEmpty();
    }

    @Test
    void waitsForTheBuildOfAKilledScript() throws Exception {
        var firstLog = root.resolve("first.log").toFile();
        shell("touch slow");
        try {
            var first = script().redirectOutput(firstLog).start();
            await("the build", () -> !builds().isEmpty());
            first.destroyForcibly().waitFor();

            var second = start();
            assertThat(second.inputReader().readLine()).contains("waiting for another build");
            shell("rm slow");
            assertThat(second.inputReader().lines()).containsExactly("member");
            assertThat(builds()).containsExactly("begin", "end");
        } finally {
            Files.deleteIfExists(root.resolve("slow"));
        }
    }

    private ProcessBuilder script() {
        return new ProcessBuilder("/bin/sh", root.resolve("kvorum").toString()).redirectErrorStream(true);
    }

    private Process start() throws IOException {
        return script().start();
    }

    private List<String> builds() throws IOException {
        var file = root.resolve("builds");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    private void shell(String command) throws Exception {
        var process = new ProcessBuilder("/bin/sh", "-ec", command)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        assertThat(output(process)).isEmpty();
    }

    private static String output(Process process) throws Exception {
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }
}
