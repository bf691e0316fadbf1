// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.Optional;

/**
 * The list of free pages in a file that was closed in order. Without it, all trees must be read to know which pages are free, as after a crash.
 *
 * <p>A page header, then the ids as ascending {@code u64}. If the header's count is 65,535, the first number is the real count.
 */
final class FreeList {
    private static final int COUNT_MAX = 0xffff;

    private FreeList() {}

    /** Returns the pages that the trees of the file use, if it has a valid list. */
    static Optional<BitSet> usedPages(PageFile pages) throws IOException {
        var meta = pages.meta();
        long id = meta.freelist();
        if (id < Layout.FIRST_PAGE || id >= meta.end()) {
            return Optional.empty();
        }
        long start = id * meta.pageSize();
        var header = Page.Header.of(pages.bytes(start, Layout.PAGE_HEADER_BYTES));
        long end = id + header.overflow() + 1;
        if (header.id() != id || header.flags() != Layout.FREELIST || end > meta.end()) {
            return Optional.empty();
        }
        var room = Page.numbers(pages.bytes(start, Math.toIntExact((end - id) * meta.pageSize())));
        boolean large = header.count() == COUNT_MAX;
        long count = large ? room.getLong(Layout.PAGE_HEADER_BYTES) : header.count();
        room.position(Layout.PAGE_HEADER_BYTES + (large ? Long.BYTES : 0));
        if (count < 0 || count > room.remaining() / Long.BYTES) {
            return Optional.empty();
        }
        var used = new BitSet();
        used.set((int) Layout.FIRST_PAGE, (int) meta.end());
        used.clear((int) id, (int) end);
        long last = Layout.FIRST_PAGE - 1;
        for (long i = 0; i < count; i++) {
            long free = room.getLong();
            if (free <= last || free >= meta.end()) {
                return Optional.empty();
            }
            used.clear((int) free);
            last = free;
        }
        return Optional.of(used);
    }

    /**
     * Returns the page with the list, for the end of the file.
     *
     * @param used the used pages; all others before the list are free
     */
    static ByteBuffer encode(BitSet used, int pageSize) {
        int id = used.length();
        int count = id - used.cardinality();
        boolean large = count >= COUNT_MAX;
        long bytes = Layout.PAGE_HEADER_BYTES + (count + (large ? 1L : 0)) * Long.BYTES;
        long pages = PageEncoder.pages(bytes, pageSize);
        var list = ByteBuffer.allocate(Math.toIntExact(pages * pageSize)).order(ByteOrder.LITTLE_ENDIAN);
        list.putLong(id)
                .putShort((short) Layout.FREELIST)
                .putShort((short) Math.min(COUNT_MAX, count))
                .putInt((int) (pages - 1));
        if (large) {
            list.putLong(count);
        }
        for (int free = used.nextClearBit(0); free < id; free = used.nextClearBit(free + 1)) {
            list.putLong(free);
        }
        return list.rewind();
    }
}
