// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/**
 * The progress of a copy, as a position in the order of all records. Records before it are equal in both stores;
 * records after it still have to be copied.
 *
 * <pre>
 *   alarm … key: 1 2 3 4 | 5 6 7 … kvorum, meta
 *   write to both stores ^ write to the old store only; copied later
 * </pre>
 *
 * The bucket with the consistent index is the last one, and is copied in one piece, because a store without this index
 * is incomplete.
 */
final class CopyPosition {
    static final int CHUNK_RECORDS_MAX = 2000;
    static final int CHUNK_BYTES_MAX = 1 << 20;

    private static final Bytes ZERO = Bytes.of((byte) 0);
    private static final List<Bucket> ORDER = order();
    private static final Map<Bucket, Integer> PLACES = places();

    private final int recordsMax;
    private final int bytesMax;
    private int place;
    /** The last copied key of the current bucket. */
    private @Nullable Bytes lastKey;

    /**
     * Creates the position before all records.
     *
     * @param recordsMax the maximum number of records in a piece
     * @param bytesMax a piece ends with the record that reaches this size
     */
    CopyPosition(int recordsMax, int bytesMax) {
        this.recordsMax = recordsMax;
        this.bytesMax = bytesMax;
    }

    private static List<Bucket> order() {
        var order = new ArrayList<>(Bucket.all());
        order.remove(Bucket.META);
        order.add(SizeEstimate.BUCKET);
        order.add(Bucket.META);
        return List.copyOf(order);
    }

    private static Map<Bucket, Integer> places() {
        var places = new HashMap<Bucket, Integer>();
        ORDER.forEach(bucket -> places.put(bucket, places.size()));
        return Map.copyOf(places);
    }

    boolean isAtEnd() {
        return place == ORDER.size();
    }

    /** Reads the next records of a view with all writes so far, and moves the position after them. */
    WriteBatch next(StoreView view) {
        var chunk = new Chunk();
        while (!isAtEnd() && chunk.hasSpace()) {
            if (readBucket(view, chunk)) {
                place++;
                lastKey = null;
            }
        }
        return chunk.batch;
    }

    /** Reads records of the current bucket; returns whether its end was reached. */
    private boolean readBucket(StoreView view, Chunk chunk) {
        var bucket = ORDER.get(place);
        boolean whole = bucket.equals(Bucket.META);
        var last = lastKey;
        try (var cursor = view.cursor(bucket, last == null ? Bytes.EMPTY : last.concat(ZERO), Bytes.EMPTY)) {
            while (whole || chunk.hasSpace()) {
                if (!cursor.next()) {
                    return true;
                }
                lastKey = cursor.key().compact();
                chunk.add(bucket, cursor.key(), cursor.value());
            }
        }
        return false;
    }

    /** Returns the writes to records before the position. */
    WriteBatch before(WriteBatch batch) {
        if (isAtEnd()) {
            return batch;
        }
        var writes = batch.writes();
        var before = IntStream.range(0, writes.size())
                .filter(index ->
                        isBefore(writes.get(index).bucket(), writes.get(index).key()))
                .toArray();
        return new WriteBatch(before.length, index -> writes.get(before[index]));
    }

    private boolean isBefore(Bucket bucket, Bytes key) {
        var its = PLACES.get(bucket);
        if (its == null) {
            throw new StorageException("the bucket " + bucket.name() + " cannot be copied");
        }
        var last = lastKey;
        return its < place || (its == place && last != null && key.compareTo(last) <= 0);
    }

    private final class Chunk {
        private final WriteBatch batch = new WriteBatch();
        private long bytes;

        boolean hasSpace() {
            return batch.size() < recordsMax && bytes < bytesMax;
        }

        void add(Bucket bucket, Bytes key, Bytes value) {
            batch.put(bucket, key, value);
            bytes += key.length() + value.length();
        }
    }
}
