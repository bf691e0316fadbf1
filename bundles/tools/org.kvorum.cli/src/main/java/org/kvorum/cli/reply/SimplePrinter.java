// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kvorum.cli.text.BufferedOutput;
import org.kvorum.cli.text.Hex;
import org.kvorum.proto.mvccpb.KeyValue;

/**
 * Prints the simple format.
 *
 * @param output the destination
 * @param style the options for printing
 */
public record SimplePrinter(BufferedOutput output, Style style) {
    /** Prints a line. */
    public SimplePrinter line(String text) {
        output.line(text);
        return this;
    }

    /** Prints a key and its value on lines of their own, or the value alone. */
    public SimplePrinter pair(KeyValue pair) {
        if (!style.valueOnly()) {
            bytes(pair.getKey());
        }
        bytes(pair.getValue());
        return this;
    }

    private void bytes(ByteString bytes) {
        if (style.hex()) {
            output.line(Hex.escaped(bytes));
        } else {
            output.line(bytes);
        }
    }

    /** Prints pairs. */
    public SimplePrinter pairs(List<KeyValue> pairs) {
        pairs.forEach(this::pair);
        return this;
    }
}
