// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

/** The type of a flag's value. */
public enum Kind {
    /** No value, or {@code =true} or {@code =false}. */
    SWITCH("", "true or false"),
    /** Any text. */
    TEXT("TEXT", "a text"),
    /** A signed integer of 64 bits. */
    NUMBER("N", "a 64-bit integer"),
    /** An unsigned integer of 64 bits, kept in a long. */
    COUNT("N", "an unsigned 64-bit integer"),
    /** A duration in the syntax of Go. */
    DURATION("DURATION", "a duration such as 500ms, 5s or 1m30s"),
    /** Strings with commas between them; further flags of the same name add to the list. */
    LIST("LIST", "a comma-separated list of strings");

    private final String word;
    private final String description;

    Kind(String word, String description) {
        this.word = word;
        this.description = description;
    }

    /** Returns the word that stands for a value in help texts; empty for a switch. */
    public String word() {
        return word;
    }

    /** Returns a description of valid values, for errors. */
    public String description() {
        return description;
    }
}
