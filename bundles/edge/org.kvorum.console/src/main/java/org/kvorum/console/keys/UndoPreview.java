// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.admin.history.Difference;
import org.kvorum.admin.history.HistoryReader;
import org.kvorum.admin.history.Undo;
import org.kvorum.admin.history.UndoStep;
import org.kvorum.admin.history.UndoStep.Action;
import org.kvorum.admin.history.UndoStep.Outcome;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.client.KvorumException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.console.request.Base64Text;
import org.kvorum.proto.mvccpb.KeyValue;
import org.kvorum.text.Json;

/**
 * The plan of an undo. It is in memory, so no compaction removes it. Methods block; they throw an
 * {@link AdminException} if the recovery target is not available, and a {@link KvorumException} for an error of the
 * member. Not thread-safe.
 */
final class UndoPreview {
    /** A report lists at most this many keys. */
    private static final int LISTED_MAX = 200;

    private static final int REQUEST_BYTES_MAX = 2 << 20;

    /** The memory of a difference besides its keys and values. */
    private static final int DIFFERENCE_BYTES = 384;

    /** The memory of a change besides its key. */
    private static final int CHANGE_BYTES = 80;

    private final KeyRange keys;
    private final List<Difference> writes = new ArrayList<>();
    private final Tally planned = new Tally();

    /** All planned changes, with the deletions first. */
    private final List<Change> changes = new ArrayList<>();

    private final Tally skipped = new Tally();
    private final List<String> notes = new ArrayList<>();
    private final long revision;
    private final boolean fromBackup;
    private long heapBytes;

    /**
     * A key in a report.
     *
     * @param reason why it is skipped; otherwise empty
     */
    record Change(Bytes key, Action action, String reason) {
        Json json() {
            return new Json()
                    .put("key", Base64Text.encode(key))
                    .put("action", action.words())
                    .putNonEmpty("reason", reason);
        }
    }

    /** Counts changes, and keeps the first ones. */
    private static final class Tally {
        final Map<Action, Long> counts = new EnumMap<>(Action.class);
        final List<Change> first = new ArrayList<>();

        void add(Change change) {
            counts.merge(change.action(), 1L, Long::sum);
            if (first.size() < LISTED_MAX) {
                first.add(change);
            }
        }

        void addAll(Tally other) {
            other.counts.forEach((action, count) -> counts.merge(action, count, Long::sum));
            other.first.stream().limit(LISTED_MAX - first.size()).forEach(first::add);
        }
    }

    /**
     * Compares the keys of a prefix with those of an earlier time or revision. Writes nothing.
     *
     * @param heapBytesMax a plan that needs more memory is rejected
     */
    UndoPreview(BlockingRpc calls, Bytes prefix, RecoveryTarget target, long heapBytesMax) {
        keys = KeyRange.prefix(prefix);
        var history = history(calls, keys);
        var plan = target instanceof RecoveryTarget.Time at
                ? undo(history).plan(at.time(), history.times(), notes::add)
                : undo(history).plan(((RecoveryTarget.Revision) target).revision());
        revision = plan.revision();
        plan.steps().forEach(step -> {
            add(step);
            if (heapBytesMax < heapBytes) {
                throw new AdminException(
                        "this undo is too large for the member's memory. Choose a longer prefix, or run 'kvorumctl"
                                + " undo --prefix PREFIX --to-revision " + revision + "'");
            }
        });
        changes.sort(Comparator.comparing(change -> change.action() != Action.DELETE));
        fromBackup = plan.fromBackup().getAsBoolean();
    }

    /** The page shows its own progress, and the report names the source. */
    private static HistoryReader history(BlockingRpc calls, KeyRange keys) {
        return new HistoryReader(calls, keys, progress -> {});
    }

    private static Undo undo(HistoryReader history) {
        return new Undo(history, false, false, Long.MAX_VALUE);
    }

    private void add(UndoStep step) {
        var change = change(step, step.writes() ? "" : "its lease no longer exists");
        planned.add(change);
        changes.add(change);
        if (step.writes()) {
            writes.add(step.difference());
            heapBytes += DIFFERENCE_BYTES
                    + bytesOf(step.difference().first())
                    + bytesOf(step.difference().second());
        } else {
            skipped.add(change);
        }
        heapBytes += CHANGE_BYTES + change.key().length();
    }

    private static long bytesOf(@Nullable KeyValue pair) {
        return pair == null ? 0 : pair.getSerializedSize();
    }

    private static Change change(UndoStep step, String reasonToSkip) {
        return new Change(
                Bytes.wrap(step.key().toByteArray()),
                reasonToSkip.isEmpty() ? step.action() : Action.SKIP,
                reasonToSkip);
    }

    /** Returns the counts, and the changes after the first ones. */
    Json planned(long skip) {
        return report(new Json(), planned, changes.stream().skip(skip).limit(LISTED_MAX), notes);
    }

    /** Estimates the memory of the plan. */
    long heapBytes() {
        return heapBytes;
    }

    /** Carries out the plan. Skips each key that was changed after the plan was made. */
    Json write(BlockingRpc calls) {
        var left = new Tally();
        var done = new Tally();
        var writer = undo(history(calls, keys)).writer(REQUEST_BYTES_MAX, (step, outcome) -> {
            var tally = outcome == Outcome.DONE ? done : left;
            tally.add(change(step, outcome.reason()));
        });
        var response = new Json();
        try {
            writes.forEach(writer::add);
            writer.flush();
        } catch (KvorumException error) {
            response.put(
                    "refused",
                    "The undo was interrupted; a new preview shows what is left. " + UndoAction.sentences(error));
        }
        left.addAll(skipped);
        left.addAll(done);
        var back = writer.revisionBefore().stream()
                .mapToObj(before -> "To revert this, undo to revision " + before
                        + "; that also reverts later changes by other clients.");
        return report(response, left, left.first.stream(), back.toList());
    }

    /** Adds the counts and the first keys. After the writes, the keys that were not written come first. */
    private Json report(Json response, Tally tally, Stream<Change> listed, List<String> sentences) {
        return response.put("revision", revision)
                .put("source", fromBackup ? "backup" : "history")
                .put("restored", tally.counts.getOrDefault(Action.RESTORE, 0L))
                .put("reverted", tally.counts.getOrDefault(Action.REVERT, 0L))
                .put("deleted", tally.counts.getOrDefault(Action.DELETE, 0L))
                .put("skipped", tally.counts.getOrDefault(Action.SKIP, 0L))
                .put("changes", listed.map(Change::json).toList())
                .put("notes", sentences);
    }
}
