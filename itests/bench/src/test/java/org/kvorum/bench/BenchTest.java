// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.bench.h2.Method;
import picocli.CommandLine;

class BenchTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void aLoadIsRunAndReportedAsJson() throws Exception {
        try (FakeEtcd server = new FakeEtcd().unary(Method.PUT.path(), request -> new byte[] {10, 0})) {
            String endpoint = "http://" + server.start().address().getAddress().getHostAddress() + ":"
                    + server.address().getPort();
            String pid = Long.toString(ProcessHandle.current().pid());
            assertThat(run(
                            "put",
                            "--endpoints",
                            endpoint,
                            "--clients=20",
                            "--total=500",
                            "--json",
                            "--server-pid",
                            pid))
                    .isZero();
            assertThat(out.toString())
                    .contains("\"operations\":500", "\"clients\":20", "\"connections\":2", "\"errors\":{}")
                    .contains("\"serverCpuMicrosPerOp\":", "\"serverRssKb\":", "\"p999Micros\":");
        }
    }

    @Test
    void errorsAreShownAndMakeTheExitStatus() throws Exception {
        try (FakeEtcd server = new FakeEtcd().unary(Method.PUT.path(), request -> new byte[] {10, 0})) {
            String endpoint = "127.0.0.1:" + server.start().address().getPort();
            assertThat(run("lease-grant", "--endpoints", endpoint, "--total=2")).isOne();
            assertThat(out.toString()).contains("errors          2  Unimplemented");
        }
    }

    @Test
    @Tag("full")
    void comparesTheClientLibraries() throws Exception {
        try (FakeEtcd server = new FakeEtcd()
                .unary(Method.PUT.path(), request -> new byte[] {10, 0})
                .unary(Method.RANGE.path(), request -> new byte[] {10, 0})
                .streaming(Method.WATCH.path(), responses -> {
                    // a header with revision 1, and "created"
                    responses.onNext(new byte[] {10, 2, 24, 1, 24, 1});
                    return FakeEtcd.silence(responses);
                })) {
            String endpoint = "http://127.0.0.1:" + server.start().address().getPort();

            assertThat(run("clients", "--endpoint", endpoint, "--duration=1ms", "--watches=1", "--rounds=1"))
                    .as(err::toString)
                    .isZero();
            assertThat(out.toString())
                    .contains("| Kvorum | jetcd |")
                    .containsPattern("heap per watch, bytes( \\| [-0-9,]+){2}");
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
                .containsKeys("put", "range", "txn", "watch-fanout", "lease-grant", "lease-keepalive", "fill")
                .containsKeys("compare", "cold-start", "failover", "engines")
                .containsKeys("kubernetes", "large");
        bench.getSubcommands().forEach((name, command) -> assertThat(command.getUsageMessage())
                .contains("Usage: bench " + name));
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
