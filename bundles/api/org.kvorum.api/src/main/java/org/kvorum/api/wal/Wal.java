// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.wal;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.ScrubPass;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Snapshot;
import org.osgi.annotation.versioning.ProviderType;

/**
 * An open write-ahead log (WAL). Not thread-safe. After an {@link IOException}, close the log: it is unknown which data
 * reached the disk until the log is opened again.
 */
@ProviderType
public interface Wal extends Closeable {
    /**
     * Appends entries, then the hard state if it is given and differs from the last one. Entries may overwrite the end
     * of the log. The data is durable only after {@link #sync()}. May start a new segment.
     *
     * <p>A write after unsynced entries and a hard state syncs these first, so that a reader can distinguish corruption
     * from an incomplete write. To save that sync, pass a hard state only with the last entries of a batch.
     */
    void append(List<Entry> entries, @Nullable HardState hardState) throws IOException;

    /** Makes everything appended so far durable with one fdatasync. */
    void sync() throws IOException;

    /** Writes the {@code .snap} file, then the snapshot record in the log, and makes each durable in that order. */
    void saveSnapshot(Snapshot snapshot) throws IOException;

    /**
     * Reads consecutive entries from the index on: at most a 128th of a segment and one more entry. Returns none if the
     * entry is purged, is being replaced, or is not after the snapshot at which the log was opened. Any thread may call
     * this method, also during other calls. The log stays usable after a failure.
     */
    List<Entry> read(long index) throws IOException;

    /**
     * Lets {@link #purge} keep the entries from the index on, while the disk has enough free space. Any thread may call
     * this method, also during other calls.
     *
     * @param index {@link Long#MAX_VALUE} for none, which is the default
     */
    void retain(long index);

    /** Unlocks the segments that hold only entries up to the index. */
    void release(long index) throws IOException;

    /**
     * Deletes unlocked segments and {@code .snap} files, except for the newest ones to keep; returns the number of
     * deleted files.
     */
    int purge() throws IOException;

    /**
     * Frees a small part of the segments that {@link #purge()} has deleted; {@link #close()} frees all. Some file
     * systems delay every sync while they free space, so the caller should pause between the calls. Any thread may call
     * this method, also during other calls.
     *
     * @return whether there is more to free
     */
    boolean reclaim() throws IOException;

    /**
     * Begins a pass over all that has been written so far. Any thread may call this method and use the pass, also
     * during other calls. A step throws {@link CorruptWalException} for a segment that startup would read.
     *
     * @param obsolete receives the corruption in older segments; the pass then continues with the next segment
     */
    ScrubPass scrub(Consumer<CorruptWalException> obsolete) throws IOException;

    /** Syncs and closes the log. */
    @Override
    void close() throws IOException;
}
