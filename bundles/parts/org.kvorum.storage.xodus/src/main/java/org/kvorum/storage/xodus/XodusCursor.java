// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.xodus;

import jetbrains.exodus.ByteIterable;
import jetbrains.exodus.env.Transaction;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreCursor;

/** A cursor with an upper limit. */
final class XodusCursor implements StoreCursor {
    private final XodusView view;
    private final Tree tree;
    private final Transaction transaction;
    private final jetbrains.exodus.env.Cursor cursor;
    private final @Nullable ByteIterable from;
    private final Bytes to;
    private Bytes key = Bytes.EMPTY;
    private long records;
    private boolean started;
    private boolean ended;
    private boolean failed;
    private boolean closed;

    XodusCursor(XodusView view, Tree tree, Transaction transaction, Bytes from, Bytes to) {
        this.view = view;
        this.tree = tree;
        this.transaction = transaction;
        this.cursor = tree.records().openCursor(transaction);
        this.from = from.isEmpty() ? null : Tree.iterable(from);
        this.to = to;
    }

    @Override
    public boolean next() {
        if (ended) {
            return false;
        }
        boolean found;
        try {
            found = (started || from == null) ? cursor.getNext() : cursor.getSearchKeyRange(from) != null;
            started = true;
            if (found) {
                key = Tree.bytes(cursor.getKey());
                records++;
            } else if (from == null) {
                tree.checkCount(transaction, records);
            }
        } catch (RuntimeException e) {
            throw failure(e);
        }
        ended = !found || (!to.isEmpty() && key.compareTo(to) >= 0);
        return !ended;
    }

    @Override
    public Bytes key() {
        return key;
    }

    @Override
    public Bytes value() {
        try {
            return tree.value(transaction, key, cursor.getValue());
        } catch (RuntimeException e) {
            throw failure(e);
        }
    }

    private StorageException failure(RuntimeException cause) {
        failed = true;
        return view.failure(null, cause);
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            ended = true;
            cursor.close();
            if (!failed) {
                view.giveBack(transaction);
            } else if (!transaction.isFinished()) {
                transaction.abort();
            }
        }
    }
}
