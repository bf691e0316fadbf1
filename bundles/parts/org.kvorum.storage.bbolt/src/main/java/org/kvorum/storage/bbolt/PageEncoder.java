// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.zip.CRC32C;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;

/** Encodes leaf and branch pages. */
final class PageEncoder {
    private static final byte[] ZEROS = new byte[Layout.PAGE_BYTES];

    private PageEncoder() {}

    /** Returns the size of a page with these elements. */
    static long bytes(List<Item> items) {
        long bytes = Layout.PAGE_HEADER_BYTES;
        for (var item : items) {
            bytes += item.bytes();
        }
        return bytes;
    }

    /** Returns the number of pages for this many bytes. */
    static long pages(long bytes, int pageBytes) {
        return (bytes + pageBytes - 1) / pageBytes;
    }

    /** Returns a leaf page for storage inside the value of its bucket. */
    static Bytes inline(List<Item> items) {
        var page = ByteBuffer.allocate((int) bytes(items)).order(ByteOrder.LITTLE_ENDIAN);
        write(page, 0, Layout.LEAF, items, 0);
        return Bytes.wrap(page.array());
    }

    /**
     * Returns the bytes of a page in one or more buffers.
     *
     * @param pages the number of pages that it uses
     */
    static List<ByteBuffer> encode(long id, int flags, List<Item> items, long pages, int pageBytes) {
        long total = pages * pageBytes;
        if (items.size() > 1 || pages == 1) {
            var page = ByteBuffer.allocate(Math.toIntExact(total)).order(ByteOrder.LITTLE_ENDIAN);
            write(page, id, flags, items, pages - 1);
            return List.of(page.rewind());
        }
        // the value of a single record may be large: pass it on without copying it
        var value = items.get(0).value();
        var start = ByteBuffer.allocate((int) (bytes(items) - value.length())).order(ByteOrder.LITTLE_ENDIAN);
        header(start, id, flags, items, pages - 1);
        put(start, items.get(0).key());
        return List.of(start.rewind(), value.asByteBuffer(), ByteBuffer.allocate((int) (total - bytes(items))));
    }

    /**
     * Appends a leaf with its overflow pages to the target, whose unused bytes may have any content.
     *
     * @return its {@link TreePage#checksum}
     */
    static int append(long id, List<Item> items, int pages, int pageBytes, ByteBuffer target) {
        var page = target.slice(target.position(), pages * pageBytes).order(ByteOrder.LITTLE_ENDIAN);
        write(page, id, Layout.LEAF, items, pages - 1L);
        var crc = new CRC32C();
        crc.update(page.flip());
        page.limit(page.capacity());
        while (page.hasRemaining()) {
            page.put(ZEROS, 0, Math.min(ZEROS.length, page.remaining()));
        }
        target.position(target.position() + page.capacity());
        return (int) crc.getValue();
    }

    private static void write(ByteBuffer page, long id, int flags, List<Item> items, long overflow) {
        header(page, id, flags, items, overflow);
        for (var item : items) {
            put(page, item.key());
            put(page, item.value());
        }
    }

    private static void put(ByteBuffer page, Bytes bytes) {
        page.put(Backing.array(bytes), Backing.offset(bytes), bytes.length());
    }

    /** Writes the header and the table of the elements; the caller appends the keys and values in the same order. */
    private static void header(ByteBuffer page, long id, int flags, List<Item> items, long overflow) {
        page.putLong(id).putShort((short) flags).putShort((short) items.size()).putInt((int) overflow);
        long data = Layout.PAGE_HEADER_BYTES + (long) items.size() * Layout.ELEMENT_BYTES;
        for (var item : items) {
            // positions are relative to the start of the element
            int position = (int) (data - page.position());
            if (flags == Layout.BRANCH) {
                page.putInt(position).putInt(item.key().length()).putLong(item.link());
            } else {
                page.putInt((int) item.link())
                        .putInt(position)
                        .putInt(item.key().length())
                        .putInt(item.value().length());
            }
            data += item.key().length() + item.value().length();
        }
    }

    /** Returns {@link TreePage#checksum} for an encoded page. */
    static int checksum(List<ByteBuffer> encoded, List<Item> items) {
        var crc = new CRC32C();
        long rest = bytes(items);
        for (var buffer : encoded) {
            int used = (int) Math.min(rest, buffer.remaining());
            crc.update(buffer.slice(buffer.position(), used));
            rest -= used;
        }
        return (int) crc.getValue();
    }
}
