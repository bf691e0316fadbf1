// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.history;

import com.google.protobuf.ByteString;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Span;
import org.kvorum.cli.reply.Format;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.Simple;
import org.kvorum.cli.text.Utf8;
import org.kvorum.proto.mvccpb.Event;

/** {@code history}. */
public final class HistoryVerb {
    private final Call call;
    private final Past past;
    private final long lastRevision;
    private final RevisionTimes times;

    /** The last change that was printed. */
    private @Nullable Event printed;

    /** The note that the history before a revision is gone. */
    private record Compacted(long revision) implements Reply {
        @Override
        public void simple(Simple simple) {
            simple.line("The history before revision " + revision + " is compacted.");
        }

        @Override
        public Object json(boolean hex) {
            return Map.of("compactRevision", revision);
        }
    }

    private HistoryVerb(Call call, Past past) {
        this.call = call;
        this.past = past;
        this.lastRevision = past.currentRevision();
        this.times = past.times();
    }

    /** Returns the command. */
    public static Command command() {
        return Command.of(
                Manual.of("history", "KEY", "Show how a key has changed")
                        .details("""
                                Prints each change since the last compaction, oldest first: its revision, its time, the
                                size of the value, and the difference of text or JSON. etcd tells no times.
                                """)
                        .examples("""
                                kvorumctl history greeting
                                kvorumctl history greeting --brief -w json   # one line for each change
                                """),
                Verbs.of(HistoryVerb::run),
                Flag.number("rev", 1, "begin with the value at this revision").taking("REVISION"),
                Flag.flag("brief", "print no values"));
    }

    private static int run(Call call) {
        var key = Utf8.bytes(call.only("KEY"));
        long first = Verbs.revision("--rev", call.values().number("rev"));
        new HistoryVerb(call, new Past(call, new Span(key, ByteString.EMPTY))).printFrom(first);
        return 0;
    }

    private void printFrom(long first) {
        for (long compacted = read(first); compacted != 0; compacted = read(compacted)) {
            call.show(new Compacted(compacted));
        }
        if (printed == null && call.format() == Format.SIMPLE) {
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
        return Changes.read(past, first, lastRevision, this::print);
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
