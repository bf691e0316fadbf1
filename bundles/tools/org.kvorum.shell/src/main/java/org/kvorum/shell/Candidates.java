// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.cli.Commands;
import org.kvorum.command.KeyValue;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.Uninterruptible;
import org.kvorum.settings.Setting;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/** Completes command lines for the Tab key. Thread-safe. */
final class Candidates {
    private static final Map<String, List<String>> OWN = new TreeMap<>(Map.of(
            "config",
            List.of("list", "get", "set", "reset", "describe", "members"),
            "connections",
            List.of("list", "close"),
            "discovery",
            List.of("list"),
            "raft",
            List.of("state", "progress", "log"),
            "storage",
            List.of("status", "list", "switch"),
            "platform",
            List.of(),
            "elections",
            List.of("list", "transfer"),
            "sharedconfig",
            List.of(),
            "top",
            List.of()));
    private static final List<String> WITH_A_FLAG = List.of("get", "set", "reset", "describe");

    /** Commands with other names than in kvorumctl, since a command of Gogo is one word without a dash. */
    private static final Map<String, List<String>> ALIASES = Map.of(
            "compact", List.of("compaction"), "movel", List.of("move-leader"), "status", List.of("endpoint", "status"));

    private static final List<String> COMMON = List.of("--help", "--json", "--member");

    private static final Set<String> WITH_A_KEY = Set.of("del", "get", "history", "put", "watch");
    private static final Set<String> WITH_BUNDLES =
            Set.of("headers", "refresh", "resolve", "start", "stop", "uninstall", "update");
    private static final int KEYS_MAX = 100;

    private final BundleContext context;
    private final Commands commands;
    private final LocalMembers targets;

    Candidates(Commands commands, LocalMembers targets, BundleContext context) {
        this.context = context;
        this.commands = commands;
        this.targets = targets;
    }

    /**
     * Returns the words that can follow. The terminal removes those that do not begin with the typed letters.
     *
     * @param words the complete words of the line
     * @param begun the typed letters of the next word
     * @param member the member that the session has selected
     */
    List<String> after(List<String> words, String begun, Optional<String> member) {
        if (words.isEmpty() || words.equals(List.of("help")) || words.getLast().equals("|")) {
            return ShellHelp.names();
        }
        var command = ShellHelp.scoped(words.get(0)).substring(KvorumCommands.SCOPE.length());
        var before = new ArrayList<>(words.subList(1, words.size()));
        boolean flag = begun.startsWith("-");
        var named = Arguments.option(
                before.isEmpty() || before.getLast().equals("--member") ? new ArrayList<>() : before, "--member");
        if (!flag && WITH_A_KEY.contains(command) && before.stream().allMatch(word -> word.startsWith("-"))) {
            return keys(named.or(() -> member), begun);
        }
        if (!flag && WITH_BUNDLES.contains(command)) {
            return Stream.of(context.getBundles())
                    .map(Bundle::getSymbolicName)
                    .filter(Objects::nonNull)
                    .toList();
        }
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

    /** Returns the keys up to their next slash, like the entries of a directory. Omits those that would need quotes. */
    private List<String> keys(Optional<String> member, String begun) {
        var found = new ArrayList<String>();
        var range = KeyRange.prefix(Bytes.utf8(begun));
        try {
            var keys = targets.find(member).member().keys();
            var from = range.key();
            for (int i = 0; i < KEYS_MAX; i++) {
                var first = new RangeRequest(from, range.rangeEnd(), 1, 0, 0, 0, true, true, false, 0, 0, 0, 0);
                if (!(BlockingCalls.of(keys.submit(() -> keys.range(first, Caller.process())), 1)
                                instanceof RangeResult.Rows rows)
                        || rows.kvs().isEmpty()) {
                    return found;
                }
                var key = KeyValue.decode(rows.kvs().get(0)).key();
                var text = key.toStringUtf8();
                int slash = text.indexOf('/', begun.length());
                var word = slash < 0 ? text : text.substring(0, slash + 1);
                boolean plain = word.matches("[^\\s\\p{C}'\"\ufffd]+");
                if (plain) {
                    found.add(word);
                }
                from = plain && slash >= 0
                        ? KeyRange.prefix(Bytes.utf8(word)).rangeEnd()
                        : key.concat(Bytes.of((byte) 0));
            }
        } catch (ShellException e) {
            // the member is not ready or is slow; a command would report it
        }
        // There may be more keys, so the terminal must not extend the word to what these have in common.
        if (!found.isEmpty()) {
            found.add(begun + "…");
        }
        return found;
    }

    private List<String> engines() {
        return targets.members().values().stream()
                .flatMap(member -> Uninterruptible.call(member.maintenance()::storage).engines().stream())
                .distinct()
                .sorted()
                .toList();
    }
}
