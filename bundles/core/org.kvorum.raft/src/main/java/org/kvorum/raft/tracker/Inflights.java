// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.tracker;

/** The unanswered appends to a member, in order: a window limited by messages and by bytes. */
public final class Inflights {
    private final int maxMessages;
    private final long maxBytes;

    private long[] lastIndexes = new long[4];
    private long[] sizes = new long[4];
    private int first;
    private int count;
    private long bytes;

    /**
     * Creates an empty window. A single message may exceed {@code maxBytes}, so that a large one can be sent at all; 0
     * means no limit.
     */
    public Inflights(int maxMessages, long maxBytes) {
        assert 0 < maxMessages : maxMessages;
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    /** Adds a message that ends with the entry at {@code lastIndex}. */
    public void add(long lastIndex, long size) {
        assert !isFull() : "window is full";
        if (count == lastIndexes.length) {
            grow();
        }
        int slot = (first + count) % lastIndexes.length;
        lastIndexes[slot] = lastIndex;
        sizes[slot] = size;
        count++;
        bytes += size;
    }

    /** Removes all messages that end at or before {@code index}. */
    public void freeUpTo(long index) {
        while (0 < count && lastIndexes[first] <= index) {
            bytes -= sizes[first];
            first = (first + 1) % lastIndexes.length;
            count--;
        }
    }

    /** Removes all messages. */
    public void reset() {
        first = 0;
        count = 0;
        bytes = 0;
    }

    /** Returns whether the window is full, so that nothing more may be sent before a response. */
    public boolean isFull() {
        return count == maxMessages || (0 < maxBytes && maxBytes <= bytes);
    }

    /** Returns the number of unanswered messages. */
    public int count() {
        return count;
    }

    /** Returns the size of unanswered messages in bytes. */
    public long bytes() {
        return bytes;
    }

    private void grow() {
        int size = Math.min(count * 2, maxMessages);
        var grownIndexes = new long[size];
        var grownSizes = new long[size];
        int tail = lastIndexes.length - first;
        System.arraycopy(lastIndexes, first, grownIndexes, 0, tail);
        System.arraycopy(lastIndexes, 0, grownIndexes, tail, first);
        System.arraycopy(sizes, first, grownSizes, 0, tail);
        System.arraycopy(sizes, 0, grownSizes, tail, first);
        lastIndexes = grownIndexes;
        sizes = grownSizes;
        first = 0;
    }
}
