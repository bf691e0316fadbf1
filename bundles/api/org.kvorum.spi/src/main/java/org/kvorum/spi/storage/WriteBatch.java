// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/** Writes that a store applies in order and atomically. One thread fills it, then passes it to the store. */
public final class WriteBatch {
    /**
     * One write.
     *
     * @param bucket the bucket
     * @param key the key of the record
     * @param value the new value; {@code null} deletes the record, if it exists
     * @param oldValueBytes the length of the value that is deleted; negative if it is not known
     */
    public record Write(Bucket bucket, Bytes key, @Nullable Bytes value, int oldValueBytes) {
        /** Creates a write that knows nothing of the old record. */
        public Write(Bucket bucket, Bytes key, @Nullable Bytes value) {
            this(bucket, key, value, -1);
        }
    }

    private final List<Write> writes;

    /** Creates an empty batch. */
    public WriteBatch() {
        writes = new ArrayList<>();
    }

    /**
     * Creates an unmodifiable batch that generates each write whenever it is read, so it may be larger than the heap.
     *
     * @param generator returns a write by its index, always with the same result
     */
    public WriteBatch(int size, IntFunction<Write> generator) {
        writes = new AbstractList<>() {
            @Override
            public Write get(int index) {
                return generator.apply(Objects.checkIndex(index, size));
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    /** Adds a put. */
    public WriteBatch put(Bucket bucket, Bytes key, Bytes value) {
        writes.add(new Write(bucket, key, value));
        return this;
    }

    /** Adds a delete. */
    public WriteBatch delete(Bucket bucket, Bytes key) {
        writes.add(new Write(bucket, key, null));
        return this;
    }

    /**
     * Adds the delete of a record that the caller has read, so that the member need not read it again to count its
     * size. The record must exist, and nothing else may change it until the batch is committed.
     */
    public WriteBatch deleteExisting(Bucket bucket, Bytes key, int valueBytes) {
        writes.add(new Write(bucket, key, null, valueBytes));
        return this;
    }

    /** Returns the writes, in order. */
    public List<Write> writes() {
        return writes;
    }

    /** Returns how many writes there are. */
    public int size() {
        return writes.size();
    }
}
