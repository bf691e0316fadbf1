// SPDX-License-Identifier: Apache-2.0
package org.kvorum.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks {@code Kvorum.tla} with three members and two terms, and {@code Reproposal.tla} with four terms. */
@Tag("full")
final class ModelTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void theRulesHold() throws Exception {
        assertThat(check("a, b, c", 2, 0, "none")).contains("No error has been found");
    }

    @Test
    @EnabledIfSystemProperty(named = "kvorum.model.long", matches = "true", disabledReason = "a step of itests/gate")
    void theRulesHoldWhileTheClusterGrows() throws Exception {
        assertThat(check("a", 3, 0, "none")).contains("No error has been found");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            value = {
                "only this member acknowledges writes | a       | LocalReadsAreFresh",
                "any request confirms the leader      | a, b, c | ConfirmedReadsAreFresh",
                "a request confirms later reads       | a, b, c | ConfirmedReadsAreFresh"
            })
    void aWrongRuleIsFound(String mistake, String initialMembers, String invariant) throws Exception {
        assertThat(check(initialMembers, 2, 0, mistake)).contains("Invariant " + invariant + " is violated");
    }

    @Test
    @EnabledIfSystemProperty(named = "kvorum.model.long", matches = "true", disabledReason = "a step of itests/gate")
    void aCutWriteHidesNoChange() throws Exception {
        assertThat(checkChanges("none")).contains("No error has been found");
        assertThat(checkChanges("a change commits nothing")).contains("Invariant OneLeaderInATerm is violated");
    }

    /** Run this after a change of the model. */
    @Test
    @EnabledIfSystemProperty(
            named = "kvorum.model.crashes",
            matches = "true",
            disabledReason = "takes minutes: run with -Dkvorum.model.crashes=true")
    void theRulesHoldWithAnyCrash() throws Exception {
        assertThat(check("a", 3, 1, "none")).contains("No error has been found");
    }

    @Test
    void aWriteThatIsProposedAgainIsAppliedOnce() throws Exception {
        assertThat(checkReproposal("none")).contains("No error has been found");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a later leader appends it",
                "a former leader forwards it",
                "etcd takes it for an ordinary proposal",
                "an unbound proposal is proposed again",
                "a new leader is enough",
                "a committed entry is enough",
                "an entry of the same term is enough",
                "responses may be pending",
                "a snapshot hides nothing"
            })
    void aWrongRuleAppliesAWriteTwice(String mistake) throws Exception {
        assertThat(checkReproposal(mistake)).contains("Invariant AppliedAtMostOnce is violated");
    }

    private String checkReproposal(String mistake) throws IOException, InterruptedException {
        return run("Reproposal", mistake.equals("none"), """
                SPECIFICATION Spec
                CONSTANTS MaxTerm = %d Mistake = "%s"
                INVARIANTS AppliedAtMostOnce
                """.formatted(mistake.equals("none") ? 4 : 2, mistake));
    }

    private String check(String initialMembers, int entries, int crashes, String mistake)
            throws IOException, InterruptedException {
        return run("Kvorum", mistake.equals("none"), configuration(initialMembers, entries, crashes, mistake));
    }

    private String checkChanges(String mistake) throws IOException, InterruptedException {
        return run(
                "Kvorum",
                mistake.equals("none"),
                configuration("a, b, c", 3, 1, mistake) + "CONSTRAINT ChangesFirst\n");
    }

    private static String configuration(String initialMembers, int entries, int crashes, String mistake) {
        return """
                SPECIFICATION Spec
                CONSTANTS Members = {a, b, c} MaxTerm = 2 MaxChanges = 2 InitialMembers = {%s} MaxEntries = %d MaxCrashes = %d Mistake = "%s"
                INVARIANTS LocalReadsAreFresh ConfirmedReadsAreFresh OneLeaderInATerm CommittedEntriesAgree
                """.formatted(initialMembers, entries, crashes, mistake);
    }

    /** Returns the output of TLC. It runs in a process of its own, because it keeps its state in static fields. */
    private String run(String module, boolean longSearch, String configuration)
            throws IOException, InterruptedException {
        try (var model = Objects.requireNonNull(ModelTest.class.getResourceAsStream("/" + module + ".tla"))) {
            Files.copy(model, directory.resolve(module + ".tla"), StandardCopyOption.REPLACE_EXISTING);
        }
        Files.writeString(directory.resolve(module + ".cfg"), configuration);
        var output = directory.resolve("output");
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseParallelGC",
                        "-Xmx1g",
                        "-XX:TieredStopAtLevel=" + (longSearch ? 4 : 1),
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        System.getProperty("java.class.path"),
                        "tlc2.TLC",
                        "-deadlock",
                        module)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            process.waitFor();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }
}
