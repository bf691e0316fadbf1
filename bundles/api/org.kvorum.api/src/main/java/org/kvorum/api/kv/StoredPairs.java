// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The encoded pairs of a large response. They stay in the store and are read in pieces during the iteration, so a
 * response of any size needs little memory.
 *
 * <p>Iterate once, on one thread; reading blocks. A compaction waits for the end of the iteration or for
 * {@link #release()}, but only for a limited time. After that, a deleted pair causes a {@link CompactedException}.
 */
@ProviderType
public interface StoredPairs extends List<Bytes> {
    /** The approximate memory of the list for each of its pairs. */
    int ROW_BYTES = 12;

    /** Returns those in a {@link RangeResult} or a {@link WriteResult}; none for any other object. */
    static List<StoredPairs> in(Object result) {
        if (result instanceof RangeResult.Rows rows && rows.kvs() instanceof StoredPairs pairs) {
            return List.of(pairs);
        }
        if (result instanceof WriteResult.Deleted deleted && deleted.prevKvs() instanceof StoredPairs pairs) {
            return List.of(pairs);
        }
        if (result instanceof WriteResult.Put put && put.prevKvs() instanceof StoredPairs pairs) {
            return List.of(pairs);
        }
        var found = new ArrayList<StoredPairs>(0);
        if (result instanceof WriteResult.Txn txn) {
            txn.responses().forEach(response -> found.addAll(in(response)));
        }
        return List.copyOf(found);
    }

    /** Returns the length of the pair at the index without reading it. */
    int length(int index);

    /**
     * Copies successive pairs into a buffer, whose position does not move. This is faster than the iteration, because
     * no pair needs memory of its own. Like the iteration, do it once for each pair, in ascending order.
     *
     * @param from the index of the first pair
     * @param to the index after the last pair
     * @param positions the index in the buffer for each of these pairs
     */
    void copyTo(int from, int to, ByteBuffer target, int[] positions);

    /**
     * Returns the first pairs that fit into a number of bytes, and at least one. Reads nothing. If they are not all,
     * releasing them has no effect.
     */
    StoredPairs first(long bytesMax);

    /** Returns the pairs from an index on. Reads nothing. Releasing either list releases both. */
    StoredPairs from(int index);

    /** Allows compactions to delete the pairs. Thread-safe and idempotent. */
    void release();
}
