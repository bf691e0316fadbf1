// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.backup.format.Chunk;
import org.kvorum.backup.format.ChunkName;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.SnapshotCodec;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.command.Envelope;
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
        return chunks.isEmpty() ? snapshot.at() : chunks.get(chunks.size() - 1).end();
    }

    /**
     * Finds the position of the recovery target, which may need the last chunk. For a revision, it may be too late if
     * the writer did not know the revisions of some entries.
     *
     * @throws BackupException if the clock has shown the time twice within that chunk, or if the next write has no time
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
        for (var record : Chunk.read(means.catalog(), contents.name(), chunks.get(chunks.size() - 1), means.keys())
                .records()) {
            var at = record.position();
            if (at.index() <= reached.index()) {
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
                    // The writer has found such an entry in its WAL at startup, and has given it the time of that
                    // start.
                    if (record.revision() == 0
                            && Envelope.proposedMillis(record.entry().data()) == 0) {
                        throw new BackupException("the backup has no timestamps for the writes around " + time.time()
                                + ", which were made without --backup-to. Use a revision as the recovery target; the last"
                                + " position with a timestamp is "
                                + means.planner(List.of(contents)).advice(contents, reached));
                    }
                    candidates.add(reached);
                }
                passed = later;
            }
            reached = record.entry().data().isEmpty() ? reached : at;
        }
        if (!passed) {
            candidates.add(reached);
        }
        if (1 < candidates.size()) {
            var planner = means.planner(List.of(contents));
            throw new BackupException(
                    Planner.ambiguity(recoveryTarget, candidates.stream().map(at -> planner.advice(contents, at))));
        }
        return candidates.get(0);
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
