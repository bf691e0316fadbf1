// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The arguments of a command of this bundle. The constructor removes {@code --json} and {@code --member NAME}, which
 * all commands take; each command removes the others as it reads them.
 */
final class Arguments {
    private final List<String> rest;
    private final boolean json;
    private final Optional<String> member;

    Arguments(List<String> words) {
        this.rest = new ArrayList<>(words);
        this.json = rest.removeIf("--json"::equals);
        this.member = option("--member");
    }

    boolean json() {
        return json;
    }

    Optional<String> member() {
        return member;
    }

    /** Removes {@code NAME VALUE} or {@code NAME=VALUE} and returns the value. */
    Optional<String> option(String name) {
        return option(rest, name);
    }

    /** Removes {@code NAME VALUE} or {@code NAME=VALUE} from the words before {@code --} and returns the value. */
    static Optional<String> option(List<String> words, String name) {
        int end = optionsEnd(words);
        for (int i = 0; i < end; i++) {
            if (words.get(i).startsWith(name + "=")) {
                return Optional.of(words.remove(i).substring(name.length() + 1));
            }
            if (words.get(i).equals(name)) {
                if (i + 1 == words.size()) {
                    throw new ShellException(name + " requires a value");
                }
                words.remove(i);
                return Optional.of(words.remove(i));
            }
        }
        return Optional.empty();
    }

    /** Returns the index of {@code --}, which ends the options, or the number of words if it is absent. */
    static int optionsEnd(List<String> words) {
        int end = words.indexOf("--");
        return end < 0 ? words.size() : end;
    }

    long number(String name, long byDefault) {
        return option(name).map(text -> whole(name, text)).orElse(byDefault);
    }

    private static long whole(String name, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new ShellException(name + " must be an integer, not \"" + text + "\"");
        }
    }

    /** Removes and returns the next word, or returns the default if none is left. */
    String next(String byDefault) {
        return rest.isEmpty() ? byDefault : rest.remove(0);
    }

    /** Removes and returns the next word, and fails if none is left. */
    String required(String what) {
        if (rest.isEmpty()) {
            throw new ShellException(what + " is missing");
        }
        return rest.remove(0);
    }

    /** Removes and returns the only word that is left. A command that changes something calls this before it acts. */
    String last(String what) {
        var word = required(what);
        end();
        return word;
    }

    /** Fails if words are left. */
    void end() {
        if (!rest.isEmpty()) {
            throw new ShellException("unexpected argument " + String.join(" ", rest));
        }
    }
}
