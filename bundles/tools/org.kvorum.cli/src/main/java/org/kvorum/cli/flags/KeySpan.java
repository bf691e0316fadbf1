// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.text.Utf8;

/**
 * A range of keys, as in requests.
 *
 * @param key the first key
 * @param end the first key behind the range; empty for a single key
 */
public record KeySpan(ByteString key, ByteString end) {
    /** As a key: the first possible one. As the end of a range: no end. */
    public static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /**
     * Returns the range for the arguments KEY and perhaps RANGE_END, and for {@code --prefix} and {@code --from-key}.
     */
    public static KeySpan of(List<String> arguments, Values flags) {
        boolean prefix = flags.is("prefix");
        boolean fromKey = flags.is("from-key");
        ByteString key = Utf8.bytes(arguments.get(0));
        if (arguments.size() > 1) {
            if (prefix || fromKey) {
                throw CommandFailure.badArguments(
                        "RANGE_END and --" + (prefix ? "prefix" : "from-key") + " are mutually exclusive");
            }
            return new KeySpan(key, Utf8.bytes(arguments.get(1)));
        }
        if (!prefix && !fromKey) {
            return new KeySpan(key, ByteString.EMPTY);
        }
        if (fromKey) {
            return new KeySpan(key.isEmpty() ? ZERO : key, ZERO);
        }
        return below(key);
    }

    /** Returns the range of all keys with the prefix. */
    public static KeySpan below(ByteString prefix) {
        var range = KeyRange.prefix(Bytes.wrap(prefix.toByteArray()));
        return new KeySpan(
                ByteString.copyFrom(range.key().asByteBuffer()),
                ByteString.copyFrom(range.rangeEnd().asByteBuffer()));
    }

    /** Rejects flags that contradict each other. */
    public static void check(Values flags) {
        if (flags.is("prefix") && flags.is("from-key")) {
            throw CommandFailure.badArguments("--prefix and --from-key are mutually exclusive");
        }
    }
}
