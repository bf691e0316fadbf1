// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

/**
 * Children of a branch that lie close together in the file, so that one read gets them all.
 *
 * @param branch their parent
 * @param first the index of the first child
 * @param count the number of children, at least 1
 * @param pages the number of pages to read, from the first child on. The last child may have overflow pages behind them
 */
record Block(TreePage branch, int first, int count, int pages) {
    /**
     * The largest distance of neighbours, in pages. A branch does not show whether overflow pages or foreign ones lie
     * between them.
     */
    private static final int DISTANCE_MAX = 8;

    /**
     * Returns the longest block that begins with a child.
     *
     * @param end the number of pages of the file
     * @param countMax positive, and not beyond the last child
     * @param pagesMax positive
     */
    static Block of(TreePage branch, int first, long end, int countMax, int pagesMax) {
        int count = 0;
        int pages = 0;
        while (count < countMax) {
            int distance = distance(branch, first + count, end);
            int length = Math.max(1, distance);
            if (pagesMax < pages + length) {
                break;
            }
            pages += length;
            count++;
            if (distance == 0) {
                break;
            }
        }
        return new Block(branch, first, Math.max(1, count), Math.max(1, pages));
    }

    /** Returns the number of pages from a child to the next one; 0 if that does not follow closely. */
    private static int distance(TreePage branch, int child, long end) {
        if (child + 1 == branch.count() || Long.compareUnsigned(branch.child(child + 1), end) >= 0) {
            return 0;
        }
        long distance = branch.child(child + 1) - branch.child(child);
        return 0 < distance && distance <= DISTANCE_MAX ? (int) distance : 0;
    }

    /** Returns the page id of a child, counted from the start of the block. */
    long id(int index) {
        return branch.child(first + index);
    }
}
