// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.backup.BackupRepository.Progress;
import org.kvorum.api.backup.BackupRepository.Verification;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.backup.format.Chunk;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.CorruptObjectException;
import org.kvorum.backup.format.SnapshotCodec;

/** Verifies the newest part of a timeline by a test restore; see {@link BackupRepository#verify}. */
record BackupVerifier(Repository.Means means, Contents contents, TemporaryDatabase scratch, Progress progress) {
    /**
     * Restores the latest point in time, and the last snapshot also from the one before it.
     *
     * @throws CorruptObjectException if an object is the reason for a failed verification
     */
    Verification run() throws IOException {
        var route = new Planner(List.of(contents), false).route(new RecoveryTarget.Latest());
        var snapshot = route.snapshot();
        long index = snapshot.at().index();
        Verification verification;
        scratch.requireSpace(means.room(route));
        try (var replay = new RestoreReplay(means, route, scratch.file(), progress)) {
            replay.openSnapshot();
            replay.applyLog(Long.MAX_VALUE);
            verification = new Verification(
                    contents.name().id(),
                    snapshot.describe(),
                    snapshot.name().hash(),
                    replay.entries(),
                    replay.position());
        }
        var before = contents.newest(older -> older.at().index() < index)
                .map(older -> RestorePlan.from(contents, older, route.recoveryTarget(), end -> index <= end.index()))
                .filter(found -> index <= found.end().index());
        if (before.isEmpty()) {
            return verification;
        }
        // It replaces the file of the first restore.
        scratch.requireSpace(means.room(before.get()) - snapshot.name().plainBytes());
        try (var replay = new RestoreReplay(means, before.get(), scratch.file(), progress)) {
            replay.openSnapshot();
            replay.applyLog(index);
            var differs = replay.difference(snapshot);
            if (differs.isPresent()) {
                throw new BackupException("restoring the snapshot "
                        + before.get().snapshot().object() + " and the log after it results in " + differs.get()
                        + "; one of the two members that took the snapshots had inconsistent data");
            }
            return new Verification(
                    verification.timeline(),
                    verification.snapshot(),
                    verification.hash(),
                    verification.entries() + replay.entries(),
                    verification.end());
        }
    }

    /** Reads all objects of the timeline, and checks their digests. */
    void readAll() throws IOException {
        long total = contents.sizeBytes();
        var done = new AtomicLong();
        for (var snapshot : contents.usable()) {
            SnapshotCodec.read(
                    means.catalog(),
                    snapshot,
                    means.keys(),
                    (piece, position) -> {},
                    count -> progress.report("checksums", done.addAndGet(count), total));
        }
        for (var chunk : contents.chunks()) {
            progress.report(
                    "checksums", done.addAndGet(Chunk.fetch(means.catalog(), contents.name(), chunk).length), total);
        }
    }
}
