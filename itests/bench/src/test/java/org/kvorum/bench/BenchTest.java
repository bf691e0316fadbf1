// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.bench.h2.Method;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import picocli.CommandLine;

class BenchTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void fillWritesAHundredKeysInATransaction() throws Exception {
        try (FakeEtcd server = new FakeEtcd().unary(Method.TXN.path(), request -> new byte[] {10, 0})) {
            String endpoint = "http://127.0.0.1:" + server.start().address().getPort();

            assertThat(run("fill", "--endpoint", endpoint, "--key-space=500")).isZero();
            assertThat(err.toString()).contains("5 transactions");
        }
    }

    @Test
    void errorsAreShownAndMakeTheExitStatus() throws Exception {
        try (FakeEtcd server = new FakeEtcd().unary(Method.PUT.path(), request -> new byte[] {10, 0})) {
            String endpoint = "http://127.0.0.1:" + server.start().address().getPort();

            assertThat(run("fill", "--endpoint", endpoint, "--key-space=200")).isOne();
            assertThat(err.toString()).contains("2 times Unimplemented");
        }
    }

    @Test
    void anUnreachableServerIsReportedInOneLine() {
        assertThat(run("compare", "--kvorum", "/nowhere/kvorum")).isOne();
        assertThat(err.toString()).isEqualTo("bench: /nowhere/kvorum is no program" + System.lineSeparator());
    }

    @Test
    void everyCommandExplainsItself() {
        CommandLine bench = Bench.commandLine();
        assertThat(bench.getSubcommands())
                .containsKeys("operations", "startup", "compare", "kubernetes", "failover", "fill");
        bench.getSubcommands()
                .forEach(
                        (name, command) -> assertThat(command.getUsageMessage()).contains("Usage: bench " + name));
    }

    @Test
    @Tag("full")
    @Needs(Program.ETCD)
    void everyOperationSucceedsOnKvorumAndOnEtcd(@TempDir Path directory) {
        int status = run(
                "operations",
                "--only=store|(member|TLS), new:",
                "--sizes=tiny",
                "--engines=bbolt",
                "--scale=0.005",
                "--kvorum=../../distro/target/kvorum/bin/kvorum",
                "--etcd=" + Program.ETCD.path(),
                "--temp=" + directory);

        assertThat(err.toString().lines().filter(line -> line.startsWith("bench: ")))
                .allMatch(line -> line.contains("is in memory"));
        assertThat(out.toString())
                .as("status %d: %s", status, err)
                .containsPattern("TLS, new . put, one client . 1/s . \\**\\d")
                .containsPattern("tiny store . 17 . \\**\\d");
    }

    @Test
    void parsesDurations() {
        assertThat(Durations.parse("500ms")).isEqualTo(Duration.ofMillis(500));
        assertThat(Durations.parse("1.5s")).isEqualTo(Duration.ofMillis(1500));
        assertThat(Durations.parse("2m")).isEqualTo(Duration.ofMinutes(2));
        assertThat(Durations.parse("7")).isEqualTo(Duration.ofSeconds(7));
    }

    private int run(String... arguments) {
        return Bench.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
    }
}
