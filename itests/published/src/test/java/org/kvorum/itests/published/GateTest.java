// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Checks the verdict of {@code itests/gate}, with commands that only print a line and exit. */
@EnabledOnOs(OS.LINUX)
@Needs(Program.BASH)
final class GateTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            operator                         | 7 sequences, 0 failed      | 0  | 0 | 7 random sequences
            operator                         | 7 sequences, 0 failed      | 1  | 1 | Not passed: operator
            operator                         | 0 sequences, 0 failed      | 0  | 1 | ran no case
            operator --allow-skip operator   | 7 sequences, 0 failed      | 77 | 1 | Not passed: operator
            operator-short                   | 9 of 9 sequences, 0 failed | 0  | 0 | 9 of 9 sequences
            operator-short                   | 7 of 9 sequences, 0 failed | 3  | 1 | Not passed: operator-short
            operator-short                   | 7 of 9 sequences, 0 failed | 1  | 1 | Not passed: operator-short
            operator wine                    | 7 sequences, 0 failed      | 0  | 1 | no Wine (not in --allow-skip)
            operator wine --allow-skip wine  | 7 sequences, 0 failed      | 0  | 0 | PASSED IN PART
            wine --allow-skip wine           | nothing                    | 0  | 1 | FAILED: 0 of
            build operator                   | nothing                    | 1  | 1 | NOT RUN
            opertor                          | nothing                    | 0  | 2 | unknown step
            --minutes 1                      | nothing                    | 0  | 2 | need --minutes
            osgi | Tests run: 1, Failures: 0, Errors: 0, Skipped: 1       | 0  | 1 | did not run completely
            """)
    void verdict(String arguments, String line, int status, int expected, String report, @TempDir Path root)
            throws Exception {
        script(root.resolve(".ci/install"), "echo no Wine >&2; exit 1");
        assertThat(run(root, "echo '" + line + "'; exit " + status, arguments, expected))
                .contains(report);
    }

    @Test
    void noStepPassesWithoutACase(@TempDir Path root) throws Exception {
        script(root.resolve(".ci/install"), "echo KVORUM_WINDOWS_JAVA_HOME=jdk KVORUM_ARM64_JAVA_HOME=jdk");
        assertThat(run(root, "true", "--without build", 1)).contains("FAILED: 0 of");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            9 functions, 0 failed unexpectedly | 0  | 0 | 9 functions
            9 functions, 1 failed unexpectedly | 1  | 1 | Not passed: e2e
            needs Go                           | 77 | 1 | needs Go (not in --allow-skip)
            """)
    void endToEnd(String line, int status, int expected, String report, @TempDir Path root) throws Exception {
        script(root.resolve(".ci/install"), "true");
        assertThat(run(root, "echo '" + line + "'; exit " + status, "e2e", expected))
                .contains(report);
    }

    private static String run(Path root, String script, String arguments, int status) throws Exception {
        script(root.resolve("mvnw"), script);
        for (var command : List.of(
                "e2e/run",
                "applications/run",
                "simulator/simulate",
                "process/pods",
                "process/soak",
                "platform/smoke",
                "wire/fuzz")) {
            script(root.resolve("itests").resolve(command), script);
        }
        var gate = Files.copy(BuiltBundle.ROOT.resolve("itests/gate"), root.resolve("itests/gate"));
        var builder = new ProcessBuilder(Program.BASH.path().toString(), gate.toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments.split(" ", -1)));
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s", output).isEqualTo(status);
        return output;
    }

    private static void script(Path file, String text) throws IOException {
        Files.createDirectories(file.resolve("..").normalize());
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
