// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An immutable view of a store. Views are thread-safe; each cursor is for one thread at a time. Several views may be
 * open at the same time. Any thread may close a view after its last use.
 *
 * <p>A view and its cursors see no later batch, in any bucket, and stay readable while the store reclaims space. An
 * open view must not block {@link Store#write} or {@link Store#reclaim}: the writing thread itself may have one.
 */
@ConsumerType
public interface StoreView extends AutoCloseable {
    /**
     * Returns the value of the key, {@code null} if there is none. An empty value is not {@code null}. The caller may
     * keep the result after the view is closed, so the engine must not use its memory again.
     */
    @Nullable
    Bytes get(Bucket bucket, Bytes key);

    /**
     * Reads the values of several keys. An engine may find many keys faster this way than one by one.
     *
     * @param keys in ascending order
     * @param receiver called exactly once for each key, also for a missing one, in any order
     */
    default void getAll(Bucket bucket, List<Bytes> keys, ValueReceiver receiver) {
        for (int i = 0; i < keys.size(); i++) {
            var value = get(bucket, keys.get(i));
            receiver.accept(i, value == null ? null : value.asByteBuffer());
        }
    }

    /** Receives the values of several keys. */
    @ConsumerType
    interface ValueReceiver {
        /**
         * Receives the value of one key.
         *
         * @param index of the key in the list
         * @param value the remaining bytes, which must not be changed; {@code null} if the key does not exist. Only
         *     valid during this call, because the engine may use the same memory for the next one.
         */
        void accept(int index, @Nullable ByteBuffer value);
    }

    /**
     * Returns a cursor before the first record in the range, in key order. The bounds need not be existing keys. If
     * {@code to} is not empty, and {@code from} is equal to it or greater, the range is empty; that is not an error.
     *
     * @param from the first key, inclusive; empty for the start of the bucket
     * @param to the end, exclusive; empty for no end
     */
    StoreCursor cursor(Bucket bucket, Bytes from, Bytes to);

    /**
     * Like {@link #cursor}, but a record is valid only until the scan moves. An engine may then read all records of the
     * scan into the same memory. Several scans may be open at the same time, so each needs its own memory.
     */
    default StoreScan scan(Bucket bucket, Bytes from, Bytes to) {
        return new StoreScan(cursor(bucket, from, to));
    }

    @Override
    void close();
}
