// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import org.kvorum.api.env.Disk;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.StartException;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log of a member that restarts, and the checks that it continues the state of the store. Changes no file. */
final class RecoveredLog {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveredLog.class);

    /**
     * The term of the entries that add the initial members. No leader has it, so a snapshot of this term is one that
     * {@code etcdutl snapshot restore} has made.
     */
    private static final long BOOTSTRAP_TERM = 1;

    private static final String REMEDY =
            "remove this member from the cluster and add it again with an empty data directory, or restore the cluster from a snapshot";

    private static final String PUT_BACK = "restore the database that this member last used, or " + REMEDY;

    private final WalFactory wals;
    private final Disk disk;
    private final WalOptions options;
    private final TrackingEnvironment resources;
    private WalSnapshot start;
    private WalRecovery content;

    /** Opens the log at its newest snapshot. */
    RecoveredLog(WalFactory wals, Disk disk, WalOptions options, TrackingEnvironment resources) throws IOException {
        this.wals = wals;
        this.disk = disk;
        this.options = options;
        this.resources = resources;
        this.start = wals.newestSnapshot(disk, options, Long.MAX_VALUE).orElse(WalSnapshot.START);
        this.content = wals.open(disk, options, start);
        resources.track(content.wal());
        if (last() < content.hardState().commit()) {
            throw new StartException(
                    Corruption.Part.LOG,
                    name() + " has commit index " + content.hardState().commit() + " but ends at index " + last(),
                    "restore the missing segments, or " + REMEDY);
        }
    }

    /** Returns the snapshot before the first entry. */
    WalSnapshot start() {
        return start;
    }

    WalRecovery content() {
        return content;
    }

    /**
     * Makes sure that the log has all entries after the state of the store.
     *
     * @param store the name and location of the store, for messages
     * @throws StartException if that cannot be verified
     */
    void continueFrom(long applied, String store) throws IOException {
        if (last() < applied) {
            throw new StartException(
                    Corruption.Part.LOG,
                    "adjusted commit index is ahead of the last WAL entry: " + store + " has applied log index "
                            + applied + " but " + name() + " ends at " + last(),
                    "restore the missing segments, or " + REMEDY);
        }
        if (start.index() <= applied) {
            return;
        }
        var newest = start;
        var refusal = "failed to find database snapshot file (snap: snapshot file doesn't exist): " + store
                + (applied == 0 ? " is missing or empty" : " has only applied log index " + applied) + ", and " + name()
                + " does not contain all entries up to its snapshot at index " + newest.index();
        content.wal().close();
        try {
            start = wals.newestSnapshot(disk, options, applied).orElse(WalSnapshot.START);
            content = wals.open(disk, options, start);
        } catch (CorruptWalException e) {
            var refused = new StartException(Corruption.Part.STORE, refusal, PUT_BACK);
            refused.initCause(e);
            throw refused;
        }
        resources.track(content.wal());
        if (!content.snapshots().stream()
                .filter(record -> applied < record.index() && record.index() <= newest.index())
                .allMatch(this::isMadeFromEntries)) {
            throw new StartException(Corruption.Part.STORE, refusal, PUT_BACK);
        }
        LOG.atWarn()
                .addKeyValue("applied-index", applied)
                .addKeyValue("snapshot-index", newest.index())
                .log("the database is older than the last snapshot; rebuilding it from the WAL, which contains"
                        + " all later entries");
    }

    /**
     * Returns whether the state of a snapshot is the result of the entries before it. That of a restored snapshot comes
     * from a backup. That of a leader's snapshot replaces entries that are missing here or have another term.
     */
    private boolean isMadeFromEntries(WalSnapshot record) {
        return BOOTSTRAP_TERM < record.term() && record.index() <= last() && termAt(record.index()) == record.term();
    }

    /**
     * Rejects a store whose last entry is not the one of this log: it belongs to another cluster, or to this one before
     * a restore.
     */
    void requireEntry(long index, long term) {
        if (term != 0 && term != termAt(index)) {
            throw new StartException(
                    Corruption.Part.LOG,
                    "the database has applied log index " + index + " of term " + term + ", but that entry has term "
                            + termAt(index) + " in " + name() + ", so they are inconsistent",
                    PUT_BACK);
        }
    }

    /**
     * Returns the data in the file of {@link #start()}. Takes the members from it too, because the records of etcd 3.4
     * lack them.
     */
    Bytes readSnapshotFile() throws IOException {
        if (start.index() == 0) {
            return Bytes.EMPTY;
        }
        var snapshot = wals.readSnapshot(disk, options, start)
                .orElseThrow(() -> new StartException(
                        Corruption.Part.STORE,
                        "the snapshot file of log index " + start.index() + " is missing from "
                                + options.snapDirectory()
                                + ", and up to etcd 3.5 only that file contains the authoritative membership",
                        "restore it, or " + REMEDY));
        start = new WalSnapshot(start.index(), start.term(), snapshot.confState());
        return snapshot.data();
    }

    private long termAt(long index) {
        return index == start.index()
                ? start.term()
                : content.entries().get((int) (index - start.index() - 1)).term();
    }

    private long last() {
        return start.index() + content.entries().size();
    }

    private String name() {
        return "the write-ahead log in " + options.walDirectory();
    }
}
