// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayDeque;

/**
 * The unanswered appends to a member, in order: a window limited by messages and by bytes.
 *
 * <p>The design follows {@code tracker.Inflights} of etcd-io/raft.
 */
final class Inflights {
    private final int maxMessages;
    private final long maxBytes;

    private final ArrayDeque<Sent> sent = new ArrayDeque<>();
    private long bytes;

    private record Sent(long lastIndex, long size) {}

    /**
     * Creates an empty window. A single message may exceed {@code maxBytes}, so that a large one can be sent at all; 0
     * means no limit.
     */
    Inflights(int maxMessages, long maxBytes) {
        assert 0 < maxMessages : maxMessages;
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    /** Adds a message that ends with the entry at {@code lastIndex}. */
    void add(long lastIndex, long size) {
        assert !isFull() : "window is full";
        sent.add(new Sent(lastIndex, size));
        bytes += size;
    }

    /** Removes all messages that end at or before {@code index}. */
    void freeUpTo(long index) {
        while (!sent.isEmpty() && sent.element().lastIndex() <= index) {
            bytes -= sent.remove().size();
        }
    }

    /** Removes all messages. */
    void reset() {
        sent.clear();
        bytes = 0;
    }

    /** Returns whether the window is full, so that nothing more may be sent before a response. */
    boolean isFull() {
        return sent.size() == maxMessages || (0 < maxBytes && maxBytes <= bytes);
    }

    /** Returns the number of unanswered messages. */
    int count() {
        return sent.size();
    }
}
