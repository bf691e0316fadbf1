// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.KeyAccess;

/**
 * The content of a file with limits. Every user and every prefix has limits of its own, also if a rule names several.
 *
 * @param users the limits of users by name; those of {@link #EVERYBODY} apply to all others
 * @param prefixes the limits by prefix
 */
record Limits(Map<String, Limit> users, Map<Bytes, Limit> prefixes) {
    /** No limits. */
    static final Limits NONE = new Limits(Map.of(), Map.of());

    static final String EVERYBODY = "*";

    private static final Set<String> FOR_BOTH = Set.of("requestsPerSecond", "bytesPerSecond", "largeReads");
    private static final Set<String> FOR_USERS = Set.of("watches", "leases");
    private static final Set<String> FOR_PREFIXES = Set.of("keys", "storedBytes");
    private static final Set<String> ALL = Stream.of(Set.of("users", "prefixes"), FOR_BOTH, FOR_USERS, FOR_PREFIXES)
            .flatMap(Set::stream)
            .collect(Collectors.toUnmodifiableSet());

    /**
     * Reads a file.
     *
     * @param name the name of the file, for errors
     * @throws IOException if it is not valid; the message says what is wrong
     */
    static Limits parse(String name, String text) throws IOException {
        return RuleObject.read(name, text, Set.of("limits"), Limits::of);
    }

    private static Limits of(RuleObject file) {
        var users = new LinkedHashMap<String, Limit>();
        // The longest prefix comes first, because it counts.
        var prefixes = new TreeMap<Bytes, Limit>(
                Comparator.<Bytes>comparingInt(prefix -> -prefix.length()).thenComparing(Comparator.naturalOrder()));
        for (var rule : file.objects("limits", ALL)) {
            var limit = limit(rule);
            for (var user : rule.texts("users")) {
                once("user", user, users.put(user, limit));
            }
            for (var prefix : rule.texts("prefixes")) {
                once("prefix", prefix, prefixes.put(Bytes.utf8(prefix), limit));
            }
        }
        return new Limits(users, prefixes);
    }

    private static void once(String kind, String name, @Nullable Limit before) {
        if (before != null) {
            throw new IllegalArgumentException("two rules have limits for the " + kind + " \"" + name + "\"");
        }
    }

    private static Limit limit(RuleObject rule) {
        boolean ofUsers = rule.has("users");
        if (ofUsers == rule.has("prefixes")) {
            throw new IllegalArgumentException("each rule needs either \"users\" or \"prefixes\", but not both");
        }
        var wrong = new HashSet<>(ofUsers ? FOR_PREFIXES : FOR_USERS);
        wrong.removeIf(name -> !rule.has(name));
        if (!wrong.isEmpty()) {
            throw new IllegalArgumentException(
                    wrong + " can only be limited for " + (ofUsers ? "\"prefixes\"" : "\"users\""));
        }
        return new Limit(
                rule.count("requestsPerSecond", 0),
                rule.count("bytesPerSecond", 0),
                rule.count("largeReads", 0),
                rule.count("watches", 0),
                rule.count("leases", 0),
                rule.count("keys", 0),
                rule.count("storedBytes", 0));
    }

    boolean isEmpty() {
        return users.isEmpty() && prefixes.isEmpty();
    }

    Limit ofUser(String name) {
        var own = users.get(name);
        return own == null ? users.getOrDefault(EVERYBODY, Limit.NONE) : own;
    }

    Limit ofPrefix(Bytes prefix) {
        return prefixes.getOrDefault(prefix, Limit.NONE);
    }

    /** Returns the limited prefixes that count for any of the keys. For each key, that is the longest one. */
    List<Bytes> touched(List<KeyAccess> touches) {
        var touched = new ArrayList<Bytes>(1);
        var open = touches.stream()
                .filter(touch -> touch.lease() == 0)
                .map(KeyAccess::keys)
                .toList();
        for (var prefix : prefixes.keySet()) {
            var keys = KeyRange.prefix(prefix);
            if (open.stream().anyMatch(keys::overlaps)) {
                touched.add(prefix);
                open = open.stream().filter(other -> !keys.covers(other)).toList();
            }
        }
        return touched;
    }

    /** Returns the longest limited prefix of the key; {@code null} if there is none. */
    @Nullable
    Bytes limitedPrefix(Bytes key) {
        for (var prefix : prefixes.keySet()) {
            if (key.startsWith(prefix)) {
                return prefix;
            }
        }
        return null;
    }
}
