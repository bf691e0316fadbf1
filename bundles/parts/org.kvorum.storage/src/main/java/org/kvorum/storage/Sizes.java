// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import org.kvorum.api.storage.DatabaseStore;

/**
 * The size of etcd's database file with the records of the engine.
 *
 * @param keyBytes the size of the records in the bucket {@code key}; 0 if their pages are known, and included in the
 *     others
 * @param otherPages the pages of all other buckets and of the file itself
 * @param allocatedPages all pages of the file, including free ones
 */
record Sizes(long keyBytes, long otherPages, long allocatedPages) {
    static final long PAGE = 4096;
    private static final int PAGE_HEADER = 16;
    private static final long INLINE_MAX = PAGE / 4;
    private static final int BRANCH_FANOUT = 120;

    /**
     * Returns the sizes of the store: those of its file if it has etcd's format, otherwise the calculated ones.
     *
     * @param temporaryBytes the part of the file that a running defragmentation has added
     */
    static Sizes of(DatabaseStore store, SizeEstimate accounts, long temporaryBytes) {
        if (store.reclaimsByItself()) {
            return new Sizes(accounts.sizes().keyBytes, accounts.sizes().otherPages, 0);
        }
        return store.databaseSize()
                .map(file -> new Sizes(0, file.inUseBytes() / PAGE, (file.bytes() - temporaryBytes) / PAGE))
                .orElseGet(accounts::sizes);
    }

    /** Returns the bytes in use, including uncommitted writes. */
    long inUseBytes(long keyBytesPending) {
        return PAGE * (otherPages + pages(keyBytes + keyBytesPending));
    }

    /** Returns the size of the file, including uncommitted writes. */
    long allocatedBytes(long keyBytesPending) {
        return Math.max(PAGE * allocatedPages, inUseBytes(keyBytesPending));
    }

    /** Returns whether a bucket of this size has no pages of its own. */
    static boolean isInline(long bytes) {
        return bytes + PAGE_HEADER <= INLINE_MAX;
    }

    /** Returns the number of pages for a bucket's records. */
    static long pages(long bytes) {
        if (isInline(bytes)) {
            return 0;
        }
        long leaves = (bytes + PAGE - PAGE_HEADER - 1) / (PAGE - PAGE_HEADER);
        return leaves + leaves / BRANCH_FANOUT;
    }

    /** Returns the size of a small bucket in the page that it shares. */
    static long inlineBytes(long bytes) {
        return bytes + PAGE_HEADER + SizeEstimate.ELEMENT_HEADER;
    }
}
