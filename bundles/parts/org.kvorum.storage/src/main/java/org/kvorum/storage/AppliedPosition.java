// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/** The last log entry whose effects are in the store, as etcd stores it in the bucket {@code meta}. */
record AppliedPosition(long index, long term) {
    private static final Bytes INDEX = Bytes.utf8("consistent_index");
    private static final Bytes TERM = Bytes.utf8("term");

    static AppliedPosition read(StoreView view) {
        return new AppliedPosition(number(view.get(Bucket.META, INDEX)), number(view.get(Bucket.META, TERM)));
    }

    /** Returns whether the key is that of one of these two records. They are not counted. */
    static boolean owns(Bucket bucket, Bytes key) {
        return bucket.equals(Bucket.META) && (key.equals(INDEX) || key.equals(TERM));
    }

    /** Returns the value if the key is one of these two records, otherwise {@code null}. */
    @Nullable
    Bytes get(Bytes key) {
        return key.equals(INDEX) ? Bytes.bigEndian(index) : key.equals(TERM) ? Bytes.bigEndian(term) : null;
    }

    void writeTo(WriteBatch batch) {
        batch.put(Bucket.META, INDEX, Bytes.bigEndian(index)).put(Bucket.META, TERM, Bytes.bigEndian(term));
    }

    /** Returns those of the two records that are in the range. */
    Source source(Bytes from, Bytes to) {
        var records = new BucketBuffer(Bucket.META, 2);
        records.write(INDEX, Bytes.bigEndian(index), 1);
        records.write(TERM, Bytes.bigEndian(term), 2);
        return Merge.of(records.sources(from, to, Integer.MAX_VALUE));
    }

    private static long number(@Nullable Bytes value) {
        return value == null ? 0 : value.longAt(0);
    }
}
