// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.bytes.Bytes;

/**
 * Builds a tree from sorted records, and from pages that are already in the file. Keeps two pages for each level in
 * memory: one that takes elements, and the full one before it. So if the last page would be almost empty, both can
 * share their elements.
 */
final class TreeBuilder {
    /** A branch with one child would be useless. */
    private static final int CHILDREN_MIN = 2;

    /** Beyond this many pages, sharing saves less than 5 %, and only slows down reading. */
    private static final int PAIR_PAGES_MAX = 19;

    private final PageSink output;
    private final int pageBytes;

    /** The leaves, then the branches above them. */
    private final List<Level> levels = new ArrayList<>();

    private Bytes last = Bytes.EMPTY;

    TreeBuilder(PageSink output) {
        this.output = output;
        this.pageBytes = output.pageBytes();
        levels.add(new Level(0));
    }

    /** The unfinished pages of a level. */
    private final class Level {
        private final int height;
        private List<Item> full = List.of();
        private List<Item> open = new ArrayList<>();
        private long openBytes = Layout.PAGE_HEADER_BYTES;

        Level(int height) {
            this.height = height;
        }

        void add(Item item) {
            if (!open.isEmpty() && !hasSpace(item)) {
                write(full);
                full = open;
                open = new ArrayList<>();
                openBytes = Layout.PAGE_HEADER_BYTES;
            }
            open.add(item);
            openBytes += item.bytes();
        }

        private boolean hasSpace(Item item) {
            long together = openBytes + item.bytes();
            // as in etcd for ascending keys, a tenth of the page stays free for later changes
            if (together <= pageBytes * 9L / 10) {
                return true;
            }
            return height == 0 ? sharesOverflow(item, together) : open.size() < CHILDREN_MIN;
        }

        /**
         * Returns whether a large value shares the overflow pages of the others. Otherwise, with values of about one
         * and a half pages, a quarter of the file would be unused.
         */
        private boolean sharesOverflow(Item item, long together) {
            if (open.size() == 1) {
                return pairs(openBytes, item);
            }
            return together > pageBytes && together <= 4L * pageBytes && savesPage(openBytes, item);
        }

        boolean tooSmall() {
            return openBytes < pageBytes / 4 || (height > 0 && open.size() < CHILDREN_MIN);
        }

        /** Writes all pages. Returns {@code false} if the only one is too small, unless that is accepted. */
        boolean close(boolean smallAccepted) {
            if (!open.isEmpty() && tooSmall()) {
                if (!full.isEmpty()) {
                    share();
                } else if (!smallAccepted) {
                    return false;
                }
            }
            write(full);
            write(open);
            full = List.of();
            open = new ArrayList<>();
            openBytes = Layout.PAGE_HEADER_BYTES;
            return true;
        }

        /** Distributes the elements of both pages evenly, or joins them if they fit into one. */
        void share() {
            var all = new ArrayList<>(full);
            all.addAll(open);
            int min = height == 0 ? 1 : CHILDREN_MIN;
            long bytes = PageEncoder.bytes(all);
            int first = 0;
            if (bytes > pageBytes && all.size() >= 2 * min) {
                long half = 0;
                while (first < all.size() - min
                        && (first < min || half + all.get(first).bytes() / 2 < bytes / 2)) {
                    half += all.get(first++).bytes();
                }
            }
            full = List.copyOf(all.subList(0, first));
            open = new ArrayList<>(all.subList(first, all.size()));
            openBytes = PageEncoder.bytes(open);
        }

        private void write(List<Item> items) {
            if (!items.isEmpty()) {
                addChild(height, items.get(0).key(), page(items));
            }
        }

        long page(List<Item> items) {
            return output.page(height == 0 ? Layout.LEAF : Layout.BRANCH, items);
        }
    }

    /** Returns whether a second record joins a leaf of this size, because that saves a page. etcd always joins two. */
    boolean pairs(long leafBytes, Item second) {
        return pages(leafBytes + second.bytes()) <= PAIR_PAGES_MAX && savesPage(leafBytes, second);
    }

    private boolean savesPage(long leafBytes, Item item) {
        return pages(leafBytes + item.bytes()) < pages(leafBytes) + pages(Layout.PAGE_HEADER_BYTES + item.bytes());
    }

    private long pages(long size) {
        return PageEncoder.pages(size, pageBytes);
    }

    /**
     * Adds a record.
     *
     * @param flags the flags of the leaf element
     */
    void add(Bytes key, Bytes value, int flags) {
        if (key.isEmpty() || key.length() > Layout.KEY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a key of " + key.length() + " bytes: bbolt takes 1 to " + Layout.KEY_BYTES_MAX);
        }
        assert last.compareTo(key) < 0 : "keys come in order";
        last = key;
        levels.get(0).add(new Item(key, value, flags));
    }

    /**
     * Adds a page of the file, with everything below it.
     *
     * @param height the number of levels below the page; 0 for a leaf
     * @param key a lower limit of its keys, greater than all earlier keys
     * @param smallAccepted whether the pages before it may be almost empty
     * @return {@code false} if the last records before it need to share a page with its own; then add its content
     *     instead
     */
    boolean addPage(int height, Bytes key, long page, boolean smallAccepted) {
        for (int i = 0; i <= height && i < levels.size(); i++) {
            if (!levels.get(i).close(smallAccepted)) {
                return false;
            }
        }
        addChild(height, key, page);
        return true;
    }

    /**
     * Finishes a bucket and returns its value: the id of the root page, or an inline leaf.
     *
     * @param sequence the number that belongs to the bucket
     */
    Bytes finishBucket(long sequence) {
        var leaves = levels.get(0);
        boolean inline = levels.size() == 1 && leaves.full.isEmpty() && leaves.openBytes <= pageBytes / 4;
        return inline
                ? BucketValue.header(0, sequence).concat(PageEncoder.inline(leaves.open))
                : BucketValue.header(finish(), sequence);
    }

    /** Finishes the tree and returns the id of its root page. */
    long finish() {
        // the list may grow in this loop
        for (int i = 0; ; i++) {
            var level = levels.get(i);
            if (i > 0 && !level.full.isEmpty() && level.open.size() < CHILDREN_MIN) {
                level.share();
            }
            if (i == levels.size() - 1 && level.full.isEmpty()) {
                boolean oneChild = i > 0 && level.open.size() == 1;
                return oneChild ? level.open.get(0).link() : level.page(level.open);
            }
            // the last page of a level grows when records are appended later, so it may be small
            level.write(level.full);
            level.write(level.open);
        }
    }

    private void addChild(int height, Bytes key, long page) {
        while (levels.size() <= height + 1) {
            levels.add(new Level(levels.size()));
        }
        // the key is kept after its page is written: copy it, to release the request it belongs to
        levels.get(height + 1).add(new Item(key.compact(), Bytes.EMPTY, page));
    }
}
