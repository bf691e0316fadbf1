// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.storage.DatabaseView;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreScan;
import org.kvorum.spi.storage.WriteBatch;

/** A view of one state of the file. */
final class BboltView implements DatabaseView {

    private final PageFile pages;
    private final OpenViews views;
    private final long usedPages;

    /**
     * Creates a view that releases the state when it is closed; the caller has acquired it.
     *
     * @param usedPages about how many pages the state uses; 0 if it must not be exported
     */
    BboltView(PageFile pages, OpenViews views, long usedPages) {
        this.usedPages = usedPages;
        this.pages = pages;
        this.views = views;
    }

    @Override
    public @Nullable Bytes get(Bucket bucket, Bytes key) {
        // Leaves are not cached: the system has them already, and most of their records are old revisions.
        var buffer = takeBuffer();
        try {
            var page = root(bucket);
            while (page != null && !page.leaf()) {
                page = pages.read(page.child(page.childFor(key)), buffer, 1);
            }
            return page == null ? null : value(page, key);
        } catch (IOException e) {
            throw failure(e);
        } finally {
            buffer.release();
        }
    }

    @Override
    public void getAll(Bucket bucket, List<Bytes> keys, ValueReceiver receiver) {
        var block = takeBuffer();
        try {
            var root = keys.isEmpty() ? null : root(bucket);
            var cursor = root == null ? null : PageTreeCursor.overwriting(pages, root, keys.get(0), Bytes.EMPTY, block);
            for (int i = 0; i < keys.size(); i++) {
                receiver.accept(
                        i,
                        cursor != null && cursor.find(keys.get(i))
                                ? cursor.leaf().valueBuffer(cursor.index())
                                : null);
            }
        } catch (IOException e) {
            throw failure(e);
        } finally {
            block.release();
        }
    }

    @Override
    public StoreCursor cursor(Bucket bucket, Bytes from, Bytes to) {
        try {
            var root = root(bucket);
            return new BboltCursor(root == null ? null : new PageTreeCursor(pages, root, from, to), this, () -> {});
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public StoreScan scan(Bucket bucket, Bytes from, Bytes to) {
        var block = takeBuffer();
        try {
            var root = root(bucket);
            return new StoreScan(new BboltCursor(
                    root == null ? null : PageTreeCursor.overwriting(pages, root, from, to, block),
                    this,
                    block::release));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private PageBuffer takeBuffer() {
        return PageBuffer.take(pages.meta().pageSize());
    }

    /** A file with many free pages is smaller if it is built from the records. */
    @Override
    public Optional<SnapshotContent> export(List<Bucket> buckets, WriteBatch changes) {
        if (pages.meta().pageSize() != Layout.PAGE_BYTES
                || usedPages < pages.meta().end() * 3 / 4) {
            return Optional.empty();
        }
        try {
            return Optional.of(new PageExport(pages, buckets, changes, this::failure));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private @Nullable TreePage root(Bucket bucket) throws IOException {
        var content = pages.bucket(Bytes.utf8(bucket.name()));
        if (content == null) {
            return null;
        }
        return content.inline() == null ? pages.read(content.root()) : content.inline();
    }

    private static @Nullable Bytes value(TreePage leaf, Bytes key) {
        int index = leaf.firstFrom(key);
        if (index == leaf.count() || leaf.compareKey(index, key) != 0) {
            return null;
        }
        return leaf.keptValue(index);
    }

    StorageException failure(IOException cause) {
        if (cause instanceof SnapshotException) {
            return new CorruptStoreException(String.valueOf(cause.getMessage()), cause);
        }
        return new StorageException(
                "cannot read the database: " + cause.getMessage()
                        + "; check that its disk works, then restart the member",
                cause);
    }

    @Override
    public void close() {
        views.release(pages);
    }
}
