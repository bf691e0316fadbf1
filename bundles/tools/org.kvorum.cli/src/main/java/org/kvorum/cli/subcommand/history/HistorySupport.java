// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import org.kvorum.admin.history.HistoryReader;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.text.Utf8;

/** The parts that the commands of this package share. */
final class HistorySupport {
    private HistorySupport() {}

    /** Returns the history of a range, which says on stderr when it reads the backup. */
    static HistoryReader history(Invocation call, KeyRange keys) {
        return new HistoryReader(
                call.client().quiet(), keys, note -> call.errors().print(note));
    }

    /** Returns the range of {@code --prefix}. */
    static KeyRange prefix(Invocation call) {
        return KeyRange.prefix(bytes(call.values().text("prefix")));
    }

    static Bytes bytes(String argument) {
        return Bytes.wrap(Utf8.bytes(argument).toByteArray());
    }

    /** Returns a revision of the command line. A request would take 0 as the current one, so it is rejected. */
    static long revision(String name, long given) {
        if (given < 1) {
            throw CommandFailure.badArguments(name + " must be at least 1");
        }
        return given;
    }
}
