// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.memory;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/** A copy-on-write tree for each bucket; a view consists of the current roots. */
final class MemoryStore implements Store {
    /** The roots of all non-empty trees, and the size of their records; immutable. */
    private record Roots(Map<Bucket, Node> trees, long bytes) {}

    private volatile Roots roots = new Roots(Map.of(), 0);
    private volatile boolean closed;

    @Override
    public void write(WriteBatch batch) {
        checkOpen();
        var trees = new HashMap<>(roots.trees());
        var edit = new Edit();
        for (var write : batch.writes()) {
            var root = trees.get(write.bucket());
            var value = write.value();
            var changed = value == null
                    ? edit.delete(root, write.key())
                    : edit.put(root, Backing.array(write.key().compact()), Backing.array(value.compact()));
            if (changed == null) {
                trees.remove(write.bucket());
            } else if (changed != root) {
                trees.put(write.bucket(), changed);
            }
        }
        // no other edit can change the nodes of this one, so they are immutable from now on
        roots = new Roots(Map.copyOf(trees), roots.bytes() + edit.bytesAdded());
    }

    @Override
    public StoreView view() {
        checkOpen();
        return new View(roots.trees());
    }

    @Override
    public long diskBytes() {
        return roots.bytes();
    }

    /** Does nothing: the garbage collector reclaims the memory. */
    @Override
    public boolean reclaim() {
        checkOpen();
        return false;
    }

    @Override
    public void close() {
        closed = true;
        roots = new Roots(Map.of(), 0);
    }

    private void checkOpen() {
        if (closed) {
            throw new StorageException("the in-memory store is closed");
        }
    }

    private record View(Map<Bucket, Node> trees) implements StoreView {
        @Override
        public @Nullable Bytes get(Bucket bucket, Bytes key) {
            var root = trees.get(bucket);
            var value = root == null ? null : root.get(key);
            return value == null ? null : Bytes.wrap(value);
        }

        @Override
        public StoreCursor cursor(Bucket bucket, Bytes from, Bytes to) {
            return new MemoryCursor(trees.get(bucket), from, to);
        }

        @Override
        public void close() {}
    }
}
