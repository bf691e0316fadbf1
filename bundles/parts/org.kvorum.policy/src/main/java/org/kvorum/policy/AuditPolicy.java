// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.text.FileFailure;
import org.kvorum.text.TextFiles;

/**
 * Selects the requests for the audit log.
 *
 * @param rules for each key, the first one that matches counts
 * @param blocks whether requests wait if the log cannot be written fast enough; otherwise their lines are dropped and
 *     counted
 * @param fileMegabytes the size at which a new file begins
 * @param files the number of files that are kept
 */
record AuditPolicy(List<Rule> rules, boolean blocks, int fileMegabytes, int files) {
    private static final int FILE_MEGABYTES = 100;
    private static final int FILES = 10;

    /** The requests that a rule includes. */
    enum Level {
        NONE,
        WRITES,
        ALL
    }

    /**
     * A rule.
     *
     * @param users the users for whom it applies; empty or {@code *} for all
     * @param prefixes the keys for which it applies; empty for all requests
     */
    record Rule(Level level, List<String> users, List<KeyRange> prefixes) {
        private boolean isFor(String user) {
            return users.isEmpty() || users.contains(user) || users.contains(Limits.EVERYBODY);
        }

        private boolean selects(boolean write) {
            return level == Level.ALL || (write && level == Level.WRITES);
        }
    }

    /**
     * Reads a policy: {@code none}, {@code writes}, {@code all}, or the name of a file.
     *
     * @throws IOException if the file is missing or not valid
     */
    static AuditPolicy parse(String text) throws IOException {
        for (var level : Level.values()) {
            if (text.equals(level.name().toLowerCase(Locale.ROOT))) {
                return new AuditPolicy(List.of(new Rule(level, List.of(), List.of())), false, FILE_MEGABYTES, FILES);
            }
        }
        try {
            var where = "--audit-policy: " + text;
            return RuleObject.read(
                    where,
                    TextFiles.decode(where, Files.readAllBytes(Path.of(text))),
                    Set.of("rules", "blocks", "fileMegabytes", "files"),
                    AuditPolicy::of);
        } catch (NoSuchFileException e) {
            throw new IOException("--audit-policy: \"" + text + "\" is neither none, writes or all, nor a file", e);
        } catch (FileSystemException e) {
            throw new IOException("--audit-policy: " + FileFailure.text(e), e);
        }
    }

    private static AuditPolicy of(RuleObject file) {
        return new AuditPolicy(
                file.objects("rules", Set.of("level", "users", "prefixes")).stream()
                        .map(rule -> new Rule(
                                level(rule.text("level")),
                                rule.texts("users"),
                                rule.texts("prefixes").stream()
                                        .map(prefix -> KeyRange.prefix(Bytes.utf8(prefix)))
                                        .toList()))
                        .toList(),
                file.isTrue("blocks"),
                (int) Math.min(Integer.MAX_VALUE, file.count("fileMegabytes", FILE_MEGABYTES)),
                (int) Math.min(Integer.MAX_VALUE, file.count("files", FILES)));
    }

    private static Level level(String name) {
        return Stream.of(Level.values())
                .filter(level -> level.name().toLowerCase(Locale.ROOT).equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the level of a rule must be none, writes or all, but is \"" + name + "\""));
    }

    /** Returns whether any rule looks at keys. */
    boolean hasPrefixes() {
        return rules.stream().anyMatch(rule -> !rule.prefixes().isEmpty());
    }

    /** Returns the first later key at which a prefix begins or ends; {@code null} if there is none. */
    @Nullable
    Bytes boundAfter(Bytes key) {
        return rules.stream()
                .flatMap(rule -> rule.prefixes().stream())
                .flatMap(prefix -> Stream.of(prefix.key(), prefix.rangeEnd()))
                .filter(bound -> bound.compareTo(key) > 0)
                .min(Bytes::compareTo)
                .orElse(null);
    }

    /** Returns whether a request without keys is included. */
    boolean includes(String user, boolean write) {
        return rules.stream()
                .filter(rule -> rule.isFor(user) && rule.prefixes().isEmpty())
                .findFirst()
                .filter(rule -> rule.selects(write))
                .isPresent();
    }

    /**
     * Returns the rule that includes the use of any of the keys; {@code null} if none does. A rule can only leave out
     * the keys that it covers.
     */
    @Nullable
    Rule including(String user, KeyRange keys, boolean write) {
        for (var rule : rules) {
            boolean forAll = rule.prefixes().isEmpty();
            if (rule.isFor(user) && (forAll || rule.prefixes().stream().anyMatch(keys::overlaps))) {
                if (rule.selects(write)) {
                    return rule;
                }
                if (forAll || rule.prefixes().stream().anyMatch(prefix -> prefix.covers(keys))) {
                    return null;
                }
            }
        }
        return null;
    }
}
