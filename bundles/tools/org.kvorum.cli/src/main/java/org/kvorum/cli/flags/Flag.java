// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import java.util.Optional;

/**
 * A flag of a command.
 *
 * @param name without dashes
 * @param letter the short form, if there is one
 * @param kind the type of its value
 * @param initial its default, as it would be typed
 * @param value the word that stands for the value in help texts; empty for a switch
 * @param usage its description in a few words
 */
public record Flag(String name, Optional<Character> letter, Kind kind, String initial, String value, String usage) {
    /** Returns a switch that is off by default. */
    public static Flag flag(String name, String usage) {
        return of(name, Kind.SWITCH, "false", usage);
    }

    /** Returns a flag with a string. */
    public static Flag text(String name, String initial, String usage) {
        return of(name, Kind.TEXT, initial, usage);
    }

    /** Returns a flag with a number. */
    public static Flag number(String name, long initial, String usage) {
        return of(name, Kind.NUMBER, Long.toString(initial), usage);
    }

    /** Returns a flag of any kind. */
    public static Flag of(String name, Kind kind, String initial, String usage) {
        return new Flag(name, Optional.empty(), kind, initial, kind.word(), usage);
    }

    /** Returns this flag with a short form. */
    public Flag or(char shortForm) {
        return new Flag(name, Optional.of(shortForm), kind, initial, value, usage);
    }

    /** Returns this flag with another word for its value in help texts. */
    public Flag taking(String word) {
        return new Flag(name, letter, kind, initial, word, usage);
    }

    /** Returns both forms, {@code -i, --interactive}, or the long one if there is no other. */
    public String names() {
        return letter.map(c -> "-" + c + ", --" + name).orElse("--" + name);
    }
}
