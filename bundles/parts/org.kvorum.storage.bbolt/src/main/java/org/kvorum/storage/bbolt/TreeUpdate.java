// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.util.function.Consumer;
import org.kvorum.bytes.Bytes;

/**
 * Builds the next state of a tree. Pages without changes stay in the file where they are; only the others are read and
 * written again.
 */
final class TreeUpdate {
    /** The ids of the pages that are written again although they have no changes; {@code to} is exclusive. */
    record Moved(long from, long to) {
        static final Moved NONE = new Moved(0, 0);

        boolean isEmpty() {
            return to <= from;
        }

        boolean contains(long id) {
            return from <= id && id < to;
        }
    }

    private final PageFile pages;
    private final Consumer<TreePage> removed;
    private final TreeBuilder target;
    private final TreeChanges changes;
    private final int flags;
    private final Moved moved;

    /**
     * Creates an update.
     *
     * @param pages the current state of the file
     * @param removed receives the pages that the next state does not use
     * @param flags the flags of new records
     */
    TreeUpdate(
            PageFile pages,
            Consumer<TreePage> removed,
            TreeBuilder target,
            TreeChanges changes,
            int flags,
            Moved moved) {
        this.pages = pages;
        this.removed = removed;
        this.target = target;
        this.changes = changes;
        this.flags = flags;
        this.moved = moved;
    }

    /** Adds the records of a tree with their changes to the target. */
    void apply(long root) throws IOException {
        var page = pages.read(root);
        var key = page.count() == 0 ? Bytes.EMPTY : page.key(0);
        visit(page, key, height(pages, page), Bytes.EMPTY);
    }

    /** Writes the next state of a bucket, which need not exist, and returns its value for the root tree. */
    static Bytes bucket(
            PageFile pages, Bytes name, TreeChanges changes, PageSink output, Consumer<TreePage> removed, Moved moved)
            throws IOException {
        var old = pages.bucket(name);
        var builder = new TreeBuilder(output);
        var update = new TreeUpdate(pages, removed, builder, changes, 0, moved);
        if (old == null) {
            update.mergeRest(Bytes.EMPTY);
        } else if (old.inline() != null) {
            update.merge(old.inline(), Bytes.EMPTY);
        } else {
            update.apply(old.root());
        }
        return builder.finishBucket(old == null ? 0 : old.sequence());
    }

    /** Returns the number of levels below a page. */
    static int height(PageFile pages, TreePage root) throws IOException {
        int height = 0;
        for (var page = root; !page.leaf(); page = pages.read(page.child(0))) {
            height++;
        }
        return height;
    }

    /**
     * Adds a page that has changes, or that cannot be used as it is.
     *
     * @param key the key of the page in its parent
     * @param to the upper limit of its keys, exclusive; empty for no limit
     */
    private void visit(TreePage page, Bytes key, int height, Bytes to) throws IOException {
        if (page.leaf()) {
            if (canStay(page, to) && target.addPage(0, key, page.id(), page.pages() > 1)) {
                mergeRest(to);
            } else {
                removed.accept(page);
                merge(page, to);
            }
            return;
        }
        removed.accept(page);
        for (int i = 0; i < page.count(); i++) {
            var next = i + 1 < page.count() ? page.key(i + 1) : to;
            long child = page.child(i);
            boolean changed = changes.hasNext(next) || moves(child, height - 1);
            if (changed || !target.addPage(height - 1, page.key(i), child, false)) {
                visit(pages.read(child), page.key(i), height - 1, next);
            }
        }
    }

    /**
     * Returns whether all changes come after the last record of a leaf that is full. So appended records do not move
     * large values before them, except once to form a pair.
     */
    private boolean canStay(TreePage leaf, Bytes to) {
        if (leaf.count() == 0 || moved.contains(leaf.id())) {
            return false;
        }
        if (leaf.count() == 1 && changes.hasNext(to)) {
            var next = changes.peek();
            var value = next.value();
            if (value != null && target.pairs(leaf.usedBytes(), new Item(next.key(), value, flags))) {
                return false;
            }
        }
        boolean full = leaf.usedBytes() >= pages.meta().pageSize() * 3 / 4;
        return full
                && (!changes.hasNext(Bytes.EMPTY)
                        || leaf.compareKey(leaf.count() - 1, changes.peek().key()) < 0);
    }

    /** Returns whether the page or one below it must be moved. */
    private boolean moves(long id, int height) throws IOException {
        if (moved.isEmpty()) {
            return false;
        }
        if (moved.contains(id)) {
            return true;
        }
        if (height > 0) {
            var page = pages.read(id);
            for (int i = 0; i < page.count(); i++) {
                if (moves(page.child(i), height - 1)) {
                    return true;
                }
            }
        }
        return false;
    }

    private void merge(TreePage leaf, Bytes to) {
        for (int i = 0; i < leaf.count(); i++) {
            while (changes.hasNext(to) && leaf.compareKey(i, changes.peek().key()) > 0) {
                add(changes.next());
            }
            if (changes.hasNext(to) && leaf.compareKey(i, changes.peek().key()) == 0) {
                add(changes.next());
            } else {
                var item = leaf.item(i);
                target.add(item.key(), item.value(), (int) item.link());
            }
        }
        mergeRest(to);
    }

    private void mergeRest(Bytes to) {
        while (changes.hasNext(to)) {
            add(changes.next());
        }
    }

    private void add(TreeChanges.Change change) {
        var value = change.value();
        if (value != null) {
            target.add(change.key(), value, flags);
        }
    }
}
