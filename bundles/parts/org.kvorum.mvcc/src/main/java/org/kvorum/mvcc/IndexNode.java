// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;

/**
 * A node of the index. It belongs to the edit that created it, and its keys never change once that edit is published;
 * entries may (see {@link KeyEntry}).
 *
 * <p>Every node stores the number and size of the existing keys below it, so that they are known without visiting the
 * keys, and parts with only deleted keys are skipped.
 *
 * <p>The keys are scattered over the heap, and reading one is the most expensive part of a search. Therefore a node
 * stores the common prefix of its keys, and the four bytes after the prefix (the head) of each key in one array. A
 * search compares heads and usually reads only one key, the one it finds.
 */
abstract sealed class IndexNode permits IndexLeaf, IndexBranch {
    /** The maximum number of children of a branch, and of entries in a leaf. */
    static final int FANOUT = 64;

    static final byte[] NO_KEY = {};

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private static final int[] NO_HEADS = {};

    /** The edit that may change the node in place. */
    final long edit;

    int size;
    int live;

    /**
     * The size in bytes of the existing keys below this node, with their values. In a published node, it may include
     * newer changes.
     */
    long liveBytes;

    /** The length of a prefix that all keys share; the keys may have more in common. */
    private int prefix;

    /** A key with the common prefix. Never a removed one, whose memory is no longer counted. */
    private byte[] sample = NO_KEY;

    /** The heads of the keys: the four bytes after the prefix, as numbers in the same order. */
    private int[] heads;

    /** Creates a node without heads. */
    IndexNode(long edit, int size, int live, long liveBytes) {
        this.edit = edit;
        this.size = size;
        this.live = live;
        this.liveBytes = liveBytes;
        this.heads = NO_HEADS;
    }

    /** Receives entries in key order; returns whether to continue. */
    interface Visitor {
        boolean visit(KeyEntry entry);
    }

    static IndexNode empty() {
        return new IndexLeaf(0, new KeyEntry[0], 0, 0, 0);
    }

    /** Returns the entry of the key, {@code null} if there is none. */
    @Nullable
    final KeyEntry find(Bytes key) {
        IndexNode node = this;
        while (node instanceof IndexBranch branch) {
            node = branch.children[branch.childFor(key)];
        }
        var leaf = (IndexLeaf) node;
        int at = leaf.search(key);
        return at < 0 ? null : leaf.entries[at];
    }

    /** Returns the entry of the key if the key exists, otherwise {@code null}. */
    @Nullable
    final KeyEntry findLive(Bytes key) {
        var entry = find(key);
        return entry == null || !entry.isLive() ? null : entry;
    }

    /**
     * Visits the entries of a range in key order until the visitor stops.
     *
     * @param from the first key, {@code null} for no limit
     * @param to the end, exclusive, {@code null} for no limit
     * @param liveOnly whether to skip deleted keys
     * @return whether the visitor saw all entries
     */
    abstract boolean walk(@Nullable Bytes from, @Nullable Bytes to, boolean liveOnly, Visitor visitor);

    /** Counts the existing keys of a range. */
    abstract int countLive(@Nullable Bytes from, @Nullable Bytes to);

    /**
     * Returns the size in bytes of the existing keys of a range, with their values. It may include changes after the
     * publication.
     */
    abstract long measureLive(@Nullable Bytes from, @Nullable Bytes to);

    /** Returns this node if the edit may change it, otherwise a copy. */
    abstract IndexNode editable(long ownEdit);

    /** Returns the first index that has a key. */
    abstract int lowest();

    abstract byte[] keyAt(int at);

    /** Returns the index of the key, or −1 − the index at which to insert it. */
    final int search(Bytes key) {
        int low = lowest();
        int high = size - 1;
        if (high < low) {
            return -1 - low;
        }
        var array = Backing.array(key);
        int begin = Backing.offset(key);
        int end = begin + key.length();
        int start = begin + prefix;
        int side = Arrays.compareUnsigned(array, begin, Math.min(start, end), sample, 0, prefix);
        if (side != 0) {
            return -1 - (side < 0 ? low : size);
        }
        int head = head(array, start, end);
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int other = heads[middle];
            int order = head == other ? compare(key, keyAt(middle)) : head < other ? -1 : 1;
            if (order > 0) {
                low = middle + 1;
            } else if (order < 0) {
                high = middle - 1;
            } else {
                return middle;
            }
        }
        return -1 - low;
    }

    /** Copies the heads from a node that has the same keys as the first ones here. */
    final void copyHeads(IndexNode other, int room) {
        prefix = other.prefix;
        sample = other.sample;
        heads = Arrays.copyOf(other.heads, room);
    }

    /** Adds the head of the key that was inserted at the index. */
    final void insertHead(int at, int room) {
        if (heads.length < room) {
            heads = Arrays.copyOf(heads, room);
        }
        var key = keyAt(at);
        int common = Arrays.mismatch(key, 0, key.length, sample, 0, prefix);
        if (size - lowest() == 1 || (common >= 0 && common < prefix)) {
            computeHeads();
        } else {
            System.arraycopy(heads, at, heads, at + 1, size - 1 - at);
            heads[at] = head(key, prefix, key.length);
        }
    }

    final void removeHead(int at) {
        System.arraycopy(heads, at + 1, heads, at, size - at);
        sample = lowest() < size ? keyAt(lowest()) : NO_KEY;
        prefix = Math.min(prefix, sample.length);
    }

    /** Computes the prefix and all heads. */
    final void createHeads(int room) {
        heads = new int[room];
        computeHeads();
    }

    private void computeHeads() {
        int low = lowest();
        if (size <= low) {
            return;
        }
        sample = keyAt(low);
        var last = keyAt(size - 1);
        int common = Arrays.mismatch(sample, last);
        prefix = common < 0 ? sample.length : common;
        for (int i = low; i < size; i++) {
            var key = keyAt(i);
            heads[i] = head(key, prefix, key.length);
        }
    }

    private static int head(byte[] array, int start, int end) {
        if (end - start >= Integer.BYTES) {
            return (int) INT.get(array, start) ^ Integer.MIN_VALUE;
        }
        int head = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            head = (head << Byte.SIZE) | (start + i < end ? array[start + i] & 0xff : 0);
        }
        return head ^ Integer.MIN_VALUE;
    }

    private static int compare(Bytes left, byte[] right) {
        return Arrays.compareUnsigned(
                Backing.array(left),
                Backing.offset(left),
                Backing.offset(left) + left.length(),
                right,
                0,
                right.length);
    }
}
