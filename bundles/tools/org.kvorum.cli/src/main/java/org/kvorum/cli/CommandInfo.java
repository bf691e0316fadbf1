// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.util.List;

/**
 * The description of a command, for lists and completion.
 *
 * @param name its words, {@code lease grant}
 * @param usage the name and the arguments, {@code lease grant SECONDS}
 * @param summary one line without a full stop
 * @param examples command lines of kvorumctl for a POSIX shell, each with an optional comment
 * @param options its own flags, without the global ones
 */
public record CommandInfo(String name, String usage, String summary, List<String> examples, List<OptionInfo> options) {
    /** Copies the lists. */
    public CommandInfo {
        examples = List.copyOf(examples);
        options = List.copyOf(options);
    }
}
