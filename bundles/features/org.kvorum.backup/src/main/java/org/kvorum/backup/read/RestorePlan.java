// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.backup.format.BackupEntry;
import org.kvorum.backup.format.Chunk;
import org.kvorum.backup.format.ChunkName;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.SnapshotCodec;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.raft.EntryType;

/**
 * The objects that are needed to restore to a recovery target.
 *
 * @param chunks those after the snapshot, in order; the target is in the last one, or at its end
 */
record RestorePlan(Contents contents, StoredSnapshot snapshot, List<ChunkName> chunks, RecoveryTarget recoveryTarget) {
    /** Returns the plan from a snapshot to the first chunk whose end is far enough, or else as far as the log goes. */
    static RestorePlan from(
            Contents contents, StoredSnapshot snapshot, RecoveryTarget recoveryTarget, Predicate<Position> farEnough) {
        var chunks = new ArrayList<ChunkName>();
        var reached = snapshot.at();
        for (var chunk : contents.chain(reached.index())) {
            if (farEnough.test(reached)) {
                break;
            }
            chunks.add(chunk);
            reached = chunk.end();
        }
        return new RestorePlan(contents, snapshot, chunks, recoveryTarget);
    }

    Position end() {
        return chunks.isEmpty() ? snapshot.at() : chunks.getLast().end();
    }

    /**
     * Finds the position of the recovery target, which may need the last chunk. For a revision, it may be too late if
     * the writer did not know the revisions of some entries.
     *
     * @throws BackupException if the clock has shown the time twice within that chunk, or if the writes around it are
     *     not certain
     */
    Position target(Repository.Means means) throws IOException {
        if (chunks.isEmpty() || recoveryTarget instanceof RecoveryTarget.Latest) {
            return end();
        }
        var reached = chunks.size() == 1
                ? snapshot.at()
                : chunks.get(chunks.size() - 2).end();
        var candidates = new ArrayList<Position>();
        boolean passed = false;
        var chunk = Chunk.read(means.catalog(), contents.name(), chunks.getLast(), means.keys());
        long term = chunk.previous().term();
        for (var record : chunk.records()) {
            var at = record.position();
            if (at.index() <= reached.index()) {
                term = record.entry().term();
                continue;
            }
            if (recoveryTarget instanceof RecoveryTarget.Index wanted && wanted.index() == at.index()) {
                return at;
            }
            if (recoveryTarget instanceof RecoveryTarget.Revision wanted && wanted.revision() <= at.revision()) {
                return new Position(at.index(), wanted.revision(), at.time());
            }
            // Only requests have a time of their own.
            if (recoveryTarget instanceof RecoveryTarget.Time time
                    && record.entry().type() == EntryType.NORMAL
                    && !record.entry().data().isEmpty()) {
                boolean later = at.time().isAfter(time.time());
                if (later && !passed) {
                    requireCertain(means, time.time(), reached, term, record);
                    candidates.add(reached);
                }
                passed = later;
                term = record.entry().term();
            }
            reached = record.entry().data().isEmpty() ? reached : at;
        }
        if (!passed) {
            if (recoveryTarget instanceof RecoveryTarget.Time time
                    && reached.time().isAfter(time.time())) {
                // The chunk ends with a membership change, which was applied late.
                requireCertain(
                        means, time.time(), reached, term, chunk.records().getLast());
            }
            candidates.add(reached);
        }
        if (1 < candidates.size()) {
            var planner = means.planner(List.of(contents));
            throw new BackupException(
                    Planner.ambiguity(recoveryTarget, candidates.stream().map(at -> planner.advice(contents, at))));
        }
        return candidates.get(0);
    }

    /** Checks that nothing was written between a position of a term and a time, which is before the next write. */
    private void requireCertain(Repository.Means means, Instant time, Position before, long term, BackupEntry next)
            throws BackupException {
        var advice = means.planner(List.of(contents)).advice(contents, before);
        if (next.earliestMillis() <= time.toEpochMilli()) {
            throw new BackupException("the backup has no timestamps for the writes around " + time
                    + ": they were made without --backup-to, while the backup writer was stopped or cut off."
                    + " Use a revision as the recovery target; the last position before them is " + advice);
        }
        // A rollback leaves only a new term if the backup lacked the lost writes. An undo would delete live keys.
        if (means.besideMember() && next.entry().term() != term) {
            throw new BackupException("the cluster restarted or changed its leader around " + time
                    + ", so the backup cannot show that no write was rolled back. The last write before is " + advice);
        }
    }

    /** Reads a little of one object for each list of recipients, which fails if no key matches. */
    void testKeys(Repository.Means means) throws IOException {
        SnapshotCodec.probe(means.catalog(), snapshot, means.keys());
        var tested = new HashSet<>(Set.of(snapshot.name().recipients()));
        for (var chunk : chunks) {
            if (tested.add(chunk.recipients())) {
                Chunk.read(means.catalog(), contents.name(), chunk, means.keys());
            }
        }
    }

    /** Returns whether the timeline has nothing after this plan. */
    boolean isComplete() {
        return contents.end().orElseThrow().index() <= end().index();
    }

    long sizeBytes() {
        return snapshot.sizeBytes()
                + chunks.stream().mapToLong(ChunkName::sizeBytes).sum();
    }

    /** Estimates the size of the database file at the end. */
    long plainBytes() {
        return snapshot.name().plainBytes()
                + chunks.stream().mapToLong(ChunkName::plainBytes).sum();
    }
}
