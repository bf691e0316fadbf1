// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreOptions;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * An open RocksDB database, with two column families. One is the bucket {@code key}. In the other one, each key begins
 * with the name of its bucket and a zero byte. Callers must not use it after {@link #close}.
 */
final class Database implements AutoCloseable {
    private final Path directory;
    private final Tuning tuning;
    private final RocksDB rocks;
    private final ColumnFamilyHandle others;
    private final ColumnFamilyHandle revisions;

    /** @param create whether a missing database is created */
    Database(StoreOptions options, boolean create) throws RocksDBException {
        directory = options.directory();
        tuning = new Tuning(options, create);
        var descriptors = List.of(
                new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, tuning.others()),
                new ColumnFamilyDescriptor(Bytes.utf8(Bucket.KEY.name()).toByteArray(), tuning.revisions()));
        var handles = new ArrayList<ColumnFamilyHandle>();
        try {
            rocks = RocksDB.open(tuning.database(), directory.toString(), descriptors, handles);
        } catch (RocksDBException e) {
            tuning.close();
            throw e;
        }
        others = handles.get(0);
        revisions = handles.get(1);
    }

    Path directory() {
        return directory;
    }

    RocksDB rocks() {
        return rocks;
    }

    List<ColumnFamilyHandle> families() {
        return List.of(others, revisions);
    }

    ColumnFamilyHandle family(Bucket bucket) {
        return bucket.equals(Bucket.KEY) ? revisions : others;
    }

    /** Returns the key of a record in its column family. */
    static byte[] key(Bucket bucket, Bytes key) {
        return (bucket.equals(Bucket.KEY)
                        ? key
                        : Bytes.utf8(bucket.name() + '\0').concat(key))
                .toByteArray();
    }

    /** Returns the first key after all records of the bucket; {@code null} if it has its column family alone. */
    static byte @Nullable [] end(Bucket bucket) {
        return bucket.equals(Bucket.KEY)
                ? null
                : Bytes.utf8(bucket.name() + '\1').toByteArray();
    }

    /** Writes the write buffers to table files, so that the write-ahead log is not needed any more. Blocks. */
    void flush() throws RocksDBException {
        try (var options = new FlushOptions().setAllowWriteStall(true)) {
            rocks.flush(options, families());
        }
    }

    @Override
    public void close() throws RocksDBException {
        try {
            rocks.closeE();
        } finally {
            tuning.close();
        }
    }
}
