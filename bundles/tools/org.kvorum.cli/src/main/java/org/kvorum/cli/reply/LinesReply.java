// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.Message;
import java.util.List;

/**
 * Lines of text; there is no form with fields.
 *
 * @param protobuf the message
 * @param lines the lines of the simple format
 */
public record LinesReply(Message protobuf, List<String> lines) implements Reply {
    public LinesReply {
        lines = List.copyOf(lines);
    }

    @Override
    public void simple(SimplePrinter simple) {
        lines.forEach(simple::line);
    }
}
