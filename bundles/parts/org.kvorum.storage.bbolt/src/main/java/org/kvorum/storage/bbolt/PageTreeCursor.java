// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/** Iterates over the records of a tree. */
final class PageTreeCursor {

    private final PageFile pages;
    private final Bytes to;

    /** The branches from the parent of the current leaf up to the root; empty if no other leaf follows. */
    private final Deque<Branch> branches = new ArrayDeque<>();

    /** The next leaves, which were read in one block. */
    private final Deque<TreePage> block = new ArrayDeque<>();

    /** The number of successive leaves so far. The next block has half as many. */
    private int successive = 1;

    /** The length of the last leaf that was read on its own. */
    private int leafPages = 1;

    /**
     * Receives all leaves, one after the other; {@code null} if each needs memory of its own, because records must stay
     * valid.
     */
    private final @Nullable PageBuffer buffer;

    private TreePage leaf;
    private int index;

    /** The index after the last record of the leaf that belongs to the range. */
    private int end;

    private static final class Branch {
        private final TreePage page;
        private int next;

        Branch(TreePage page, int next) {
            this.page = page;
            this.next = next;
        }
    }

    /**
     * Creates a cursor before the first record of the range.
     *
     * @param from the first key, inclusive
     * @param to the end, exclusive; empty for no end
     */
    PageTreeCursor(PageFile pages, TreePage root, Bytes from, Bytes to) throws IOException {
        this(pages, root, from, to, null);
    }

    private PageTreeCursor(PageFile pages, TreePage root, Bytes from, Bytes to, @Nullable PageBuffer buffer)
            throws IOException {
        this.pages = pages;
        this.to = to;
        this.buffer = buffer;
        leaf = descend(root, from);
        enter(leaf.firstFrom(from));
    }

    /**
     * Creates a cursor whose keys and values are only valid until it moves, because it reads all leaves into the same
     * memory.
     */
    static PageTreeCursor overwriting(PageFile pages, TreePage root, Bytes from, Bytes to, PageBuffer buffer)
            throws IOException {
        return new PageTreeCursor(pages, root, from, to, buffer);
    }

    private TreePage read(long id) throws IOException {
        if (buffer == null) {
            return pages.read(id);
        }
        // these pages are overwritten
        block.clear();
        var page = pages.read(id, buffer, leafPages);
        if (page.leaf()) {
            leafPages = page.pages();
        }
        return page;
    }

    private TreePage descend(TreePage top, Bytes from) throws IOException {
        var page = top;
        while (!page.leaf()) {
            int child = page.childFor(from);
            branches.push(new Branch(page, child + 1));
            page = read(page.child(child));
        }
        return page;
    }

    /** Places the cursor before a record of the leaf. */
    private void enter(int first) {
        index = first - 1;
        end = leaf.count();
        // Only the last leaf of the range has keys to compare.
        if (end > 0 && !to.isEmpty() && leaf.compareKey(end - 1, to) >= 0) {
            end = leaf.firstFrom(to);
            branches.clear();
        }
    }

    /** Moves to the next record; {@code false} at the end. */
    boolean next() throws IOException {
        while (index + 1 >= end) {
            if (!nextLeaf()) {
                return false;
            }
        }
        index++;
        return true;
    }

    /**
     * Moves to the record with the key, and returns whether there is one. Otherwise, the cursor is before the next
     * record.
     *
     * @param key not less than that of the current record, and below the end of the range
     */
    boolean find(Bytes key) throws IOException {
        int next = index + 1;
        if (next < end && leaf.compareKey(next, key) == 0) {
            index = next;
            return true;
        }
        if (end == 0 || leaf.compareKey(end - 1, key) < 0) {
            moveToLeafOf(key);
        }
        next = end > 0 && leaf.compareKey(0, key) >= 0 ? 0 : leaf.firstFrom(key);
        boolean found = next < end && leaf.compareKey(next, key) == 0;
        index = found ? next : next - 1;
        return found;
    }

    /** Moves to the leaf in whose range the key lies, unless that is the current one. */
    private void moveToLeafOf(Bytes key) throws IOException {
        Branch turn = null;
        for (var branch : branches) {
            if (branch.next < branch.page.count() && branch.page.compareKey(branch.next, key) <= 0) {
                turn = branch;
            }
        }
        if (turn != null) {
            boolean follows = turn.page.compareKey(turn.next, key) == 0;
            moveTo(turn, follows ? turn.next : turn.page.childFor(key), key);
        }
    }

    private boolean nextLeaf() throws IOException {
        for (var branch : branches) {
            if (branch.next < branch.page.count()) {
                moveTo(branch, branch.next, Bytes.EMPTY);
                return true;
            }
        }
        return false;
    }

    /** Moves to the leaf in whose range the key lies, below a later child of the branch. */
    private void moveTo(Branch branch, int child, Bytes key) throws IOException {
        boolean aboveLeaves = branches.element() == branch;
        while (branches.element() != branch) {
            branches.pop();
        }
        boolean follows = child == branch.next;
        successive = follows ? successive : 1;
        leaf = follows && aboveLeaves ? leafBelow(branch) : descend(read(branch.page.child(child)), key);
        branch.next = child + 1;
        enter(0);
    }

    /**
     * Returns the leaf that follows the current one. Reads more and more leaves at a time, as long as they lie close
     * together.
     */
    private TreePage leafBelow(Branch branch) throws IOException {
        long id = branch.page.child(branch.next);
        while (!block.isEmpty() && block.element().id() != id) {
            block.remove();
        }
        successive++;
        if (block.isEmpty()) {
            int last = to.isEmpty() ? branch.page.count() - 1 : branch.page.childFor(to);
            int pageSize = pages.meta().pageSize();
            int countMax = Math.max(1, Math.min(last + 1 - branch.next, successive / 2));
            var next = Block.of(
                    branch.page,
                    branch.next,
                    pages.meta().end(),
                    countMax,
                    Math.max(1, PageBuffer.BLOCK_BYTES_MAX / pageSize));
            if (next.count() == 1) {
                // may be in the cache
                return read(id);
            }
            block.addAll(buffer == null ? pages.read(next) : pages.read(next, buffer));
        }
        return block.remove();
    }

    /** Returns the leaf with the current record, which is the one at {@link #index()}. */
    TreePage leaf() {
        return leaf;
    }

    int index() {
        return index;
    }

    /** Passes on the keys of all other records. */
    void forEachRemaining(Consumer<Bytes> consumer) throws IOException {
        while (next()) {
            consumer.accept(leaf().key(index()));
        }
    }
}
