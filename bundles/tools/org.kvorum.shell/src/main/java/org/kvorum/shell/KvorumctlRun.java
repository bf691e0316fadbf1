// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.env.Environment;
import org.kvorum.cli.Commands;
import org.kvorum.cli.Connector;
import org.kvorum.cli.Execution;
import org.kvorum.cli.MemberHost;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Stop;

/** Runs the commands of kvorumctl on a member of this process, over a channel without a socket. */
final class KvorumctlRun {
    /** These commands print a table by default; etcdctl does so only with {@code -w table}. */
    private static final List<String> TABLES =
            List.of("member list", "endpoint status", "endpoint health", "endpoint hashkv");

    private final Commands commands = Commands.ofShell();
    private final Environment environment;

    KvorumctlRun(Environment environment) {
        this.environment = environment;
    }

    /**
     * Runs a command line and waits until it has ended. An interrupt ends a waiting command.
     *
     * @param streams the one for errors receives only warnings
     * @throws ShellException with the error of the command, if its exit code is not 0
     */
    void run(
            List<String> words,
            Connector connector,
            Optional<KvorumCommands.Passwords> passwords,
            StandardStreams streams,
            int columns) {
        var errors = new ErrorStream(streams.errors());
        var execution = new Execution(
                connector,
                new StandardStreams(streams.input(), streams.output(), errors),
                new MemberHost(
                        environment,
                        prompt ->
                                passwords.flatMap(terminal -> terminal.reader().apply(prompt)),
                        columns),
                new Stop());
        int code = commands.run(styled(words), execution);
        if (code != 0) {
            var failure = errors.failure();
            throw new ShellException(failure.isEmpty() ? "failed with exit code " + code : failure, code);
        }
    }

    static List<String> styled(List<String> words) {
        int end = Arguments.optionsEnd(words);
        var styled = new ArrayList<>(words.subList(0, end));
        if (styled.removeIf("--json"::equals)) {
            styled.addAll(List.of("-w", "json"));
        } else if (TABLES.contains(String.join(" ", words.subList(0, Math.min(2, words.size()))))
                && styled.stream().noneMatch(word -> word.startsWith("-w") || word.startsWith("--write-out"))) {
            styled.addAll(List.of("-w", "table"));
        }
        styled.addAll(words.subList(end, words.size()));
        return styled;
    }
}
