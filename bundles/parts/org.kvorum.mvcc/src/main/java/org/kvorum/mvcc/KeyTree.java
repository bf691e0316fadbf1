// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.HeapArrays;

/**
 * The writer's side of the index: a B+tree with immutable published versions (copy-on-write). Nodes created since the
 * last {@link #freeze()} are changed in place; other nodes are copied first, together with the path to them. Another
 * value of an existing key changes only its entry. One thread.
 */
final class KeyTree {
    /** The key length that {@link org.kvorum.spi.storage.Store#memoryBytesPerWrite} includes. */
    private static final int SHORT_KEY_BYTES = 64;

    private static final int FANOUT = IndexNode.FANOUT;

    private IndexNode root;
    private long edit;
    private long bytes;
    private long longKeyBytes;

    /** Creates an empty tree. */
    KeyTree() {
        this.root = IndexNode.empty();
        this.edit = root.edit + 1;
    }

    /** Estimates the heap size of the index, with the history. */
    long bytes() {
        return bytes;
    }

    /** Returns the total length by which the existing keys exceed a short key. */
    long longKeyBytes() {
        return longKeyBytes;
    }

    private static long excess(KeyEntry entry) {
        return entry.isLive() ? Math.max(0, HeapArrays.bytes(entry.key().length) - SHORT_KEY_BYTES) : 0;
    }

    /** Returns the root with all changes so far. Later changes may modify it. */
    IndexNode root() {
        return root;
    }

    /** Returns the root as an immutable version for readers. */
    IndexNode freeze() {
        edit++;
        return root;
    }

    /**
     * Adds a change of a key, and returns its entry.
     *
     * @param entry the current entry of the key, {@code null} if there is none
     */
    KeyEntry add(@Nullable KeyEntry entry, KeyState change) {
        if (entry == null) {
            insert(change);
            return change;
        }
        long heapBefore = entry.bytes();
        long sizeBefore = entry.liveBytes();
        var changed = entry.with(change);
        bytes += changed.bytes() - heapBefore;
        if (changed == entry) {
            resize(entry.keyBytes(), entry.liveBytes() - sizeBefore);
        } else {
            longKeyBytes += excess(changed) - excess(entry);
            put(changed);
        }
        return changed;
    }

    /** Adds the entry of a key that has none. */
    void insert(KeyEntry entry) {
        bytes += entry.bytes();
        longKeyBytes += excess(entry);
        put(entry);
    }

    /** Replaces the entry of a key. */
    void replace(KeyEntry entry, KeyEntry by) {
        bytes += by.bytes() - entry.bytes();
        put(by);
    }

    /** Adds to the sizes of all nodes with the key, also to those in published versions. */
    private void resize(Bytes key, long growth) {
        if (growth == 0) {
            return;
        }
        var node = root;
        node.liveBytes += growth;
        while (node instanceof IndexBranch branch) {
            node = branch.children[branch.childFor(key)];
            node.liveBytes += growth;
        }
    }

    /** Inserts the entry, or replaces the entry of the same key. */
    private void put(KeyEntry entry) {
        root = root.editable(edit);
        var split = put(root, entry, entry.keyBytes());
        if (split != null) {
            root = IndexBranch.over(edit, root, firstKey(split), split);
        }
    }

    /** Removes the entry of the key, which must exist. */
    void remove(Bytes key) {
        root = root.editable(edit);
        remove(root, key);
        while (root instanceof IndexBranch branch && branch.size == 1) {
            root = branch.children[0];
        }
        if (root.size == 0 && root instanceof IndexBranch) {
            root = new IndexLeaf(edit, new KeyEntry[0], 0, 0, 0);
        }
    }

    /** Returns the new node if the old one was full and had to be split. */
    private @Nullable IndexNode put(IndexNode node, KeyEntry entry, Bytes key) {
        return node instanceof IndexBranch branch
                ? putBelow(branch, entry, key)
                : putInto((IndexLeaf) node, entry, key);
    }

    private @Nullable IndexLeaf putInto(IndexLeaf leaf, KeyEntry entry, Bytes key) {
        int at = leaf.search(key);
        if (at >= 0) {
            leaf.set(at, entry);
            return null;
        }
        int place = -1 - at;
        if (leaf.size < FANOUT) {
            leaf.insert(place, entry);
            return null;
        }
        // Keys that arrive in order fill their leaves; otherwise split in the middle, to leave space on both sides.
        var right = leaf.splitAt(place == FANOUT ? FANOUT : FANOUT / 2);
        if (place <= leaf.size && place < FANOUT) {
            leaf.insert(place, entry);
        } else {
            right.insert(place - leaf.size, entry);
        }
        return right;
    }

    private @Nullable IndexBranch putBelow(IndexBranch branch, KeyEntry entry, Bytes key) {
        int at = branch.childFor(key);
        var child = branch.children[at].editable(edit);
        branch.children[at] = child;
        long bytesBefore = child.liveBytes;
        var split = put(child, entry, key);
        branch.recount(at, bytesBefore);
        if (split == null) {
            return null;
        }
        int place = at + 1;
        if (branch.size < FANOUT) {
            branch.insert(place, firstKey(split), split);
            return null;
        }
        var right = branch.splitAt(place == FANOUT ? FANOUT - 1 : FANOUT / 2);
        if (place <= branch.size && place < FANOUT) {
            branch.insert(place, firstKey(split), split);
        } else {
            right.insert(place - branch.size, firstKey(split), split);
        }
        return right;
    }

    private void remove(IndexNode node, Bytes key) {
        if (node instanceof IndexLeaf leaf) {
            int at = leaf.search(key);
            bytes -= leaf.entries[at].bytes();
            longKeyBytes -= excess(leaf.entries[at]);
            leaf.remove(at);
            return;
        }
        var branch = (IndexBranch) node;
        int at = branch.childFor(key);
        var child = branch.children[at].editable(edit);
        branch.children[at] = child;
        long bytesBefore = child.liveBytes;
        remove(child, key);
        branch.recount(at, bytesBefore);
        if (child.size == 0) {
            branch.remove(at);
            return;
        }
        if (0 < at && key.equals(Bytes.wrap(branch.from[at]))) {
            // The key may be large, and is no longer counted.
            branch.from[at] = firstKey(child);
            branch.createHeads(branch.from.length);
        }
        if (child.size < FANOUT / 4) {
            join(branch, at);
        }
    }

    /** Merges a small child with a neighbour if the result still has space to grow. */
    private void join(IndexBranch branch, int at) {
        int left = at + 1 < branch.size ? at : at - 1;
        if (left < 0) {
            return;
        }
        var one = branch.children[left];
        var other = branch.children[left + 1];
        if (one.size + other.size > FANOUT * 3 / 4) {
            return;
        }
        var between = branch.from[left + 1];
        IndexNode joined = one instanceof IndexLeaf leaf
                ? IndexLeaf.joined(edit, leaf, (IndexLeaf) other)
                : IndexBranch.joined(edit, (IndexBranch) one, between, (IndexBranch) other);
        branch.remove(left + 1);
        branch.children[left] = joined;
        branch.recount(left, one.liveBytes);
    }

    private static byte[] firstKey(IndexNode node) {
        IndexNode first = node;
        while (first instanceof IndexBranch branch) {
            first = branch.children[0];
        }
        return ((IndexLeaf) first).entries[0].key();
    }
}
