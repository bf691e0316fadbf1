// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import java.util.List;

/**
 * The help texts of a command.
 *
 * @param name one word
 * @param arguments what follows the name, {@code KEY [RANGE_END]}; empty if it takes none
 * @param summary one line without a full stop
 * @param details paragraphs with everything that the other fields do not say; may be empty
 * @param examples command lines of {@link #EXECUTABLE} for a POSIX shell, each with an optional comment; a test runs
 *     all of them
 */
public record Manual(String name, String arguments, String summary, String details, List<String> examples) {
    /** The name of the executable in the examples. */
    public static final String EXECUTABLE = "kvorumctl";

    /** Copies the list. */
    public Manual {
        examples = List.copyOf(examples);
    }

    /** Returns help texts without details and examples. */
    public static Manual of(String name, String arguments, String summary) {
        return new Manual(name, arguments, summary, "", List.of());
    }

    /** Returns these help texts with details. */
    public Manual details(String text) {
        return new Manual(name, arguments, summary, text.strip(), examples);
    }

    /** Returns these help texts with examples, one on each line. */
    public Manual examples(String lines) {
        return new Manual(name, arguments, summary, details, lines.lines().toList());
    }
}
