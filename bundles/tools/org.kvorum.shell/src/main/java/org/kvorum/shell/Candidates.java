// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kvorum.cli.Commands;
import org.kvorum.settings.Setting;

/** Completes command lines for the Tab key. Thread-safe. */
final class Candidates {
    private static final Map<String, List<String>> OWN = new TreeMap<>(Map.of(
            "config",
            List.of("list", "get", "set", "reset", "describe", "members"),
            "discovery",
            List.of("list"),
            "raft",
            List.of("state", "progress", "log"),
            "storage",
            List.of("status", "list", "switch"),
            "platform",
            List.of(),
            "top",
            List.of()));
    private static final List<String> WITH_A_FLAG = List.of("get", "set", "reset", "describe");

    /** Commands with other names than in kvorumctl, since a command of Gogo is one word without a dash. */
    private static final Map<String, List<String>> ALIASES = Map.of(
            "compact", List.of("compaction"), "movel", List.of("move-leader"), "status", List.of("endpoint", "status"));

    private static final List<String> COMMON = List.of("--help", "--json", "--member");

    private final Commands commands;
    private final LocalMembers targets;

    Candidates(Commands commands, LocalMembers targets) {
        this.commands = commands;
        this.targets = targets;
    }

    /**
     * Returns the words that can follow. The terminal removes those that do not begin with the typed letters.
     *
     * @param words the complete words of the line
     * @param begun the typed letters of the next word
     */
    List<String> after(List<String> words, String begun) {
        if (words.isEmpty()
                || words.equals(List.of("help"))
                || words.get(words.size() - 1).equals("|")) {
            return ShellHelp.names();
        }
        var command = ShellHelp.scoped(words.get(0)).substring(KvorumCommands.SCOPE.length());
        var before = new ArrayList<>(words.subList(1, words.size()));
        boolean flag = begun.startsWith("-");
        if (OWN.containsKey(command)) {
            return flag ? COMMON : ofOwn(command, before);
        }
        before.addAll(0, ALIASES.getOrDefault(command, List.of(command)));
        if (!commands.candidates(List.of(before.get(0))).contains(before.get(0))) {
            return List.of();
        }
        before.add(flag ? "-" : "");
        return Stream.concat(commands.candidates(before).stream(), flag ? COMMON.stream() : Stream.of())
                .toList();
    }

    private List<String> ofOwn(String command, List<String> before) {
        if (before.isEmpty()) {
            return OWN.getOrDefault(command, List.of());
        }
        if (before.size() > 1) {
            return List.of();
        }
        if (command.equals("config") && WITH_A_FLAG.contains(before.get(0))) {
            return Setting.configurable().stream().map(Setting::flag).toList();
        }
        return command.equals("storage") && before.get(0).equals("switch") ? engines() : List.of();
    }

    private List<String> engines() {
        return targets.members().values().stream()
                .flatMap(member -> member.maintenance().storage().engines().stream())
                .distinct()
                .sorted()
                .toList();
    }
}
