// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/**
 * The last log entry that is applied to a store. It is stored under the same keys as in etcd.
 *
 * @param index the entry, 0 for none
 * @param term its term
 */
public record ConsistentIndex(long index, long term) {
    public static final Bytes INDEX = Bytes.utf8("consistent_index");
    private static final Bytes TERM = Bytes.utf8("term");

    /** Its keys in the bucket {@code meta}. */
    static final Set<Bytes> KEYS = Set.of(INDEX, TERM);

    public static ConsistentIndex of(Store store) {
        try (var view = store.view()) {
            return of(view);
        }
    }

    static ConsistentIndex of(StoreView view) {
        return new ConsistentIndex(number(view.get(Bucket.META, INDEX)), number(view.get(Bucket.META, TERM)));
    }

    void writeTo(WriteBatch batch) {
        batch.put(Bucket.META, INDEX, Bytes.bigEndian(index)).put(Bucket.META, TERM, Bytes.bigEndian(term));
    }

    static long number(@Nullable Bytes value) {
        return value == null ? 0 : value.longAt(0);
    }
}
