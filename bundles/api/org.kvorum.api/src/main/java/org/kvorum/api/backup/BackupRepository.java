// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.offline.RevisionBump;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A backup that is opened for reading. Not thread-safe; every call blocks. Only {@link #exclude} writes to the target.
 */
@ProviderType
public interface BackupRepository extends AutoCloseable {
    /**
     * Returns all timelines, oldest first; empty if the target has no backup. Reads only names, so it needs no key.
     *
     * @throws BackupException if the target does not exist, or has a newer format or an unknown object
     */
    List<Timeline> timelines() throws IOException;

    /**
     * Finds the position of a recovery target, and the objects that lead to it. Reads the last chunk, and tests that
     * the decryption keys match.
     *
     * @param timeline an id, which includes the timelines that it continues; empty for the current history and its
     *     ancestors
     * @throws BackupException if the target is outside the recovery window or is ambiguous, if no key matches, or if no
     *     timeline is given although histories overlap
     */
    Plan plan(RecoveryTarget recoveryTarget, String timeline) throws IOException;

    /**
     * Writes the state of a plan to {@link OfflineTools#RESTORING} in a data directory. Uses an older snapshot if the
     * planned one is corrupt. If it fails, it leaves nothing behind.
     *
     * @throws BackupException if an object is corrupt or missing, or no key matches
     */
    Prepared prepare(Plan plan, Path dataDirectory, Progress progress) throws IOException;

    /**
     * Verifies the newest backup of a timeline by a test restore in a temporary directory: the log from the snapshot
     * before the last one, the last snapshot, and the log after it. Compares the hash that the member has recorded with
     * the snapshot, and the revision after each entry.
     *
     * @param timeline as for {@link #plan}
     * @param scratch a directory for one database; it is created and deleted
     * @throws BackupException if the verification fails
     */
    Verification verify(String timeline, Path scratch, Progress progress) throws IOException;

    /**
     * Marks a snapshot as "do not use".
     *
     * @param snapshot its {@link Timeline.Snapshot#name}
     */
    void exclude(String snapshot) throws IOException;

    /** Closes the connections. Thread-safe and idempotent; a running call then fails soon. Never blocks. */
    @Override
    void close();

    /**
     * The objects that are needed to restore to a recovery target.
     *
     * @param recoveryTarget a revision or a log index; never a time, and never the latest point in time
     * @param timeline the id of their timeline
     * @param clusterId the cluster that has written that timeline; 0 if that is unknown
     * @param writers the IDs that the writers of its snapshots would have as initial members, by their flags
     * @param snapshot where the restore begins
     * @param chunks how many log chunks follow
     * @param end the position that will be restored
     * @param lastRevision the highest revision in all timelines of the target; clients may have seen it
     * @param sizeBytes how much is read from the target
     */
    record Plan(
            RecoveryTarget recoveryTarget,
            String timeline,
            long clusterId,
            Set<Long> writers,
            Timeline.Snapshot snapshot,
            int chunks,
            Position end,
            long lastRevision,
            long sizeBytes) {
        public Plan {
            writers = Set.copyOf(writers);
        }

        /**
         * Returns an increase that leads to the {@linkplain RevisionBump#byClock clock}, and at least
         * {@link RevisionBump#MARGIN} above {@link #lastRevision}. All members need the same one.
         */
        public long defaultBump(Instant now) {
            long revision = Math.max(end.revision(), snapshot.at().revision());
            return Math.max(
                    RevisionBump.byClock(revision, now), Math.max(0, lastRevision - revision) + RevisionBump.MARGIN);
        }
    }

    /** A restored database that is not a member yet. Closing it deletes the database, unless it was installed. */
    @ProviderType
    interface Prepared extends Closeable {
        /** Returns the position that was restored, before the revision is raised. */
        Position position();

        /**
         * Makes the data directory of a member of a new history; see {@link OfflineTools#restoreAsNewHistory}. The
         * cluster ID depends on the position and on {@code bumpRevision}, so members with different states reject each
         * other.
         *
         * @return the alarms that were dropped
         */
        List<String> install(MemberSettings member, long bumpRevision) throws IOException;
    }

    /**
     * The result of a successful verification.
     *
     * @param snapshot the snapshot whose hash was compared
     * @param hash its HashKV; empty if a compaction has kept the member from recording one
     * @param entries how many log entries were applied
     * @param end the last position that was restored
     */
    record Verification(String timeline, Timeline.Snapshot snapshot, OptionalInt hash, long entries, Position end) {}

    /** Receives the progress of a long operation, on the thread that runs it. */
    @ConsumerType
    @FunctionalInterface
    interface Progress {
        /** Ignores all reports. */
        Progress NONE = (step, doneBytes, totalBytes) -> {};

        /** Reports how much of all objects is read, and the step in a few words. Called often. */
        void report(String step, long doneBytes, long totalBytes);

        /** Reports a corrupt object. The restore restarts with other objects, for the same recovery target. */
        default void skipped(String finding) {}
    }
}
