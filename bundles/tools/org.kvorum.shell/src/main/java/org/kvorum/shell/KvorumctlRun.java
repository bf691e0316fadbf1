// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.cli.Commands;
import org.kvorum.cli.Execution;

/** Runs the commands of kvorumctl on a member of this process, over a channel without a socket. */
final class KvorumctlRun {
    /** These commands print a table by default; etcdctl does so only with {@code -w table}. */
    private static final List<String> TABLES =
            List.of("member list", "endpoint status", "endpoint health", "endpoint hashkv");

    private static final Commands COMMANDS = Commands.ofShell();

    private KvorumctlRun() {}

    /**
     * Runs a command line and waits until it has ended. An interrupt ends a waiting command.
     *
     * @param execution its stream for errors receives only warnings
     * @throws ShellException with the error of the command, if its exit code is not 0
     */
    static void run(List<String> words, Execution execution) {
        var failure = new StringBuilder();
        int code = COMMANDS.run(styled(words), execution, text -> failure.append(text.strip()));
        if (code != 0) {
            throw new ShellException(failure.isEmpty() ? "failed with exit code " + code : failure.toString(), code);
        }
    }

    /** Returns whether a flag asks for a certain text, which a script then gets instead of objects. */
    static boolean choosesText(List<String> words) {
        return words.subList(0, Arguments.optionsEnd(words)).stream()
                .anyMatch(word -> word.matches("(-w|--(json|write-out|hex|print-value-only|count-only)).*"));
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
