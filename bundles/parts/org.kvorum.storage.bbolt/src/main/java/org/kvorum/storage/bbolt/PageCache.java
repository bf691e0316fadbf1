// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps some of the pages that were read repeatedly or written last. Each page has one possible slot, so no page needs
 * to be searched or ordered. Thread-safe.
 *
 * <p>A page of the file is written again only when no reader can need its old content, so the writer alone decides when
 * a cached page is obsolete.
 */
final class PageCache {
    static final PageCache NONE = new PageCache(0);

    private final AtomicReferenceArray<@Nullable TreePage> slots;

    /**
     * The ids of the pages in the slots, so that a search for another page does not need to read the page. May be late.
     */
    private final AtomicIntegerArray ids;

    /** The page that was read last without being kept, by slot. */
    private final AtomicIntegerArray candidates;

    /**
     * Creates an empty cache.
     *
     * @param pagesMax the maximum number of pages
     */
    PageCache(int pagesMax) {
        this.slots = new AtomicReferenceArray<>(Integer.highestOneBit(pagesMax));
        this.ids = new AtomicIntegerArray(slots.length());
        this.candidates = new AtomicIntegerArray(slots.length());
    }

    @Nullable
    TreePage find(long id) {
        return slots.length() == 0 || ids.getPlain(slot(id)) != (int) id ? null : inSlot(id);
    }

    private @Nullable TreePage inSlot(long id) {
        var page = slots.get(slot(id));
        return page != null && page.id() == id ? page : null;
    }

    /**
     * Keeps a page that was read, if it was the last one of its slot before, too. So a request for many keys does not
     * replace pages that are read often.
     */
    void offer(TreePage page) {
        if (slots.length() != 0 && candidates.getAndSet(slot(page.id()), (int) page.id()) == (int) page.id()) {
            keep(page);
        }
    }

    /** Keeps the page instead of another one. Pages with overflow pages are not kept, because they may be large. */
    void keep(TreePage page) {
        if (slots.length() != 0 && page.pages() == 1) {
            int slot = slot(page.id());
            slots.set(slot, page);
            ids.set(slot, (int) page.id());
        }
    }

    /** Drops the page, because the file now has other content there. */
    void drop(long id) {
        if (slots.length() != 0 && inSlot(id) != null) {
            slots.set(slot(id), null);
        }
    }

    private int slot(long id) {
        return (int) id & (slots.length() - 1);
    }
}
