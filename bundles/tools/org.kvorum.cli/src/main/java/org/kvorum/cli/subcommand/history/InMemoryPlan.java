// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.client.KvorumException;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Undo;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.cli.subcommand.history.KeysAt.Source;
import org.kvorum.cli.subcommand.history.UndoWriter.Outcome;
import org.kvorum.proto.mvccpb.KeyValue;

/** The plan of an undo in memory. See {@link Undo}. */
public final class InMemoryPlan implements Undo {
    /** The memory of a difference besides its keys and values. */
    private static final int DIFFERENCE_BYTES = 384;

    private final List<Difference> writes = new ArrayList<>();
    private final Tally planned = new Tally();
    private final Tally skipped = new Tally();
    private final List<String> notes = new ArrayList<>();
    private long revision;
    private boolean fromBackup;
    private long heapBytes;

    /** Counts changes, and keeps the first ones. */
    private static final class Tally {
        final Map<Action, Long> counts = new EnumMap<>(Action.class);
        final List<Change> first = new ArrayList<>();

        /** Returns whether it keeps the change. */
        boolean add(Change change) {
            counts.merge(change.action(), 1L, Long::sum);
            return first.size() < LISTED_MAX && first.add(change);
        }

        void addAll(Tally other) {
            other.counts.forEach((action, count) -> counts.merge(action, count, Long::sum));
            other.first.stream().limit(LISTED_MAX - first.size()).forEach(first::add);
        }
    }

    private InMemoryPlan() {}

    /** See {@link Undo#plan}. */
    public static Undo of(Means means, Bytes prefix, RecoveryTarget moment, long heapBytesMax) {
        try (var call = ChannelCall.open(means)) {
            var plan = new InMemoryPlan();
            plan.list(
                    new HistoryReader(call, KeySpan.below(ByteString.copyFrom(prefix.asByteBuffer()))),
                    moment,
                    heapBytesMax);
            return plan;
        }
    }

    private static UndoPolicy policy(LeaseLookup leases) {
        return new UndoPolicy(false, false, Long.MAX_VALUE, leases::lives);
    }

    private KeysAt keysAt(HistoryReader past, RecoveryTarget moment) {
        if (moment instanceof RecoveryTarget.Time at) {
            UndoSteps.requirePast(at.time(), past.call().execution().host().now(), "");
            return new TimeSearch(past, past.times(), notes::add).keysAt(at.time());
        }
        return past.at(
                HistorySupport.revision("the revision", ((RecoveryTarget.Revision) moment).revision()), Source.EITHER);
    }

    private void list(HistoryReader past, RecoveryTarget moment, long heapBytesMax) {
        var old = keysAt(past, moment);
        revision = old.revision();
        var policy = policy(new LeaseLookup(past.call().client()));
        UndoSteps.backTo(old, past, policy).steps().forEach(step -> {
            add(step);
            if (heapBytesMax < heapBytes) {
                throw new CommandFailure(
                        CommandFailure.ERROR,
                        "this undo is too large for the memory of the member. Choose a longer prefix, or run"
                                + " 'kvorumctl undo --prefix PREFIX --to-revision " + revision + "'");
            }
        });
        fromBackup = old.isInBackup();
    }

    private void add(UndoStep step) {
        var change = change(step, step.writes() ? "" : "its lease is gone");
        boolean kept = planned.add(change);
        if (step.writes()) {
            writes.add(step.difference());
            heapBytes += DIFFERENCE_BYTES
                    + bytesOf(step.difference().first())
                    + bytesOf(step.difference().second());
        } else {
            kept |= skipped.add(change);
        }
        heapBytes += kept ? change.key().length() : 0;
    }

    private static long bytesOf(@Nullable KeyValue pair) {
        return pair == null ? 0 : pair.getSerializedSize();
    }

    private static Change change(UndoStep step, String reasonToSkip) {
        var action =
                switch (step.action()) {
                    case PUT_BACK -> Action.RESTORE;
                    case CHANGE -> Action.REVERT;
                    case DELETE -> Action.DELETE;
                    case SKIP, CONFLICT -> Action.SKIP;
                };
        return new Change(
                Bytes.wrap(step.key().toByteArray()), reasonToSkip.isEmpty() ? action : Action.SKIP, reasonToSkip);
    }

    @Override
    public Report planned() {
        return report(planned, notes, Optional.empty());
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public Report write(Means means) {
        var left = new Tally();
        var done = new Tally();
        try (var call = ChannelCall.open(means)) {
            var leases = new LeaseLookup(call.client());
            var writer = new UndoWriter(call.client(), policy(leases), leases, (step, outcome) -> {
                var tally = outcome == Outcome.DONE ? done : left;
                tally.add(change(step, outcome.reason()));
            });
            var stopped = writeAll(writer);
            left.addAll(skipped);
            left.addAll(done);
            var back = writer.revisionBefore().stream()
                    .mapToObj(before ->
                            "To take this back, undo to revision " + before + "; later changes of others go back too.");
            return report(left, back.toList(), stopped);
        }
    }

    private Optional<KvorumException> writeAll(UndoWriter writer) {
        try {
            writes.forEach(writer::add);
            writer.flush();
            return Optional.empty();
        } catch (KvorumException refusal) {
            return Optional.of(refusal);
        }
    }

    private Report report(Tally tally, List<String> sentences, Optional<KvorumException> stopped) {
        return new Report(
                revision,
                fromBackup,
                Map.copyOf(tally.counts),
                List.copyOf(tally.first),
                List.copyOf(sentences),
                stopped);
    }
}
