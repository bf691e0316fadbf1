// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import java.util.List;
import org.kvorum.cli.Values;

/**
 * A parsed command line.
 *
 * @param values of all flags
 * @param arguments the other words, in their order
 */
public record ParsedWords(Values values, List<String> arguments) {
    public ParsedWords {
        arguments = List.copyOf(arguments);
    }
}
