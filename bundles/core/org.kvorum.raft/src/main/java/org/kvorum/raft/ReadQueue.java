// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.kvorum.bytes.Bytes;

/**
 * Linearizable reads that wait until a quorum has confirmed the leadership (thesis, section 6.4).
 *
 * <p>Each read has a position. A heartbeat carries the position of the latest read, and its response confirms this read
 * and all earlier ones. So one round of heartbeats serves any number of reads.
 *
 * <p>The positions and their encoding follow the read-only requests of etcd-io/raft.
 */
final class ReadQueue {
    private final long self;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final Map<Long, Long> confirmed = new HashMap<>();
    private long lastPosition;

    ReadQueue(long self) {
        this.self = self;
    }

    private record Waiting(long position, long index, Message.ReadIndex request) {}

    /** A confirmed read. */
    record Confirmed(long index, Message.ReadIndex request) {}

    /** Adds a read that must see {@code index}. */
    void add(long index, Message.ReadIndex request) {
        lastPosition++;
        waiting.add(new Waiting(lastPosition, index, request));
    }

    /** Returns the context for the next heartbeat; empty if no read is waiting. */
    Bytes context() {
        if (waiting.isEmpty()) {
            return Bytes.EMPTY;
        }
        // etcd uses little-endian here.
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(lastPosition)
                .array());
    }

    /** Processes the context that a member has returned; passes on all reads that a quorum has confirmed. */
    void confirm(long from, Bytes echo, Majority quorum, Consumer<Confirmed> done) {
        if (echo.length() != Long.BYTES) {
            return;
        }
        long position = Long.reverseBytes(echo.longAt(0));
        if (lastPosition < position) {
            return;
        }
        confirmed.merge(from, position, Math::max);
        long reached = quorum.committed(id -> id == self ? lastPosition : confirmed.getOrDefault(id, 0L));
        for (var first = waiting.peek(); first != null && first.position() <= reached; first = waiting.peek()) {
            waiting.remove();
            done.accept(new Confirmed(first.index(), first.request()));
        }
    }
}
