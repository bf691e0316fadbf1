// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.StoreCursor;

/** A cursor that returns parts of the pages. */
final class BboltCursor implements StoreCursor {
    private final BboltView view;
    private Runnable releaseBuffer;

    /** {@code null} at the end, or for a bucket that does not exist. */
    private @Nullable PageTreeCursor tree;

    BboltCursor(@Nullable PageTreeCursor tree, BboltView view, Runnable releaseBuffer) {
        this.releaseBuffer = releaseBuffer;
        this.tree = tree;
        this.view = view;
    }

    @Override
    public boolean next() {
        try {
            if (tree == null || !tree.next()) {
                tree = null;
                return false;
            }
            return true;
        } catch (IOException e) {
            throw view.failure(e);
        }
    }

    @Override
    public Bytes key() {
        return tree == null ? Bytes.EMPTY : tree.leaf().key(tree.index());
    }

    @Override
    public Bytes value() {
        return tree == null ? Bytes.EMPTY : tree.leaf().value(tree.index());
    }

    @Override
    public void close() {
        tree = null;
        releaseBuffer.run();
        // only once, because another cursor may take the buffer
        releaseBuffer = () -> {};
    }
}
