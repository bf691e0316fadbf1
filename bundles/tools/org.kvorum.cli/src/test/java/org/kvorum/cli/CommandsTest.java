// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.cli.command.PlainConnections;

class CommandsTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final Commands commands = Commands.ofExecutable("kvorumctl");

    /** A host without a clock. */
    private static final class Clockless extends BareHost {
        @Override
        public long nanoTime() {
            return 0;
        }
    }

    private int run(String... words) {
        return run(
                flags -> {
                    throw new CommandFailure(CommandFailure.BAD_CONNECTION, "no server in this test");
                },
                words);
    }

    private int run(Connector connector, String... words) {
        var streams = new StandardStreams(new ByteArrayInputStream(new byte[0]), output, errors);
        return commands.run(List.of(words), new Execution(connector, streams, new Clockless(), new Stop()));
    }

    private String errors() {
        return errors.toString(StandardCharsets.UTF_8);
    }

    @Test
    void argumentsAreCheckedBeforeAnyServerIsAsked() {
        assertThat(run("get")).isEqualTo(128);
        assertThat(run("put", "key")).isEqualTo(128);
        assertThat(run("lease", "grant", "x")).isEqualTo(128);
        assertThat(errors()).contains("""
                        Error: SECONDS must be an integer, not "x"
                        Usage: kvorumctl lease grant [FLAGS] SECONDS
                        Run 'kvorumctl lease grant --help' for flags and examples.
                        """);
        assertThat(run("get", "key")).isEqualTo(2);
    }

    @Test
    void offlineCommandsPointToKvorumutl() {
        assertThat(run("snapshot", "restore", "backup.db", "--data-dir", "m1")).isOne();
        assertThat(run("-w", "table", "snapshot", "status", "backup.db")).isOne();
        assertThat(errors()).contains("run 'kvorumutl snapshot restore'", "run 'kvorumutl snapshot status'");
    }

    @Test
    void unambiguousPrefixOfANameIsEnough() {
        assertThat(run("vers")).isZero();
        assertThat(output.toString(StandardCharsets.UTF_8))
                .startsWith("etcdctl version: 3.7.5\nAPI version: 3.7\nKvorum version: " + KvorumBuild.CURRENT.text());
    }

    @Test
    void misspeltCommandIsAnsweredWithTheNearestNames() {
        assertThat(run("gett", "key")).isEqualTo(1);
        assertThat(run("de")).isEqualTo(1);
        assertThat(run("lease", "grnt", "60")).isEqualTo(1);
        assertThat(run("help", "leese")).isEqualTo(1);
        assertThat(errors()).isEqualTo("""
                Error: unknown command "gett" for "kvorumctl", did you mean get?
                Run 'kvorumctl --help' for all commands.
                Error: unknown command "de" for "kvorumctl", did you mean defrag or del?
                Run 'kvorumctl --help' for all commands.
                Error: unknown command "grnt" for "kvorumctl lease", did you mean grant?
                Run 'kvorumctl lease --help' for all commands.
                Error: unknown command "leese" for "kvorumctl", did you mean lease?
                Run 'kvorumctl --help' for all commands.
                """);
    }

    @Test
    void invalidLeaseIdGetsTheErrorOfEtcdctl() {
        assertThat(run("lease", "revoke", "zz")).isEqualTo(128);
        assertThat(errors())
                .contains("bad lease ID arg (strconv.ParseInt: parsing \"zz\": invalid syntax), expecting ID in Hex");
    }

    @Test
    void unknownOutputFormatIsRefused() {
        assertThat(run("get", "key", "-w", "nonsense")).isEqualTo(4);
        assertThat(errors())
                .isEqualTo(
                        "Error: unsupported output format \"nonsense\"; -w must be simple, json, table, fields or protobuf\n");
    }

    @Test
    void requestThatIsTooLargeIsNotSent() {
        assertThat(run(
                        flags -> new PlainConnections(List.of("127.0.0.1:1"), Optional.empty()),
                        "put",
                        "key",
                        "x".repeat(2 * 1024 * 1024)))
                .isEqualTo(1);
        assertThat(errors())
                .endsWith("Error: rpc error: code = ResourceExhausted desc = trying to send message larger than max"
                        + " (2097162 vs. 2097152)\n");
    }

    @Test
    void completionOffersSubcommandsAndFlags() {
        assertThat(commands.candidates(List.of("lease", "r"))).containsExactly("revoke");
        assertThat(commands.candidates(List.of("get", "--min"))).containsExactly("--min-create-rev", "--min-mod-rev");
    }

    @Test
    void completionIsAScriptForBash() {
        assertThat(run("completion", "bash")).isZero();
        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("complete -F _complete_kvorumctl")
                .contains("timetolive");
    }

    @Test
    void unknownFlagIsAnsweredWithTheNearestOneAndTheUsage() {
        assertThat(run("get", "key", "--prefx")).isEqualTo(1);
        assertThat(errors()).isEqualTo("""
                Error: unknown flag: --prefx, did you mean --prefix?
                Usage: kvorumctl get [FLAGS] KEY [RANGE_END]
                Run 'kvorumctl get --help' for flags and examples.
                """);
    }

    @Test
    void helpIsShownForNoCommandAndForAFamily() {
        assertThat(run()).isZero();
        assertThat(run("lease")).isZero();
        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("  kvorumctl COMMAND [FLAGS]", "  kvorumctl lease COMMAND\n");
    }
}
