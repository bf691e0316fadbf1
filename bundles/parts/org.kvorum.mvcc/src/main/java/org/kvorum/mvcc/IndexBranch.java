// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/**
 * A node of the index with children, in key order; child {@code i} has the keys from {@code from[i]} on (the first
 * child has no lower limit).
 */
final class IndexBranch extends IndexNode {
    byte[][] from;
    IndexNode[] children;
    int[] lives;

    IndexBranch(long edit, byte[][] from, IndexNode[] children, int[] lives, int size, int live, long liveBytes) {
        super(edit, size, live, liveBytes);
        this.from = from;
        this.children = children;
        this.lives = lives;
    }

    static IndexBranch over(long edit, IndexNode left, byte[] between, IndexNode right) {
        var branch = new IndexBranch(
                edit,
                new byte[][] {NO_KEY, between},
                new IndexNode[] {left, right},
                new int[] {left.live, right.live},
                2,
                left.live + right.live,
                left.liveBytes + right.liveBytes);
        branch.createHeads(2);
        return branch;
    }

    int childFor(Bytes key) {
        int at = search(key);
        return at < 0 ? -1 - at - 1 : at;
    }

    @Override
    int lowest() {
        return 1;
    }

    @Override
    byte[] keyAt(int at) {
        return from[at];
    }

    @Override
    boolean walk(@Nullable Bytes first, @Nullable Bytes to, boolean liveOnly, Visitor visitor) {
        int begin = first == null ? 0 : childFor(first);
        int end = to == null ? size - 1 : childFor(to);
        for (int i = begin; i <= end; i++) {
            if (liveOnly && lives[i] == 0) {
                continue;
            }
            if (!children[i].walk(i == begin ? first : null, i == end ? to : null, liveOnly, visitor)) {
                return false;
            }
        }
        return true;
    }

    @Override
    int countLive(@Nullable Bytes first, @Nullable Bytes to) {
        if (first == null && to == null) {
            return live;
        }
        int begin = first == null ? 0 : childFor(first);
        int end = to == null ? size - 1 : childFor(to);
        if (begin == end) {
            return children[begin].countLive(first, to);
        }
        int count = first == null ? lives[begin] : children[begin].countLive(first, null);
        for (int i = begin + 1; i < end; i++) {
            count += lives[i];
        }
        return count + (to == null ? lives[end] : children[end].countLive(null, to));
    }

    @Override
    long measureLive(@Nullable Bytes first, @Nullable Bytes to) {
        if (first == null && to == null) {
            return liveBytes;
        }
        int begin = first == null ? 0 : childFor(first);
        int end = to == null ? size - 1 : childFor(to);
        long sum = 0;
        for (int i = begin; i <= end; i++) {
            sum += children[i].measureLive(i == begin ? first : null, i == end ? to : null);
        }
        return sum;
    }

    @Override
    IndexBranch editable(long ownEdit) {
        if (edit == ownEdit) {
            return this;
        }
        int room = Math.min(FANOUT, size + 2);
        var copy = new IndexBranch(
                ownEdit,
                Arrays.copyOf(from, room),
                Arrays.copyOf(children, room),
                Arrays.copyOf(lives, room),
                size,
                live,
                liveBytes);
        copy.copyHeads(this, room);
        return copy;
    }

    /**
     * Updates the number and size of the existing keys after the child has changed.
     *
     * @param bytesBefore the {@link #liveBytes} of the child before the change
     */
    void recount(int at, long bytesBefore) {
        var child = children[at];
        live += child.live - lives[at];
        lives[at] = child.live;
        liveBytes += child.liveBytes - bytesBefore;
    }

    void insert(int at, byte[] start, IndexNode child) {
        assert size < FANOUT;
        if (size == children.length) {
            int room = Math.min(FANOUT, size + 8);
            from = Arrays.copyOf(from, room);
            children = Arrays.copyOf(children, room);
            lives = Arrays.copyOf(lives, room);
        }
        System.arraycopy(from, at, from, at + 1, size - at);
        System.arraycopy(children, at, children, at + 1, size - at);
        System.arraycopy(lives, at, lives, at + 1, size - at);
        from[at] = start;
        children[at] = child;
        lives[at] = child.live;
        live += child.live;
        liveBytes += child.liveBytes;
        size++;
        insertHead(at, from.length);
    }

    @SuppressWarnings("NullAway") // slots after the last child are null
    void remove(int at) {
        live -= lives[at];
        liveBytes -= children[at].liveBytes;
        size--;
        System.arraycopy(from, at + 1, from, at, size - at);
        System.arraycopy(children, at + 1, children, at, size - at);
        System.arraycopy(lives, at + 1, lives, at, size - at);
        from[0] = NO_KEY;
        from[size] = null;
        children[size] = null;
        removeHead(at);
    }

    /** Moves the children from the index on into a new branch, and returns it. */
    IndexBranch splitAt(int at) {
        int room = Math.min(FANOUT, size + 2);
        int liveRight = 0;
        long bytesRight = 0;
        for (int i = at; i < size; i++) {
            liveRight += lives[i];
            bytesRight += children[i].liveBytes;
        }
        var split = new IndexBranch(
                edit,
                Arrays.copyOfRange(from, at, room),
                Arrays.copyOfRange(children, at, room),
                Arrays.copyOfRange(lives, at, room),
                size - at,
                liveRight,
                bytesRight);
        split.from[0] = NO_KEY;
        split.createHeads(room - at);
        from = Arrays.copyOf(from, at);
        children = Arrays.copyOf(children, at);
        lives = Arrays.copyOf(lives, at);
        size = at;
        live -= liveRight;
        liveBytes -= bytesRight;
        createHeads(at);
        return split;
    }

    static IndexBranch joined(long edit, IndexBranch left, byte[] between, IndexBranch right) {
        int size = left.size + right.size;
        var from = Arrays.copyOf(left.from, size);
        var children = Arrays.copyOf(left.children, size);
        var lives = Arrays.copyOf(left.lives, size);
        System.arraycopy(right.from, 0, from, left.size, right.size);
        from[left.size] = between;
        System.arraycopy(right.children, 0, children, left.size, right.size);
        System.arraycopy(right.lives, 0, lives, left.size, right.size);
        var joined = new IndexBranch(
                edit, from, children, lives, size, left.live + right.live, left.liveBytes + right.liveBytes);
        joined.createHeads(size);
        return joined;
    }
}
