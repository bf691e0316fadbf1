// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.mvstore;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.Page;
import org.kvorum.api.storage.Scrubbed;
import org.kvorum.bytes.Bytes;

/**
 * Verifies pages of a tree in the file. MVStore cannot be asked to do that: it keeps the root, and the inner pages that
 * it has written, in memory. One object serves one step.
 */
final class PageScrub {
    private final MvFile file;
    private final Bytes from;
    private final long bytesMax;
    private long bytes;

    /** The size of the leaves alone. Each step reads the pages above its first leaf again. */
    private long leafBytes;

    PageScrub(MvFile file, Bytes from, long bytesMax) {
        this.file = file;
        this.from = from;
        this.bytesMax = bytesMax;
    }

    /** @throws MVStoreException if a page is damaged */
    Scrubbed run(Page<Bytes, Bytes> root) {
        var next = DataUtils.isPageSaved(root.getPos()) ? walk(root) : Bytes.EMPTY;
        return new Scrubbed(bytes, next);
    }

    /** Returns the key at which to continue; empty if all below the page is verified. */
    private Bytes walk(Page<Bytes, Bytes> page) {
        verify(page);
        for (int i = 0; !page.isLeaf() && i <= page.getKeyCount(); i++) {
            if (i < page.getKeyCount() && page.getKey(i).compareTo(from) <= 0) {
                continue;
            }
            var next = i > 0 && bytesMax <= leafBytes ? page.getKey(i - 1) : walk(page.getChildPage(i));
            if (!next.isEmpty()) {
                return next;
            }
        }
        return Bytes.EMPTY;
    }

    /** Compares the page in the file with the one in memory, and verifies the checksums of its keys and values. */
    private void verify(Page<Bytes, Bytes> page) {
        var stored = file.readPage(page.getPos());
        bytes += stored.limit();
        leafBytes += page.isLeaf() ? stored.limit() : 0;
        try {
            if (!hasHeaderOf(page, stored) || !(page.isLeaf() || hasChildrenOf(page, stored))) {
                throw MvFile.corrupt("the page at " + Long.toHexString(page.getPos()) + " has changed");
            }
            var storage = BytesType.INSTANCE.createStorage(page.getKeyCount());
            BytesType.INSTANCE.read(stored, storage, storage.length);
            if (page.isLeaf()) {
                BytesType.INSTANCE.read(stored, storage, storage.length);
            }
        } catch (BufferUnderflowException e) {
            throw MvFile.corrupt("the page at " + Long.toHexString(page.getPos()) + " ends early: " + e);
        }
    }

    private static boolean hasHeaderOf(Page<Bytes, Bytes> page, ByteBuffer stored) {
        int check = DataUtils.getCheckValue(DataUtils.getPageChunkId(page.getPos()))
                ^ DataUtils.getCheckValue(DataUtils.getPageOffset(page.getPos()))
                ^ DataUtils.getCheckValue(stored.getInt());
        return stored.getShort() == (short) check
                // the number of the page in its chunk
                && DataUtils.readVarInt(stored) >= 0
                && DataUtils.readVarInt(stored) == page.getMapId()
                && DataUtils.readVarInt(stored) == page.getKeyCount()
                && stored.get() == (page.isLeaf() ? DataUtils.PAGE_TYPE_LEAF : DataUtils.PAGE_TYPE_NODE);
    }

    private static boolean hasChildrenOf(Page<Bytes, Bytes> page, ByteBuffer stored) {
        boolean same = true;
        for (int i = 0; i <= page.getKeyCount(); i++) {
            same &= stored.getLong() == page.getChildPagePos(i);
        }
        long records = 0;
        for (int i = 0; i <= page.getKeyCount(); i++) {
            records += DataUtils.readVarLong(stored);
        }
        return same && records == page.getTotalCount();
    }
}
