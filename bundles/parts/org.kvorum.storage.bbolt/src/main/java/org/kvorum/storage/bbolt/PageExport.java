// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.kvorum.api.snapshot.SnapshotContent;
import org.kvorum.api.storage.Bucket;
import org.kvorum.api.storage.StorageException;
import org.kvorum.api.storage.WriteBatch;
import org.kvorum.bytes.Bytes;

/**
 * A snapshot that copies the pages of one state in a single pass, in the order of the file, and verifies each of them.
 * Free pages become zeros. The additional writes are a transaction whose pages follow at the end. The checksums of all
 * pages are known in advance, so the meta pages can come first.
 */
final class PageExport implements SnapshotContent {
    private static final int READ_PAGES = 64;
    private static final Bytes ZEROS = Bytes.wrap(new byte[Layout.PAGE_BYTES]);

    private final PageFile pages;
    private final Function<IOException, StorageException> failure;

    /** The ids of the pages to copy, without their overflow pages. */
    private final BitSet copied = new BitSet();

    private final ByteBuffer metaPages;
    private final List<ByteBuffer> appended;
    private final long sizeBytes;
    private final byte[] buffer = new byte[2 * READ_PAGES * Layout.PAGE_BYTES];

    /** The part of the file that is in the buffer, and its position. */
    private Bytes ahead = Bytes.EMPTY;

    private long aheadStart;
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
                    TreeUpdate.NOWHERE);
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
        try {
            while (target.hasRemaining() && position < sizeBytes) {
                if (!piece.hasRemaining()) {
                    piece = nextPiece();
                }
                int count = Math.min(piece.remaining(), target.remaining());
                target.put(piece.slice(piece.position(), count));
                piece.position(piece.position() + count);
                position += count;
            }
        } catch (IOException e) {
            throw failure.apply(e);
        }
        return position == before && target.hasRemaining() ? -1 : (int) (position - before);
    }

    private ByteBuffer nextPiece() throws IOException {
        if (position >= pages.meta().end() * Layout.PAGE_BYTES) {
            return rest.next().duplicate();
        }
        int id = (int) (position / Layout.PAGE_BYTES);
        int inPage = (int) (position % Layout.PAGE_BYTES);
        if (inPage > 0 || !copied.get(id)) {
            return ZEROS.slice(inPage, Layout.PAGE_BYTES).asByteBuffer();
        }
        if (position + Layout.PAGE_BYTES > aheadStart + ahead.length()) {
            ahead = pages.readAhead(id, buffer, READ_PAGES);
            aheadStart = position;
        }
        return pages.pageIn(id, ahead.slice((int) (position - aheadStart), ahead.length()))
                .bytes()
                .asByteBuffer();
    }

    @Override
    public void rewind() {
        position = 0;
        piece = metaPages.duplicate();
        rest = appended.iterator();
        ahead = Bytes.EMPTY;
        aheadStart = 0;
    }

    @Override
    public void close() {
        position = sizeBytes;
    }
}
