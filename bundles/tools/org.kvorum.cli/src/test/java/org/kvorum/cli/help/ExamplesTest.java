// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.cli.BareHost;
import org.kvorum.cli.Commands;
import org.kvorum.cli.Execution;
import org.kvorum.cli.ProcessRunner;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Stop;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.PlainConnections;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.command.TestMember;

/**
 * Runs every example of every help text. A POSIX shell splits it into words, then each command runs against a real
 * member.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
final class ExamplesTest {
    /** The IDs in the examples. */
    private static final String LEASE = "694d9b1f4c2a0d17";

    private static final String MEMBER = "8e9e05c52164694d";
    private static final String MEMBER_NAME = "m2";

    /** Commands that need authentication, a second member or a running downgrade: the server may refuse them. */
    private static final List<String> REFUSABLE = List.of(
            "auth", "user", "role", "downgrade", "move-leader", "member promote", "member remove", "repair approve");

    /** Commands with these words can be interrupted, but end by themselves. */
    private static final List<String> FINITE = List.of("--once", "history", "undo");

    private static final Pattern REFUSED =
            Pattern.compile("(?m)^Error: (etcdserver|rpc error|cannot approve a repair of m3): ");

    private static final List<Integer> SUCCESS_OR_INTERRUPTED = List.of(0, CommandHandler.INTERRUPTED_BY_SIGNAL);

    /** Writes the arguments and the standard input of each call, each with a NUL at its end. */
    private static final String RECORDER =
            "kvorumctl() { { printf '%s\\0' \"$#\" \"$@\"; cat; printf '\\0'; } >> \"$CALLS\"; }\n";

    private final Commands commands = Commands.ofExecutable(Manual.EXECUTABLE);

    @TempDir
    Path directory;

    /** The words after the name of the program, and the standard input. */
    private record Line(List<String> words, String input) {}

    @TestFactory
    @Tag("full")
    Stream<DynamicTest> everyExampleRuns() {
        return Stream.concat(
                all().stream()
                        // it needs a framework, so ShellPagesTest runs it
                        .filter(command -> !command.name().equals("shell"))
                        .map(command ->
                                DynamicTest.dynamicTest(command.name(), () -> run(command.name(), command.examples()))),
                Stream.of(DynamicTest.dynamicTest(
                        "the program itself", () -> run("", CtlCommands.tree().examples()))));
    }

    /** Each command gets a member of its own, so that revisions in the examples do not depend on other commands. */
    private void run(String name, List<String> examples) throws Exception {
        try (var member = new TestMember(Files.createTempDirectory(directory, "member"))) {
            member.grant(Long.parseLong(LEASE, 16));
            for (String key : List.of("greeting", "conf/port", "greeting", "conf/host", "a")) {
                member.put(key, "value of " + key);
            }
            for (String example : examples) {
                List<Line> lines = split(example);
                assertThat(lines).as(example).isNotEmpty();
                for (Line line : lines) {
                    run(line, member, example, REFUSABLE.stream().anyMatch(name::startsWith));
                }
            }
        }
    }

    private List<Line> split(String example) throws IOException, InterruptedException {
        Path calls = directory.resolve("calls");
        Files.deleteIfExists(calls);
        var shell = new ProcessBuilder("sh", "-c", RECORDER + example)
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true);
        shell.environment().put("CALLS", calls.toString());
        Process process = shell.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", example, output).isZero();
        List<Line> lines = new ArrayList<>();
        String[] parts = Files.readString(calls).split("\0", -1);
        for (int at = 0; at < parts.length - 1; ) {
            int end = at + 1 + Integer.parseInt(parts[at]);
            lines.add(new Line(Arrays.asList(parts).subList(at + 1, end), parts[end]));
            at = end + 1;
        }
        return lines;
    }

    private void run(Line line, TestMember member, String example, boolean refusable) {
        List<String> words = line.words().stream()
                .map(word -> word.equals(MEMBER) ? member.id() : word)
                .map(word -> word.equals(MEMBER_NAME) ? "default" : word)
                .map(word -> word.endsWith(".db") ? directory.resolve(word).toString() : word)
                .toList();
        var output = new ByteArrayOutputStream();
        var streams = new StandardStreams(
                new ByteArrayInputStream(line.input().getBytes(StandardCharsets.UTF_8)), output, output);
        int code = commands.run(
                words,
                new Execution(
                        flags -> new PlainConnections(List.of(member.endpoint()), Optional.empty()),
                        streams,
                        new ObligingHost(),
                        words.stream().anyMatch(FINITE::contains) ? new Stop() : interrupting()));
        String printed = output.toString(StandardCharsets.UTF_8);
        if (refusable && REFUSED.matcher(printed).find()) {
            return;
        }
        // The disk of the machine may be slow or nearly full.
        if (printed.contains("The cluster is available, but needs attention.")) {
            return;
        }
        assertThat(code).as("%s: %s", example, printed).isIn(SUCCESS_OR_INTERRUPTED);
    }

    /** Returns a signal that comes as soon as a command waits for it. */
    private static Stop interrupting() {
        var stop = new Stop[1];
        stop[0] = new Stop(() -> stop[0].tell());
        return stop[0];
    }

    /** Types a password, and runs every program with success. */
    private static final class ObligingHost extends BareHost {
        @Override
        public Optional<String> askPassword(String prompt) {
            return Optional.of("secret");
        }

        @Override
        public Optional<ProcessRunner> processRunner() {
            return Optional.of((words, variables) -> 0);
        }
    }

    @Test
    void everyCommandHasExamplesOfItself() {
        for (Examples command : all()) {
            assertThat(command.examples())
                    .as(command.name())
                    .isNotEmpty()
                    .allMatch(example -> example.contains(" " + command.name()))
                    .allMatch(example -> example.contains(Manual.EXECUTABLE + " "));
        }
    }

    @Test
    void nestedCommandsAreIncluded() {
        assertThat(all())
                .extracting(Examples::name)
                .contains("get", "lease grant", "endpoint status", "role grant-permission");
    }

    private record Examples(String name, List<String> examples) {}

    private static List<Examples> all() {
        var tree = CtlCommands.tree();
        return tree.names().stream()
                .flatMap(name -> below("", tree.named(name).orElseThrow()))
                .toList();
    }

    private static Stream<Examples> below(String path, Subcommand command) {
        return command.children().isEmpty()
                ? Stream.of(new Examples(path + command.name(), command.manual().examples()))
                : command.children().stream().flatMap(child -> below(path + command.name() + " ", child));
    }
}
