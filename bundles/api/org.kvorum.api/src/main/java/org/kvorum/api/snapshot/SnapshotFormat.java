// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.snapshot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.storage.DatabaseEngine;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.api.storage.DatabaseView;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreView;
import org.osgi.annotation.versioning.ProviderType;

/** A file format for buckets of records. Thread-safe and stateless; every call blocks. */
@ProviderType
public interface SnapshotFormat {
    /**
     * Prepares a snapshot of a view. Uses {@link DatabaseView#export} if the view offers it. Otherwise reads all
     * records once to compute the size, and {@link SnapshotContent#read} reads them again. Needs memory only for a few
     * pages, the largest record, and the writes that are not committed yet.
     *
     * @param view the records to write; the caller must keep it open until the snapshot is closed, and close it
     * @param buckets the buckets to write, in any order; one without records is written as an empty bucket
     * @throws IllegalArgumentException if a bucket is listed twice, or if the format cannot hold a record
     */
    SnapshotContent snapshot(StoreView view, List<Bucket> buckets);

    /**
     * Checks a file like {@link #read}, but faster, and returns its outline.
     *
     * @throws SnapshotException if the file is corrupt or has another format
     * @throws IOException if it cannot be read
     */
    Outline check(Disk disk, Path file) throws IOException;

    /**
     * The shape of a file.
     *
     * @param sizeBytes the size of the snapshot in it, without data after that
     * @param buckets all its buckets, also the empty ones, in byte order of their names
     * @param meta the records of {@link Bucket#META}
     * @param findings for {@link DatabaseEngine#adopt}, which then need not read the file again
     */
    record Outline(long sizeBytes, List<Bucket> buckets, Map<Bytes, Bytes> meta, DatabaseEngine.Findings findings) {
        public Outline {
            meta = Map.copyOf(meta);
            buckets = List.copyOf(buckets);
        }
    }

    /**
     * Reads all records of a file in batches of puts: buckets in byte order of their names, records in byte order of
     * their keys. Ignores data after the snapshot, such as a digest or zeros. Does not change the file.
     *
     * <p>Corruption may be found after some batches were delivered, so the consumer must discard its result if this
     * fails.
     *
     * @return the number of records
     * @throws SnapshotException if the file is corrupt or has another format
     * @throws IOException if it cannot be read
     */
    long read(Disk disk, Path file, BatchConsumer consumer) throws IOException;

    /**
     * Reads a file like {@link #read}, but only lends each record, which is faster.
     *
     * @return the size of the snapshot in it, without data after that
     */
    long scan(Disk disk, Path file, RecordVisitor visitor) throws IOException;

    /**
     * Checks a file, locks it, and opens it as a store that changes it in place. The store never syncs the file.
     *
     * @param cacheBytesMax the maximum memory for its cache
     * @param hints where the store saves what lets a member open the file faster
     * @throws SnapshotException if the file is corrupt or has another format
     * @throws IOException if it is missing or locked, or cannot be read
     */
    Store open(Disk disk, Path file, long cacheBytesMax, Hints hints) throws IOException;

    /**
     * Like {@link #open}, for a caller that only reads. Pages that the findings or the hints cover are checked only
     * when they are read.
     *
     * @param findings see {@link DatabaseEngine#adopt}
     */
    DatabaseStore openForReading(
            Disk disk, Path file, DatabaseEngine.@Nullable Findings findings, long cacheBytesMax, Hints hints)
            throws IOException;
}
