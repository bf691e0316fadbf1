// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.storage.ScrubPass;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.InlineEventLoop;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.BufferedBackendFactory;
import org.kvorum.storage.memory.MemoryEngine;

/** The buffered backend over the memory engine, which tests can observe, hold up and crash. */
final class BenchBackend implements Backend {
    private final Backend backend = new BufferedBackendFactory()
            .open(
                    new MemoryEngine().open(new StoreOptions(Path.of("nowhere"), 1 << 20, false)),
                    false,
                    BackendOptions.DEFAULT,
                    new InlineEventLoop());

    /** The old values of records that were written behind the log since the last commit: a crash restores them. */
    private final List<WriteBatch.Write> undo = new ArrayList<>();

    /** With hints, the backend pretends to be durable. */
    Hints hints = Hints.NONE;

    /** The last stamp, which a store finds when it is opened. */
    Bytes stamp = Bytes.EMPTY;

    int gets;
    Runnable beforeView = () -> {};

    /** If this is set, commits complete only when it does. */
    @Nullable
    CompletableFuture<Void> slowCommit;

    /** Returns a backend as it is found after a crash that lost what was written behind since the last commit. */
    BenchBackend crashedBehind() {
        var after = new BenchBackend();
        Bucket.all().forEach(bucket -> records(bucket).forEach((key, value) -> after.put(bucket, key, value)));
        for (int i = undo.size() - 1; i >= 0; i--) {
            var write = undo.get(i);
            if (write.value() == null) {
                after.delete(write.bucket(), write.key());
            } else {
                after.put(write.bucket(), write.key(), write.value());
            }
        }
        return after;
    }

    NavigableMap<Bytes, Bytes> records() {
        return records(Bucket.KEY);
    }

    private NavigableMap<Bytes, Bytes> records(Bucket bucket) {
        var records = new TreeMap<Bytes, Bytes>();
        try (var view = backend.view();
                var cursor = view.cursor(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
                records.put(cursor.key(), cursor.value());
            }
        }
        return records;
    }

    @Override
    public CompletableFuture<Void> commit() {
        if (slowCommit != null) {
            return slowCommit;
        }
        synchronized (undo) {
            undo.clear();
        }
        return backend.commit();
    }

    @Override
    public CompletableFuture<Void> writeBehind(WriteBatch batch) {
        synchronized (undo) {
            for (var write : batch.writes()) {
                undo.add(new WriteBatch.Write(write.bucket(), write.key(), backend.get(write.bucket(), write.key())));
            }
        }
        return backend.writeBehind(batch);
    }

    @Override
    public @Nullable Bytes get(Bucket bucket, Bytes key) {
        gets++;
        return backend.get(bucket, key);
    }

    @Override
    public StoreView view() {
        beforeView.run();
        return backend.view();
    }

    @Override
    public void put(Bucket bucket, Bytes key, Bytes value) {
        backend.put(bucket, key, value);
    }

    @Override
    public void putGenerated(int count, IntFunction<WriteBatch.Write> records) {
        backend.putGenerated(count, records);
    }

    @Override
    public int memoryBytesPerWrite() {
        return backend.memoryBytesPerWrite();
    }

    @Override
    public void delete(Bucket bucket, Bytes key) {
        backend.delete(bucket, key);
    }

    @Override
    public void applied(long index, long term) {
        backend.applied(index, term);
    }

    @Override
    public long consistentIndex() {
        return backend.consistentIndex();
    }

    @Override
    public long consistentTerm() {
        return backend.consistentTerm();
    }

    @Override
    public int pendingWrites() {
        return backend.pendingWrites();
    }

    @Override
    public long pendingBytes() {
        return backend.pendingBytes();
    }

    @Override
    public long sizeBytes() {
        return backend.sizeBytes();
    }

    @Override
    public long sizeInUseBytes() {
        return backend.sizeInUseBytes();
    }

    @Override
    public CorruptStoreException corrupt(CorruptStoreException corruption) {
        return backend.corrupt(corruption);
    }

    @Override
    public CompletableFuture<Void> stamp(Bytes next) {
        stamp = next;
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Bytes foundStamp() {
        return stamp;
    }

    @Override
    public void holdCommits() {
        backend.holdCommits();
    }

    @Override
    public void resumeCommits() {
        backend.resumeCommits();
    }

    @Override
    public long diskBytes() {
        return backend.diskBytes();
    }

    @Override
    public ScrubPass scrub() {
        return backend.scrub();
    }

    @Override
    public CompletableFuture<Void> defragment() {
        return backend.defragment();
    }

    @Override
    public Successor prepare(Store store) {
        return backend.prepare(store);
    }

    @Override
    public CompletableFuture<Void> replaceBy(Successor successor) {
        return backend.replaceBy(successor);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean durable() {
        return hints != Hints.NONE;
    }

    @Override
    public void close() {
        backend.close();
    }
}
