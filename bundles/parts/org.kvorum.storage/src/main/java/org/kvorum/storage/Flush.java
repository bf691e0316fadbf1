// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/** Creates the batch for the engine from a buffer that receives no more writes. */
final class Flush {
    private final WriteBatch batch = new WriteBatch();
    private final SizeEstimate accounts;

    private Flush(SizeEstimate accounts) {
        this.accounts = accounts;
    }

    /**
     * Returns the generated records, then the other writes of the buffer by bucket and key, then the write-behind
     * batches, then the index and the counters.
     */
    static WriteBatch batch(Buffer buffer, SizeEstimate accounts, StoreView stored, FailPoints failPoints) {
        var flush = new Flush(accounts);
        var applied = buffer.applied();
        SizeEstimate.Lookup inStore = (bucket, key) -> bytes(key, stored.get(bucket, key));
        flush.add(buffer, inStore);
        var parts = new TreeMap<Integer, List<WriteBatch.Write>>();
        int generated = 0;
        for (var records : buffer.generated(Bucket.KEY, Integer.MAX_VALUE)) {
            parts.put(generated, records.writes());
            generated += records.writes().size();
            for (var write : records.writes()) {
                accounts.put(Bucket.KEY, write.key(), GeneratedRecords.valueOf(write), (bucket, key) -> 0);
            }
        }
        if (!buffer.behind().isEmpty()) {
            var behind = new Buffer(buffer.writes() - generated);
            for (var writes : buffer.behind()) {
                for (var write : writes.writes()) {
                    var value = Objects.requireNonNullElse(write.value(), BucketBuffer.DELETED);
                    if (write.oldValueBytes() < 0) {
                        behind.write(write.bucket(), write.key(), value);
                    } else {
                        long known = SizeEstimate.recordBytes(write.key().length(), write.oldValueBytes());
                        flush.add(write.bucket(), write.key(), value, (bucket, key) -> known);
                    }
                }
            }
            flush.add(behind, (bucket, key) -> {
                var buffered = buffer.get(bucket, key, Integer.MAX_VALUE);
                return buffered == null ? inStore.bytes(bucket, key) : bytes(key, buffered);
            });
        }
        if (applied != null) {
            failPoints.reach(FailPoint.COMMIT_BEFORE_PRE_COMMIT_HOOK);
            applied.writeTo(flush.batch);
            failPoints.reach(FailPoint.COMMIT_AFTER_PRE_COMMIT_HOOK);
        }
        accounts.writeTo(flush.batch, applied);
        if (generated == 0) {
            return flush.batch;
        }
        parts.put(generated, flush.batch.writes());
        return new WriteBatch(generated + flush.batch.size(), index -> {
            var part = Objects.requireNonNull(parts.floorEntry(index));
            return part.getValue().get(index - part.getKey());
        });
    }

    private void add(Buffer buffer, SizeEstimate.Lookup old) {
        for (var records : buffer.buckets()) {
            var bucket = records.bucket();
            var source = Merge.of(records.sources(Bytes.EMPTY, Bytes.EMPTY, Integer.MAX_VALUE));
            while (source.next()) {
                add(bucket, source.key(), source.value(), old);
            }
        }
    }

    private void add(Bucket bucket, Bytes key, Bytes value, SizeEstimate.Lookup old) {
        if (BucketBuffer.isDeleted(value)) {
            accounts.delete(bucket, key, old);
            batch.delete(bucket, key);
        } else {
            accounts.put(bucket, key, value, old);
            batch.put(bucket, key, value);
        }
    }

    private static long bytes(Bytes key, @Nullable Bytes value) {
        return value == null || BucketBuffer.isDeleted(value)
                ? 0
                : SizeEstimate.recordBytes(key.length(), value.length());
    }
}
