// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreCursor;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * An iterator of RocksDB over a part of a bucket. It copies a value only if it is asked for. The methods are
 * synchronized, because another thread may close the view.
 */
final class RocksCursor implements StoreCursor {
    private final Path directory;
    private final Consumer<RocksCursor> onClose;
    private final int prefixLength;
    private final byte[] first;

    /** Without it, the iterator would skip deleted records far beyond the end. */
    private final @Nullable Slice end;

    private final ReadOptions reading;
    private final RocksIterator iterator;

    private State state = State.BEFORE_FIRST;
    private @Nullable Bytes key;
    private @Nullable Bytes value;

    private enum State {
        BEFORE_FIRST,
        AT_RECORD,
        AT_END,
        CLOSED
    }

    /** @param onClose called when the cursor does not use the database any more */
    RocksCursor(
            Database database, Snapshot snapshot, Bucket bucket, Bytes from, Bytes to, Consumer<RocksCursor> onClose) {
        this.directory = database.directory();
        this.onClose = onClose;
        first = Database.key(bucket, from);
        prefixLength = first.length - from.length();
        var bound = to.isEmpty() ? Database.end(bucket) : Database.key(bucket, to);
        end = bound == null ? null : new Slice(bound);
        reading = new ReadOptions().setSnapshot(snapshot);
        if (end != null) {
            reading.setIterateUpperBound(end);
        }
        iterator = database.rocks().newIterator(database.family(bucket), reading);
    }

    @Override
    public synchronized boolean next() {
        switch (state) {
            case BEFORE_FIRST -> iterator.seek(first);
            case AT_RECORD -> iterator.next();
            case AT_END -> {
                // an iterator that has failed keeps its status
            }
            case CLOSED -> throw RocksErrors.closed(directory);
        }
        key = null;
        value = null;
        if (iterator.isValid()) {
            state = State.AT_RECORD;
            return true;
        }
        state = State.AT_END;
        try {
            iterator.status();
        } catch (RocksDBException e) {
            throw RocksErrors.of("read", directory, e);
        }
        return false;
    }

    @Override
    public synchronized Bytes key() {
        requireRecord();
        if (key == null) {
            var stored = iterator.key();
            key = Bytes.wrap(stored, prefixLength, stored.length - prefixLength);
        }
        return key;
    }

    @Override
    public synchronized Bytes value() {
        requireRecord();
        if (value == null) {
            value = Bytes.wrap(iterator.value());
        }
        return value;
    }

    private void requireRecord() {
        if (state == State.CLOSED) {
            throw RocksErrors.closed(directory);
        }
        if (state != State.AT_RECORD) {
            throw new IllegalStateException("the cursor is not at a record");
        }
    }

    @Override
    public synchronized void close() {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            iterator.close();
            reading.close();
            if (end != null) {
                end.close();
            }
            onClose.accept(this);
        }
    }
}
