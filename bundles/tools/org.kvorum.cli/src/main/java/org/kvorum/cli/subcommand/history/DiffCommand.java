// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.cli.subcommand.history.KeysAt.Source;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.cli.text.Utf8;
import org.kvorum.proto.mvccpb.KeyValue;

/** {@code diff}. */
public final class DiffCommand {
    private DiffCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("diff", "REV1 [REV2]", "Show how the keys differ between two revisions")
                        .details("""
                                Prints each key that was created, changed or deleted, and the difference of text or
                                JSON. Without REV2, compares with the current revision. A compacted revision is read
                                from the member's backup, if it has one.
                                """)
                        .examples("""
                                kvorumctl diff 2 5 --prefix conf/
                                kvorumctl diff 3 --brief   # the names of all keys that differ since revision 3
                                """),
                HistorySupport.of(DiffCommand::run),
                Flag.text("prefix", "", "only keys that begin with this").taking("KEY"),
                Flag.flag("brief", "print no values"));
    }

    private static int run(Invocation call) {
        call.requireAtLeast(List.of("REV1"));
        call.requireAtMost(2);
        var revisions = call.arguments().stream().map(DiffCommand::revision).toList();
        var past =
                new HistoryReader(call, KeySpan.below(Utf8.bytes(call.values().text("prefix"))));
        long first = revisions.get(0);
        long second = revisions.size() == 2 ? revisions.get(1) : past.currentRevision();
        if (past.isCompacted(Math.max(first, second))) {
            // Otherwise the member would restore the two moments in turn, for each page.
            try (var saved = SavedPairs.of(past.at(first, Source.EITHER).iterator())) {
                show(call, saved.read(), past.at(second, Source.EITHER).iterator());
            } catch (IOException | UncheckedIOException e) {
                throw new CommandFailure(CommandFailure.IO, "cannot use a temporary file: " + e.getMessage());
            }
        } else {
            show(
                    call,
                    past.at(first, first < second ? Source.EITHER : Source.HISTORY)
                            .iterator(),
                    past.at(second, second < first ? Source.EITHER : Source.HISTORY)
                            .iterator());
        }
        return 0;
    }

    private static void show(Invocation call, Iterator<KeyValue> first, Iterator<KeyValue> second) {
        boolean brief = call.values().is("brief");
        Differences.between(first, second).forEach(difference -> call.show(new DifferenceReply(difference, brief)));
    }

    private static long revision(String word) {
        try {
            return HistorySupport.revision("a revision", Long.parseLong(word));
        } catch (NumberFormatException e) {
            throw CommandFailure.badArguments(GoQuote.quote(word) + " is not a revision");
        }
    }
}
