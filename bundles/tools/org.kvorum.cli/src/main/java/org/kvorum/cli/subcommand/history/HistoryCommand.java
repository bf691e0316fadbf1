// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.admin.history.HistoryReader;
import org.kvorum.bytes.KeyRange;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.reply.OutputFormat;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.SimplePrinter;
import org.kvorum.proto.mvccpb.Event;
import org.kvorum.proto.mvccpb.KeyValue;

/** {@code history}. */
public final class HistoryCommand {
    /** The note that the history before a revision is gone. */
    private record Compacted(long revision) implements Reply {
        @Override
        public void simple(SimplePrinter simple) {
            simple.line("The history before revision " + revision + " is compacted.");
        }

        @Override
        public Object json(boolean hex) {
            return Map.of("compactRevision", revision);
        }
    }

    private HistoryCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("history", "KEY", "Show how a key has changed")
                        .details("""
                                Prints each change since the last compaction, oldest first: its revision, its time, the
                                size of the value, and a diff of text or JSON values. etcd provides no timestamps.
                                """)
                        .examples("""
                                kvorumctl history greeting
                                kvorumctl history greeting --brief -w json   # one line for each change
                                """),
                HistoryCommand::run,
                Flag.number("rev", 1, "start with the value at this revision").taking("REVISION"),
                Flag.flag("brief", "do not print values"));
    }

    private static int run(Invocation call) {
        var key = HistorySupport.bytes(call.only("KEY"));
        long first = HistorySupport.revision("--rev", call.values().number("rev"));
        var history = HistorySupport.history(call, KeyRange.single(key));
        long last = history.currentRevision();
        var times = history.times();
        boolean found = history.changes(first, last, new HistoryReader.Listener() {
            @Override
            public void changed(Event event, @Nullable KeyValue before) {
                var time = times.of(event.getKv().getModRevision());
                call.show(new VersionReply(event, before, time, call.values().is("brief")));
            }

            @Override
            public void compacted(long revision) {
                call.show(new Compacted(revision));
            }
        });
        if (!found && call.format() == OutputFormat.SIMPLE) {
            call.output().print("The key has no history.");
        }
        return 0;
    }
}
