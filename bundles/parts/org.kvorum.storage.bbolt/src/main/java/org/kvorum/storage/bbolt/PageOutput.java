// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** Assigns page ids in order, and encodes the pages. */
final class PageOutput implements PageSink {
    private final boolean counting;
    private final Queue<ByteBuffer> pending = new ArrayDeque<>();
    private long next;
    private long seal;

    /**
     * Creates the output.
     *
     * @param counting whether to keep only the number and the checksums of the pages
     */
    PageOutput(boolean counting) {
        this(counting, Layout.FIRST_PAGE);
    }

    /** Creates an output whose first page has this id. */
    PageOutput(boolean counting, long first) {
        this.counting = counting;
        this.next = first;
    }

    @Override
    public int pageBytes() {
        return Layout.PAGE_BYTES;
    }

    /** Returns the encoded bytes to read, in order. */
    Queue<ByteBuffer> pending() {
        return pending;
    }

    /** Returns the id of the next page. */
    long next() {
        return next;
    }

    /** Returns the total of the checksums of the pages. */
    long seal() {
        return seal;
    }

    /** Writes both meta pages. */
    void meta(Meta meta) {
        pending.add(encode(meta));
    }

    /** Returns both meta pages. */
    static ByteBuffer encode(Meta meta) {
        var before = new Meta(meta.pageSize(), meta.root(), meta.end(), meta.transaction() - 1, meta.seal());
        return ByteBuffer.allocate(2 * Layout.PAGE_BYTES)
                .put(0, meta.encode(0))
                .put(Layout.PAGE_BYTES, before.encode(1))
                .rewind();
    }

    @Override
    public long page(int flags, List<Item> items) {
        long id = next;
        long pages = PageEncoder.pages(PageEncoder.bytes(items), Layout.PAGE_BYTES);
        next += pages;
        var encoded = PageEncoder.encode(id, flags, items, pages, Layout.PAGE_BYTES);
        seal += Integer.toUnsignedLong(PageEncoder.checksum(encoded, items));
        if (!counting) {
            pending.addAll(encoded);
        }
        return id;
    }
}
