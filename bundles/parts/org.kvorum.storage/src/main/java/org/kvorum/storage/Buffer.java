// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.WriteBatch;

/** The writes of one commit. One thread at a time writes; any number of threads read. */
final class Buffer {
    private final int keysExpected;
    private final AtomicInteger sequence = new AtomicInteger();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final List<WriteBatch> behind = new ArrayList<>();
    private volatile BucketBuffer[] buckets = new BucketBuffer[0];
    private final AtomicInteger writesBehind = new AtomicInteger();
    private volatile @Nullable AppliedPosition applied;
    private int sequenceApplied;

    /** By the sequence number of their last record. */
    private final ConcurrentSkipListMap<Integer, GeneratedRecords> generated = new ConcurrentSkipListMap<>();

    /** The first and the last log entry with writes in this buffer; 0 if there are none. */
    private long firstIndex;

    private long lastIndex;

    /** Creates a buffer with space for this many writes to {@link Bucket#KEY} before it must grow. */
    Buffer(int keysExpected) {
        this.keysExpected = keysExpected;
    }

    /** Completes when the writes are in the engine. */
    CompletableFuture<Void> done() {
        return done;
    }

    /** Returns the sequence number of the last write. */
    int sequence() {
        return sequence.getAcquire();
    }

    int writes() {
        return sequence.getAcquire() + writesBehind.getAcquire();
    }

    boolean isEmpty() {
        return writes() == 0 && applied == null;
    }

    /** Returns whether the buffer contains only complete log entries. */
    boolean atBoundary() {
        return sequence.getPlain() == sequenceApplied;
    }

    @Nullable
    AppliedPosition applied() {
        return applied;
    }

    List<WriteBatch> behind() {
        return behind;
    }

    BucketBuffer[] buckets() {
        return buckets;
    }

    void write(Bucket bucket, Bytes key, Bytes value) {
        int number = sequence.getPlain() + 1;
        var buffer = find(bucket);
        if (buffer == null) {
            buffer = add(bucket);
        }
        buffer.write(key, value, number);
        sequence.setRelease(number);
    }

    void write(GeneratedRecords records) {
        int number = sequence.getPlain() + records.writes().size();
        generated.put(number, records);
        sequence.setRelease(number);
    }

    /** Returns the generated records of a bucket at the sequence number. No other write here has one of their keys. */
    Collection<GeneratedRecords> generated(Bucket bucket, int upTo) {
        return generated.isEmpty() || !bucket.equals(Bucket.KEY)
                ? List.of()
                : generated.headMap(upTo, true).values();
    }

    void applied(AppliedPosition newest) {
        applied = newest;
        if (!atBoundary()) {
            firstIndex = firstIndex == 0 ? newest.index() : firstIndex;
            lastIndex = newest.index();
            sequenceApplied = sequence.getPlain();
        }
    }

    /**
     * Returns the log entries of this buffer as text, so that an operator can find the entry that the engine cannot
     * write; empty if there are none.
     */
    String origin() {
        return firstIndex == 0 ? "" : ", at log entries " + firstIndex + " to " + lastIndex;
    }

    void writeBehind(WriteBatch batch) {
        behind.add(batch);
        writesBehind.addAndGet(batch.size());
    }

    @Nullable
    Bytes get(Bucket bucket, Bytes key, int upTo) {
        for (var records : generated(bucket, upTo)) {
            var value = records.get(key);
            if (value != null) {
                return value;
            }
        }
        var buffer = find(bucket);
        return buffer == null ? null : buffer.get(key, upTo);
    }

    List<Source> sources(Bucket bucket, Bytes from, Bytes to, int upTo) {
        var buffer = find(bucket);
        var sources = new ArrayList<Source>(buffer == null ? List.of() : buffer.sources(from, to, upTo));
        generated(bucket, upTo).forEach(records -> sources.add(records.source(from, to)));
        return sources;
    }

    /** Returns the number of writes to {@link Bucket#KEY}. */
    int keys() {
        var keys = find(Bucket.KEY);
        return keys == null ? 0 : keys.size();
    }

    /** Like {@link #keyBytes}, but with the heap that large values waste. */
    long pendingBytes() {
        var keys = find(Bucket.KEY);
        return keyBytes() + (keys == null ? 0 : keys.wastedBytes());
    }

    /** Returns by how many bytes {@link Bucket#KEY} grows, as etcd counts them. */
    long keyBytes() {
        var keys = find(Bucket.KEY);
        long bytes = keys == null ? 0 : keys.bytesInRun();
        for (var records : generated(Bucket.KEY, Integer.MAX_VALUE)) {
            bytes += records.bytes();
        }
        return bytes;
    }

    boolean reachesDownTo(Bucket bucket, Bytes key) {
        for (var records : generated(bucket, Integer.MAX_VALUE)) {
            if (records.reachesDownTo(key)) {
                return true;
            }
        }
        var buffer = find(bucket);
        return buffer != null && buffer.reachesDownTo(key);
    }

    private @Nullable BucketBuffer find(Bucket bucket) {
        for (var buffer : buckets) {
            if (buffer.bucket().equals(bucket)) {
                return buffer;
            }
        }
        return null;
    }

    private BucketBuffer add(Bucket bucket) {
        boolean key = bucket.equals(Bucket.KEY);
        var added = new BucketBuffer(bucket, key ? keysExpected : 16);
        var old = buckets;
        var grown = Arrays.copyOf(old, old.length + 1);
        if (key) {
            // put it first, because it is looked up most
            System.arraycopy(old, 0, grown, 1, old.length);
        }
        grown[key ? 0 : old.length] = added;
        buckets = grown;
        return added;
    }
}
