// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;

/**
 * Knows which pages of a file are free. A page that a transaction removes from the trees becomes free when no reader
 * sees an older state, and not before the next transaction. So after a crash, the state before the last transaction is
 * still complete. Used by the writer only.
 *
 * <p>The delayed reuse of pages follows bbolt's freelist.
 */
final class PageSpace {
    /** About the number of pages below a branch of leaves. A start reads all of them if the branch has changed. */
    private static final int BRANCH_WEIGHT = 256;

    /** The pages of the newest state. */
    private final BitSet used;

    /** The used pages, and those that older states still need. */
    private final BitSet taken;

    private final PageSums sums;

    /** The pages of the newest state that were written after the last {@link PageHint}. */
    private final BitSet unhinted = new BitSet();

    /** About how many pages a start has to read in spite of the last hint. */
    private long unhintedPages;

    /** No page before this one is allocated. */
    private int floor;

    private final Deque<Removed> removed = new ArrayDeque<>();
    private List<Run> removing = new ArrayList<>();

    /** No free run of at least the key's length begins before the value. */
    private final TreeMap<Integer, Integer> searched = new TreeMap<>();

    /** Pages from {@code start} (inclusive) to {@code end} (exclusive). */
    private record Run(int start, int end) {}

    private record Removed(long transaction, List<Run> pages) {}

    /**
     * Creates the space.
     *
     * @param used the pages that the trees use
     * @param sums their checksums, which this object keeps up to date
     * @param unhintedPages how many of the pages were read to learn that
     */
    PageSpace(BitSet used, PageSums sums, long unhintedPages) {
        this.unhintedPages = unhintedPages;
        this.sums = sums;
        this.used = used;
        used.set(0, (int) Layout.FIRST_PAGE);
        this.taken = (BitSet) used.clone();
    }

    /** Returns the number of pages that the file needs. */
    int end() {
        return taken.length();
    }

    /** Takes the first free run of pages, or new ones at the end of the file. */
    int allocate(int pages) {
        var from = searched.floorEntry(pages);
        int start = taken.nextClearBit(Math.max(floor, from == null ? 0 : from.getValue()));
        int next = taken.nextSetBit(start);
        while (next >= 0 && next - start < pages) {
            start = taken.nextClearBit(next);
            next = taken.nextSetBit(start);
        }
        taken.set(start, start + pages);
        used.set(start, start + pages);
        searched.put(pages, start + pages);
        return start;
    }

    /** Records the checksum of an allocated page. */
    void written(int id, int pages, boolean leaf, int checksum) {
        sums.add(id, checksum);
        unhinted.set(id);
        unhintedPages += leaf ? pages : BRANCH_WEIGHT;
    }

    PageSums sums() {
        return sums;
    }

    /** Returns the number of pages that a page of the newest state takes, with its overflow pages. */
    int length(int id) {
        int next = id + 1;
        while (used.get(next) && !sums.has(next)) {
            next++;
        }
        return next - id;
    }

    /** Returns about how many pages a start has to read in spite of the last hint. */
    long unhintedPages() {
        return unhintedPages;
    }

    /** Records that a hint has all pages of the newest state. */
    void hinted() {
        unhinted.clear();
        unhintedPages = 0;
    }

    /** Returns the total of the checksums of the newest state. */
    long seal() {
        return sums.total();
    }

    /** Leaves the free pages before this one free until the end of the transaction. */
    void allocateOnlyFrom(int first) {
        floor = first;
    }

    int firstFree() {
        return taken.nextClearBit(0);
    }

    /** Returns the id after a number of used pages from the first one on; the largest id if there are fewer. */
    int afterUsed(int first, int pages) {
        int next = first;
        for (int i = 0; i < pages; i++) {
            next = used.nextSetBit(next) + 1;
            if (next == 0) {
                return Integer.MAX_VALUE;
            }
        }
        return next;
    }

    /** Removes a page with its overflow pages from the newest state. */
    void remove(TreePage page) {
        int id = (int) page.id();
        var run = new Run(id, id + page.pages());
        used.clear(run.start(), run.end());
        sums.remove(id);
        if (unhinted.get(id)) {
            unhinted.clear(id);
            unhintedPages -= page.leaf() ? page.pages() : BRANCH_WEIGHT;
        }
        removing.add(run);
    }

    /** Ends the transaction that has removed pages. */
    void committed(long transaction) {
        if (floor != 0) {
            floor = 0;
            searched.clear();
        }
        if (!removing.isEmpty()) {
            removed.add(new Removed(transaction, removing));
            removing = new ArrayList<>();
        }
    }

    /** Frees the pages that no state from this transaction on needs. */
    void free(long oldestTransaction) {
        while (!removed.isEmpty() && removed.element().transaction() <= oldestTransaction) {
            removed.remove().pages().forEach(run -> taken.clear(run.start(), run.end()));
            searched.clear();
        }
    }

    /** Returns the number of pages before the end that no state needs. */
    int freePages() {
        return end() - taken.cardinality();
    }

    /** Returns the number of pages in use. */
    int usedPages() {
        return used.cardinality();
    }

    /**
     * Returns a page id such that the used pages from it to the end of the file fit into the free pages before it, and
     * are not more than the maximum.
     */
    int tail(int pagesMax) {
        int start = taken.length();
        int freeBefore = start - taken.cardinality();
        for (int moved = 1; moved <= pagesMax; moved++) {
            int last = used.previousSetBit(start - 1);
            freeBefore -= start - 1 - last;
            if (freeBefore < moved) {
                break;
            }
            start = last;
        }
        return start;
    }
}
