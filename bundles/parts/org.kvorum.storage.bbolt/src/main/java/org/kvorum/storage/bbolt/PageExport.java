// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.bbolt.TreeUpdate.Moved;

/**
 * A snapshot that copies the pages of one state in a single pass, in the order of the file, and verifies each of them.
 * Free pages become zeros. The additional writes are a transaction whose pages follow at the end. The checksums of all
 * pages are known in advance, so the meta pages can come first.
 */
final class PageExport implements SnapshotContent {
    private static final int READ_PAGES = PageBuffer.BLOCK_BYTES_MAX / Layout.PAGE_BYTES;

    private final PageFile pages;
    private final Function<IOException, StorageException> failure;

    /** The ids of the pages to copy, without their overflow pages. */
    private final BitSet copied = new BitSet();

    private final ByteBuffer zeros = ByteBuffer.allocate(Layout.PAGE_BYTES);
    private final ByteBuffer metaPages;
    private final List<ByteBuffer> appended;
    private final long sizeBytes;

    private ByteBuffer piece = ByteBuffer.allocate(0);
    private long position;
    private Iterator<ByteBuffer> rest = Collections.emptyIterator();

    /** Reads only the branches, and the leaves that the changes affect. */
    PageExport(
            PageFile pages, List<Bucket> buckets, WriteBatch changes, Function<IOException, StorageException> failure)
            throws IOException {
        this.pages = pages;
        this.failure = failure;
        var output = new PageOutput(false, pages.meta().end());
        var byBucket = TreeChanges.byBucket(changes);
        var root = new TreeBuilder(output);
        for (var name : buckets.stream()
                .map(bucket -> Bytes.utf8(bucket.name()))
                .sorted()
                .toList()) {
            var old = pages.bucket(name);
            if (old != null && old.inline() == null) {
                collect(old.root(), TreeUpdate.height(pages, pages.read(old.root())));
            }
            var value = TreeUpdate.bucket(
                    pages,
                    name,
                    byBucket.getOrDefault(name, new TreeChanges()),
                    output,
                    page -> copied.clear((int) page.id()),
                    Moved.NONE);
            root.add(name, value, Layout.BUCKET);
        }
        long rootPage = root.finish();
        long seal = output.seal()
                + copied.stream()
                        .mapToLong(id -> Integer.toUnsignedLong(pages.checksum(id)))
                        .sum();
        appended = List.copyOf(output.pending());
        metaPages = PageOutput.encode(
                new Meta(Layout.PAGE_BYTES, rootPage, output.next(), BboltSnapshot.TRANSACTION, seal));
        sizeBytes = output.next() * Layout.PAGE_BYTES;
        rewind();
    }

    private void collect(long id, int height) throws IOException {
        copied.set((int) id);
        if (height > 0) {
            var branch = pages.read(id);
            for (int i = 0; i < branch.count(); i++) {
                collect(branch.child(i), height - 1);
            }
        }
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public int read(ByteBuffer target) {
        long before = position;
        var buffer = PageBuffer.take(Layout.PAGE_BYTES);

        try {
            while (target.hasRemaining() && position < sizeBytes) {
                if (!piece.hasRemaining()) {
                    piece = nextPiece(buffer, Math.min(READ_PAGES, target.remaining() / Layout.PAGE_BYTES));
                }
                int count = Math.min(piece.remaining(), target.remaining());
                target.put(target.position(), piece, piece.position(), count).position(target.position() + count);
                piece.position(piece.position() + count);
                position += count;
            }
        } catch (IOException e) {
            throw failure.apply(e);
        } finally {
            // A slow reader must not hold direct memory.
            piece = piece.isDirect() ? Bytes.copyOf(piece).asByteBuffer() : piece;
            buffer.release();
        }
        return position == before && target.hasRemaining() ? -1 : (int) (position - before);
    }

    private ByteBuffer nextPiece(PageBuffer buffer, int pagesWanted) throws IOException {
        if (position >= pages.meta().end() * Layout.PAGE_BYTES) {
            return rest.next().duplicate();
        }
        int id = (int) (position / Layout.PAGE_BYTES);
        int inPage = (int) (position % Layout.PAGE_BYTES);
        if (inPage > 0 || !copied.get(id)) {
            return zeros.clear().position(inPage);
        }
        if (buffer.end() <= position) {
            pages.readAhead(id, buffer, pagesWanted);
        }
        return pages.pageIn(id, buffer).bytes();
    }

    @Override
    public void rewind() {
        position = 0;
        piece = metaPages.duplicate();
        rest = appended.iterator();
    }

    @Override
    public void close() {
        position = sizeBytes;
    }
}
