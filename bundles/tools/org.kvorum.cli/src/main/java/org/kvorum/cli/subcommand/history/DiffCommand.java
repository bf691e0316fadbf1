// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.text.GoQuote;

/** {@code diff}. */
public final class DiffCommand {
    private DiffCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("diff", "REV1 [REV2]", "Show how the keys differ between two revisions")
                        .details("""
                                Prints each key that was created, changed or deleted, with a diff of text or JSON
                                values. Without REV2, compares with the current revision. A compacted revision is read
                                from the member's backup, if it has one.
                                """)
                        .examples("""
                                kvorumctl diff 2 5 --prefix conf/
                                kvorumctl diff 3 --brief   # the names of all keys that differ since revision 3
                                """),
                DiffCommand::run,
                Flag.text("prefix", "", "only keys with this prefix").taking("KEY"),
                Flag.flag("brief", "do not print values"));
    }

    private static int run(Invocation call) {
        call.requireAtLeast(List.of("REV1"));
        call.requireAtMost(2);
        var revisions = call.arguments().stream().map(DiffCommand::revision).toList();
        var past = HistorySupport.history(call, HistorySupport.prefix(call));
        long first = revisions.get(0);
        long second = revisions.size() == 2 ? revisions.get(1) : past.currentRevision();
        boolean brief = call.values().is("brief");
        try {
            past.diff(first, second, difference -> call.show(new DifferenceReply(difference, brief)));
        } catch (IOException | UncheckedIOException e) {
            throw new CommandFailure(CommandFailure.IO, "cannot use a temporary file: " + e.getMessage());
        }
        return 0;
    }

    private static long revision(String word) {
        try {
            return HistorySupport.revision("a revision", Long.parseLong(word));
        } catch (NumberFormatException e) {
            throw CommandFailure.badArguments(GoQuote.quote(word) + " is not a revision");
        }
    }
}
