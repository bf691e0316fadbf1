// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import org.kvorum.api.env.UnsupportedFormatException;

/**
 * The content of a meta page.
 *
 * @param pageSize the size of a page in bytes
 * @param root the root page of the tree of all buckets
 * @param freelist the page with the list of free pages, or {@link #NO_FREELIST}
 * @param end the number of pages; all used pages have lower ids
 * @param transaction the number of the transaction that wrote it; the valid meta page with the higher one is used
 * @param seal the total of the checksums of all used pages ({@link PageSums}), or {@link #NO_SEAL}. It follows bbolt's
 *     fields, with a checksum over both. bbolt ignores it, and fills its place with zeros when it writes the meta page.
 *     Other negative values are reserved for later formats
 */
record Meta(int pageSize, long root, long freelist, long end, long transaction, long seal) {
    /** The size from the start of the page to the end of the seal and its checksum. */
    static final int BYTES = Layout.PAGE_HEADER_BYTES + 80;

    /** The end of bbolt's fields. */
    static final int SEAL_AT = Layout.PAGE_HEADER_BYTES + 64;

    static final long NO_SEAL = -1;

    static final long NO_FREELIST = -1;

    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final int CHECKED_BYTES = 56;
    private static final int SEALED_BYTES = 72;
    private static final long FNV_OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /** Creates the content for a file without a list of free pages. They are those that no tree uses. */
    Meta(int pageSize, long root, long end, long transaction, long seal) {
        this(pageSize, root, NO_FREELIST, end, transaction, seal);
    }

    /** Returns the meta page with this id, up to {@link #BYTES}. */
    byte[] encode(long id) {
        var page = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        page.putLong(id).putShort((short) Layout.META).putShort((short) 0).putInt(0);
        page.putInt(MAGIC).putInt(VERSION).putInt(pageSize).putInt(0);
        page.putLong(root).putLong(0);
        page.putLong(freelist).putLong(end).putLong(transaction);
        page.putLong(checksum(page, CHECKED_BYTES));
        page.putLong(seal);
        page.putLong(checksum(page, SEALED_BYTES));
        return page.array();
    }

    /**
     * Decodes a meta page.
     *
     * @throws CorruptPageException if it is not valid
     * @throws UnsupportedFormatException if it is valid, but has another version
     */
    static Meta decode(ByteBuffer page, Path file) throws CorruptPageException, UnsupportedFormatException {
        int magic = page.getInt(16);
        long found = page.getLong(Layout.PAGE_HEADER_BYTES + CHECKED_BYTES);
        if (magic != MAGIC) {
            throw new CorruptPageException(16, "magic number is " + Integer.toHexString(magic));
        }
        if (found != checksum(page, CHECKED_BYTES)) {
            throw new CorruptPageException(Layout.PAGE_HEADER_BYTES + CHECKED_BYTES, "checksum does not match");
        }
        requireKnownVersion(page, file);
        boolean sealed = page.getLong(SEAL_AT + Long.BYTES) == checksum(page, SEALED_BYTES);
        if (!sealed && (page.getLong(SEAL_AT) != 0 || page.getLong(SEAL_AT + Long.BYTES) != 0)) {
            // Otherwise corruption here would turn off the check of all other pages.
            throw new CorruptPageException(
                    SEAL_AT, "the checksum of Kvorum's extension of the meta page does not match");
        }
        if (sealed && page.getLong(SEAL_AT) < NO_SEAL) {
            throw new UnsupportedFormatException(file, "the format of its page checksums is unknown");
        }
        return new Meta(
                page.getInt(24),
                page.getLong(32),
                page.getLong(48),
                page.getLong(56),
                page.getLong(64),
                sealed ? page.getLong(SEAL_AT) : NO_SEAL);
    }

    /** Rejects a page that has the magic number of bbolt, and another version. */
    static void requireKnownVersion(ByteBuffer page, Path file) throws UnsupportedFormatException {
        int version = page.getInt(20);
        if (page.getInt(16) == MAGIC && version != VERSION) {
            throw new UnsupportedFormatException(
                    file, "the bbolt version is " + Integer.toUnsignedString(version) + ", not " + VERSION);
        }
    }

    /** Computes the FNV-1a checksum. */
    private static long checksum(ByteBuffer page, int bytes) {
        long hash = FNV_OFFSET_BASIS;
        for (int i = 0; i < bytes; i++) {
            hash = (hash ^ (page.get(Layout.PAGE_HEADER_BYTES + i) & 0xff)) * FNV_PRIME;
        }
        return hash;
    }
}
