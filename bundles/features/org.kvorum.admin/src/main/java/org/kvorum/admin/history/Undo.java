// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.history.KeysAt.Source;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.proto.mvccpb.Event;

/**
 * Brings a range of keys back to an earlier revision, by new writes. The caller makes a plan, shows it, keeps the
 * differences of the steps that write, and passes them to a {@linkplain #writer writer}. Methods block, and throw as
 * those of {@link HistoryReader} do. Not thread-safe.
 */
public final class Undo {
    /** A time may come from a machine whose clock is this far ahead. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofSeconds(5);

    private final HistoryReader history;
    private final LeaseLookup leases;
    private final UndoPolicy policy;

    /** The keys that were deleted between {@code unchangedSince} and the plan. A range read does not show when. */
    private final Set<ByteString> deleted = new HashSet<>();

    /** Whether a compaction has removed some of these deletions. */
    private boolean deletionsUnknown;

    /**
     * The steps from the current keys back to those of an earlier revision.
     *
     * @param revision the earlier revision
     * @param currentRevision the revision with which it is compared
     * @param steps sorted by key; the stream reads both revisions, page by page
     * @param fromBackup returns whether the backup was needed for the steps that have been read
     */
    public record Plan(long revision, long currentRevision, Stream<UndoStep> steps, BooleanSupplier fromBackup) {}

    /**
     * Creates an undo of the keys of a history.
     *
     * @param onlyDeleted whether to leave all keys that exist now as they are
     * @param withoutLease whether to write a key whose lease has ended, without a lease
     * @param unchangedSince a key that was written or deleted after this revision is a conflict
     */
    public Undo(HistoryReader history, boolean onlyDeleted, boolean withoutLease, long unchangedSince) {
        this.history = history;
        this.leases = new LeaseLookup(history.calls());
        this.policy = new UndoPolicy(
                onlyDeleted,
                withoutLease,
                unchangedSince,
                key -> deletionsUnknown || deleted.contains(key),
                leases::lives);
    }

    /**
     * Rejects a time in the future.
     *
     * @throws AdminException if it is more than a few seconds after {@code now}
     */
    public static void requirePast(Instant time, Instant now) {
        if (time.isAfter(now.plus(CLOCK_SKEW_MAX))) {
            throw new AdminException(time + " is in the future; it is " + now + " now. Check the time zone");
        }
    }

    /** Plans the undo to a revision of 1 or more. Writes nothing. */
    public Plan plan(long revision) {
        return plan(history.at(revision, Source.EITHER));
    }

    /**
     * Plans the undo to a point in time. Writes nothing. Fails if it is not certain which keys existed at that time.
     *
     * @param times from {@link HistoryReader#times}
     * @param notes receives sentences for the operator
     */
    public Plan plan(Instant time, RevisionTimes times, Consumer<String> notes) {
        return plan(new TimeSearch(history, times, notes).keysAt(time));
    }

    private Plan plan(KeysAt old) {
        // The first page may take minutes, in which a current revision would get old.
        var oldPairs = old.iterator();
        var current = history.at(history.currentRevision(), Source.HISTORY);
        readDeletions(current.revision());
        var steps = Differences.between(oldPairs, current.iterator())
                .map(policy::stepFor)
                .flatMap(Optional::stream);
        return new Plan(old.revision(), current.revision(), steps, old::isInBackup);
    }

    private void readDeletions(long upTo) {
        long since = policy.unchangedSince();
        if (since < upTo) {
            // A compaction at a revision may remove the deletions of that revision, so the watch begins one earlier.
            long compacted = KeyChanges.read(history, since, upTo, event -> {
                if (event.getType() == Event.EventType.DELETE
                        && since < event.getKv().getModRevision()) {
                    deleted.add(event.getKv().getKey());
                }
            });
            deletionsUnknown = compacted != 0;
        }
    }

    /**
     * Returns a writer for the differences of a plan.
     *
     * @param requestBytesMax the client's limit for a request
     * @param outcomes receives each step once
     */
    public UndoWriter writer(int requestBytesMax, BiConsumer<UndoStep, UndoStep.Outcome> outcomes) {
        return new UndoWriter(history.calls(), policy, leases, requestBytesMax, outcomes);
    }
}
