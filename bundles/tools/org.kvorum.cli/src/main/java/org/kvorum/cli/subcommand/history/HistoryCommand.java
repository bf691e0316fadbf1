// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import com.google.protobuf.ByteString;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.cli.reply.OutputFormat;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.SimplePrinter;
import org.kvorum.cli.text.Utf8;
import org.kvorum.proto.mvccpb.Event;

/** {@code history}. */
public final class HistoryCommand {
    private final Invocation call;
    private final HistoryReader past;
    private final long lastRevision;
    private final RevisionTimes times;

    /** The last change that was printed. */
    private @Nullable Event printed;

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

    private HistoryCommand(Invocation call, HistoryReader past) {
        this.call = call;
        this.past = past;
        this.lastRevision = past.currentRevision();
        this.times = past.times();
    }

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("history", "KEY", "Show how a key has changed")
                        .details("""
                                Prints each change since the last compaction, oldest first: its revision, its time, the
                                size of the value, and the difference of text or JSON. etcd tells no times.
                                """)
                        .examples("""
                                kvorumctl history greeting
                                kvorumctl history greeting --brief -w json   # one line for each change
                                """),
                HistorySupport.of(HistoryCommand::run),
                Flag.number("rev", 1, "begin with the value at this revision").taking("REVISION"),
                Flag.flag("brief", "print no values"));
    }

    private static int run(Invocation call) {
        var key = Utf8.bytes(call.only("KEY"));
        long first = HistorySupport.revision("--rev", call.values().number("rev"));
        new HistoryCommand(call, new HistoryReader(call, new KeySpan(key, ByteString.EMPTY))).printFrom(first);
        return 0;
    }

    private void printFrom(long first) {
        for (long compacted = read(first); compacted != 0; compacted = read(compacted)) {
            call.show(new Compacted(compacted));
        }
        if (printed == null && call.format() == OutputFormat.SIMPLE) {
            call.output().line("The key has no history.").flush();
        }
    }

    /** Prints the value at a revision and the later changes. Returns 0, or the revision of a compaction in the way. */
    private long read(long first) {
        var base = past.inHistory(first, past.span().key(), 1);
        if (base.isEmpty()) {
            return past.compactRevision();
        }
        base.get()
                .getKvsList()
                .forEach(pair -> print(Event.newBuilder().setKv(pair).build()));
        // The watch begins at the same revision, which may be a deletion.
        return KeyChanges.read(past, first, lastRevision, this::print);
    }

    private void print(Event event) {
        long revision = event.getKv().getModRevision();
        if (printed == null || printed.getKv().getModRevision() < revision) {
            var before = printed == null || event.getKv().getVersion() == 1 ? null : printed.getKv();
            call.show(new VersionReply(
                    event, before, times.of(revision), call.values().is("brief")));
            printed = event;
        }
    }
}
