// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;

/**
 * A range of keys, as in requests.
 *
 * @param key the first key
 * @param end the first key behind the range; empty for a single key
 */
record Span(ByteString key, ByteString end) {
    /**
     * Returns the range for the arguments KEY and perhaps RANGE_END, and for {@code --prefix} and {@code --from-key}.
     */
    static Span of(List<String> arguments, Values flags) {
        boolean prefix = flags.is("prefix");
        boolean fromKey = flags.is("from-key");
        ByteString key = Keys.of(arguments.get(0));
        if (arguments.size() > 1) {
            if (prefix || fromKey) {
                throw CommandFailure.badArguments(
                        "RANGE_END and --" + (prefix ? "prefix" : "from-key") + " exclude each other");
            }
            return new Span(key, Keys.of(arguments.get(1)));
        }
        if (!prefix && !fromKey) {
            return new Span(key, ByteString.EMPTY);
        }
        if (fromKey) {
            return new Span(key.isEmpty() ? Keys.ZERO : key, Keys.ZERO);
        }
        return below(key);
    }

    /** Returns the range of all keys with the prefix. */
    static Span below(ByteString prefix) {
        return prefix.isEmpty() ? new Span(Keys.ZERO, Keys.ZERO) : new Span(prefix, Keys.prefixEnd(prefix));
    }

    /** Refuses flags that contradict each other. */
    static void check(Values flags) {
        if (flags.is("prefix") && flags.is("from-key")) {
            throw CommandFailure.badArguments("--prefix and --from-key exclude each other");
        }
    }
}
