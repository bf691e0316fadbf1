// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.util.Arrays;
import java.util.BitSet;

/**
 * The checksums of the pages of a file. bbolt's pages have no space for one, so they are kept in memory, and only their
 * total is stored ({@link Meta}). One thread changes them; a reader may ask for each page of a state that was published
 * to it.
 */
final class PageSums {
    private volatile int[] sums = new int[64];
    private long total;

    /** The ids of the pages of the newest state, without their overflow pages. */
    private final BitSet ids = new BitSet();

    /** Adds a page to the newest state. */
    void add(long id, int sum) {
        var known = sums;
        if (known.length <= id) {
            known = Arrays.copyOf(known, (int) Math.min(Integer.MAX_VALUE - Long.BYTES, id + id / 2));
            sums = known;
        }
        known[(int) id] = sum;
        ids.set((int) id);
        total += Integer.toUnsignedLong(sum);
    }

    /** Removes a page from the newest state. Its checksum stays for the readers of older states. */
    void remove(long id) {
        total -= Integer.toUnsignedLong(sums[(int) id]);
        ids.clear((int) id);
    }

    /** Returns the first page of the newest state from an id on; negative if there is none. Writer only. */
    int next(int from) {
        return ids.nextSetBit(from);
    }

    /** Returns whether a page of the newest state begins at the id. Writer only. */
    boolean has(int id) {
        return ids.get(id);
    }

    int of(int id) {
        return sums[id];
    }

    boolean matches(TreePage page) {
        var known = sums;
        return page.id() < known.length && known[(int) page.id()] == page.checksum();
    }

    /** Returns the sum of the checksums of all pages of the newest state. */
    long total() {
        return total;
    }
}
