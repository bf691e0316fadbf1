// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.offline.OfflineTools;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A backup that is opened for reading. One thread at a time; every call blocks. Only {@link #exclude} writes to the
 * target.
 */
@ProviderType
public interface BackupRepository extends AutoCloseable {
    /**
     * How far a restored cluster begins above {@link Plan#lastRevision} by default, because clients may have seen later
     * revisions than the backup has. etcd recommends this number.
     */
    long REVISION_MARGIN = 1_000_000_000;

    /** Returns all timelines, oldest first; empty if the target has no backup. Reads only names, so it needs no key. */
    List<Timeline> timelines() throws IOException;

    /**
     * Finds what a restore needs. Reads only names.
     *
     * @param timeline an id; empty for the newest timeline that has the moment
     * @throws BackupException if the moment cannot be reached
     */
    Plan plan(Moment moment, String timeline) throws IOException;

    /**
     * Makes the data directory of a member of a new cluster, with the state of a moment. Uses an older image if the
     * planned one is damaged. If it fails, it leaves nothing behind.
     *
     * @param member as for {@link OfflineTools#restore}
     * @param bumpRevision as for {@link OfflineTools#restore}
     * @return the position that was restored, before the revision was raised
     * @throws BackupException if an object is damaged or missing, or no key fits
     */
    Position restore(Plan plan, MemberSettings member, long bumpRevision, Progress progress) throws IOException;

    /**
     * Proves the newest backup of a timeline by a restore in a scratch folder: the log from the image before the last
     * one, the last image, and the log after it. Compares the hash that the member has recorded with the image, and the
     * revision after each entry.
     *
     * @param timeline an id; empty for the newest one
     * @param scratch a folder for one database; it is made and deleted
     * @throws BackupException if the proof fails
     */
    Proof verify(String timeline, Path scratch, Progress progress) throws IOException;

    /**
     * Gives an image the mark "do not use".
     *
     * @param image its {@link Timeline.Image#name}
     */
    void exclude(String image) throws IOException;

    /** Ends the connections. Any thread may call it, also again; a running call then fails soon. Never blocks. */
    @Override
    void close();

    /**
     * The objects for the restore of a moment.
     *
     * @param timeline the id of their timeline
     * @param image where the restore begins
     * @param chunks how many pieces of the log follow
     * @param end the end of the last piece; the moment may be a little earlier
     * @param lastRevision the highest revision in all timelines of this cluster; clients may have seen it
     * @param sizeBytes how much is read from the target
     * @param notes sentences that the person who restores should read
     */
    record Plan(
            Moment moment,
            String timeline,
            Timeline.Image image,
            int chunks,
            Position end,
            long lastRevision,
            long sizeBytes,
            List<String> notes) {
        public Plan {
            notes = List.copyOf(notes);
        }
    }

    /**
     * A backup that was restored and found whole.
     *
     * @param image the image whose hash was compared
     * @param hash its HashKV; empty if a compaction has kept the member from recording one
     * @param entries how many log entries were applied
     * @param end the last moment that was reached
     */
    record Proof(String timeline, Timeline.Image image, OptionalInt hash, long entries, Position end) {}

    /** Follows long work, on the thread that does it. */
    @ConsumerType
    @FunctionalInterface
    interface Progress {
        /** Ignores all reports. */
        Progress NONE = (step, doneBytes, totalBytes) -> {};

        /** Reports how much of all objects is read, and the step in a few words. Called often. */
        void report(String step, long doneBytes, long totalBytes);

        /** Reports a damaged object. The restore begins again with other objects, for the same moment. */
        default void skipped(String finding) {}
    }
}
