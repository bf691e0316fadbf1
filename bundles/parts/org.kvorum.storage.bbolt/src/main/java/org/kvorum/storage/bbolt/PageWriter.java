// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.kvorum.api.env.DiskFile;
import org.kvorum.bytes.Bytes;

/**
 * Writes the pages of one transaction after the other into free space of the file. Adjacent pages reach the file in one
 * write.
 */
final class PageWriter implements PageSink {
    private static final int PIECE_BYTES = 256 << 10;

    private final DiskFile file;
    private final int pageBytes;
    private final PageSpace space;
    private final PageCache cache;
    private final ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
    private long pieceStart;

    PageWriter(DiskFile file, int pageBytes, PageSpace space, PageCache cache) {
        this.file = file;
        this.pageBytes = pageBytes;
        this.space = space;
        this.cache = cache;
    }

    @Override
    public int pageBytes() {
        return pageBytes;
    }

    /**
     * Writes a page.
     *
     * @throws UncheckedIOException if the disk fails
     */
    @Override
    public long page(int flags, List<Item> items) {
        long bytes = PageEncoder.bytes(items);
        long pages = PageEncoder.pages(bytes, pageBytes);
        int id = space.allocate(Math.toIntExact(pages));
        long position = (long) id * pageBytes;
        cache.drop(id);
        try {
            if (flags == Layout.LEAF && pages * pageBytes <= PIECE_BYTES) {
                // Not cached: most leaves are not read soon, and pages that live for seconds are expensive garbage.
                makeSpace(position, (int) pages * pageBytes);
                space.written(id, (int) pages, true, PageEncoder.append(id, items, (int) pages, pageBytes, piece));
                return id;
            }
            var buffers = PageEncoder.encode(id, flags, items, pages, pageBytes);
            space.written(id, (int) pages, flags == Layout.LEAF, PageEncoder.checksum(buffers, items));
            if (pages == 1) {
                cache.keep(TreePage.written(Bytes.wrap(buffers.get(0).array())));
            }
            for (var buffer : buffers) {
                int length = buffer.remaining();
                write(buffer, position);
                position += length;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return id;
    }

    /** Writes what is still in memory. */
    void flush() throws IOException {
        if (piece.position() > 0) {
            file.write(piece.flip(), pieceStart);
            piece.clear();
        }
    }

    /** Writes the piece if the next bytes do not follow it in the file, or do not fit. */
    private void makeSpace(long position, int length) throws IOException {
        if (pieceStart + piece.position() != position || piece.remaining() < length) {
            flush();
            pieceStart = position;
        }
    }

    private void write(ByteBuffer buffer, long position) throws IOException {
        makeSpace(position, buffer.remaining());
        if (buffer.remaining() <= piece.remaining()) {
            piece.put(buffer);
        } else {
            file.write(buffer, position);
            pieceStart = position + buffer.limit();
        }
    }
}
