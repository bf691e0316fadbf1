// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.xodus;

import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import jetbrains.exodus.env.Transaction;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreView;

/**
 * A view of a snapshot. A Xodus transaction keeps a position in each tree, so only one thread at a time can use it.
 * Each thread therefore borrows a transaction on the same snapshot.
 */
final class XodusView implements StoreView {
    private static final int IDLE_MAX = 8;

    private static final StoreCursor NO_RECORDS = new StoreCursor() {
        @Override
        public boolean next() {
            return false;
        }

        @Override
        public Bytes key() {
            throw new IllegalStateException("no record");
        }

        @Override
        public Bytes value() {
            throw new IllegalStateException("no record");
        }

        @Override
        public void close() {}
    };

    private final XodusStore store;
    private final Map<Bucket, Tree> trees;
    private final Transaction snapshot;
    private final AtomicReferenceArray<@Nullable Transaction> idle = new AtomicReferenceArray<>(IDLE_MAX);

    /** Creates a view that ends the transaction when it is closed. */
    XodusView(XodusStore store, Map<Bucket, Tree> trees, Transaction snapshot) {
        this.store = store;
        this.trees = trees;
        this.snapshot = snapshot;
    }

    @Override
    public @Nullable Bytes get(Bucket bucket, Bytes key) {

        var tree = trees.get(bucket);
        if (tree == null) {
            return null;
        }
        Transaction transaction = null;
        try {
            transaction = borrow();
            var value = tree.get(transaction, key);
            giveBack(transaction);
            return value;
        } catch (RuntimeException e) {
            throw failure(transaction, e);
        }
    }

    @Override
    public StoreCursor cursor(Bucket bucket, Bytes from, Bytes to) {
        var tree = trees.get(bucket);
        if (tree == null) {
            return NO_RECORDS;
        }
        Transaction transaction = null;
        try {
            transaction = borrow();
            return new XodusCursor(this, tree, transaction, from, to);
        } catch (RuntimeException e) {
            throw failure(transaction, e);
        }
    }

    /** Aborts the transactions after a failed read, because they may keep the nodes that were read wrongly. */
    StorageException failure(@Nullable Transaction transaction, RuntimeException cause) {
        try {
            if (transaction != null && !transaction.isFinished()) {
                transaction.abort();
            }
            abortIdle();
        } catch (RuntimeException e) {
            cause.addSuppressed(e);
        }
        return store.failure("read", cause);
    }

    @Override
    public void close() {
        abortIdle();
        snapshot.abort();
    }

    private void abortIdle() {
        for (int i = 0; i < IDLE_MAX; i++) {
            var transaction = idle.getAndSet(i, null);
            if (transaction != null) {
                transaction.abort();
            }
        }
    }

    private Transaction borrow() {
        for (int i = 0; i < IDLE_MAX; i++) {
            var transaction = idle.getPlain(i) == null ? null : idle.getAndSet(i, null);
            if (transaction != null) {
                return transaction;
            }
        }
        return snapshot.getReadonlySnapshot();
    }

    void giveBack(Transaction transaction) {
        for (int i = 0; i < IDLE_MAX; i++) {
            if (idle.getPlain(i) == null && idle.compareAndSet(i, null, transaction)) {
                return;
            }
        }
        transaction.abort();
    }
}
