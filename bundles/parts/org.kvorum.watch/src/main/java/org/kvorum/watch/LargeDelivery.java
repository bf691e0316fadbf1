// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.watch.WatchMessage;

/**
 * The events of one revision for one watcher, if they are too large for memory. They are one message, or its fragments.
 * A message begins with its length, so its events are read twice: the hub's loop measures them in slices, and the sink
 * reads them while it sends them.
 */
final class LargeDelivery implements AutoCloseable {
    /** The loop reads about this much at a time. */
    private static final long SLICE_BYTES = 256 << 10;

    /** A message up to this size is sent from memory, so that it does not wait for large responses. */
    private static final long SMALL_BYTES = 16 << 10;

    final Watcher watcher;
    final long revision;
    private final OpenRevisions.Shared shared;
    private final long fragmentBytes;
    private final int end;

    /** The first position that is not measured. */
    private int position;

    private long sliceBytes;
    private boolean begun;
    private Events next = new Events();

    /**
     * Keeps the revision open until {@link #close}, which must be called once.
     *
     * @param fragmentBytes the events of a message are shorter than this, unless there is only one
     */
    LargeDelivery(Watcher watcher, OpenRevisions.Shared shared, Span span, long fragmentBytes) {
        this.watcher = watcher;
        this.revision = shared.revision;
        this.shared = shared.retain();
        this.position = span.from();
        this.end = span.to();
        this.fragmentBytes = fragmentBytes;
    }

    /** Returns whether a message was taken. Nothing but the other fragments may follow it. */
    boolean isBegun() {
        return begun;
    }

    /** Returns whether no message is left. */
    boolean isDone() {
        return position == end && next.count == 0;
    }

    /** Returns the length of the next message's events, as far as they are measured. */
    long length() {
        return next.length;
    }

    /** Returns whether these events are sent from memory. */
    boolean isSmall() {
        return next.length <= SMALL_BYTES;
    }

    /** Returns the number of these events. */
    int count() {
        return next.count;
    }

    /**
     * Measures one slice. Returns whether a message can be taken.
     *
     * @throws org.kvorum.api.kv.CompactedException if a compaction has not waited any longer
     */
    boolean measure() {
        sliceBytes = 0;
        position = shared.stored.read(position, end, (at, change) -> {
            if (sliceBytes >= SLICE_BYTES) {
                return false;
            }
            var event = select(change);
            sliceBytes += change.heapBytes() + (event == null ? 0 : Delivery.fieldBytes(event));
            return event == null || next.add(at, event);
        });
        return next.count > 0 && (next.full || position == end);
    }

    /**
     * Returns the measured message.
     *
     * @param released called on any thread when stored events are released, with whether all were read
     */
    WatchMessage take(Consumer<Boolean> released) {
        var events = next;
        next = new Events();
        begun = true;
        events.released = released;
        var small = Delivery.of(events.small, Delivery.COMPLETE);
        return new WatchMessage(
                watcher.headerRevision(revision),
                watcher.id,
                false,
                false,
                0,
                "",
                events.full,
                small.events(),
                small.encoded(),
                events.small.isEmpty() ? events : null);
    }

    /** Returns the change as the watcher gets it, {@code null} if it does not. Thread-safe. */
    private WatchMessage.@Nullable Event select(KvEvent change) {
        if (watcher.filtersOut(change) || !watcher.range.contains(change.key())) {
            return null;
        }
        return new WatchMessage.Event(
                change, watcher.prevKv && !change.created() ? shared.stored.previous(change.key()) : null);
    }

    @Override
    public void close() {
        shared.close();
    }

    /** The events of one message. They belong to the sink after they are measured. */
    private final class Events implements LargeMessage {
        private final AtomicBoolean open = new AtomicBoolean(true);

        /** All events while they are small, otherwise none. */
        private final List<WatchMessage.Event> small = new ArrayList<>(0);

        private Consumer<Boolean> released = complete -> {};
        private int first;
        private int from;
        private int to;
        private int count;
        private long length;
        private long partBytesMax;
        private long readBytes;

        /** Whether another event follows, for which there is no space. */
        private boolean full;

        private volatile boolean complete;

        /** Counts the event if it fits; returns whether it does. */
        boolean add(int at, WatchMessage.Event event) {
            int bytes = Delivery.fieldBytes(event);
            full = count > 0 && length + bytes >= fragmentBytes;
            if (full) {
                return false;
            }
            first = count == 0 ? at : first;
            from = first;
            to = at + 1;
            count++;
            length += bytes;
            partBytesMax = Math.max(partBytesMax, bytes);
            if (length <= SMALL_BYTES) {
                small.add(event);
            } else {
                small.clear();
            }
            return true;
        }

        @Override
        public long length() {
            return length;
        }

        @Override
        public long partBytesMax() {
            return partBytesMax;
        }

        @Override
        public void read(ByteBuffer target) {
            int start = target.position();
            from = shared.stored.read(from, to, (at, change) -> {
                var event = select(change);
                return event == null || Delivery.append(event, target);
            });
            readBytes += target.position() - start;
            if (from == to && readBytes != length) {
                // A compaction at this revision deletes the first of two changes of a key.
                throw new RpcException(
                        StatusCode.UNAVAILABLE, "revision " + revision + " was compacted while it was sent");
            }
            complete = from == to;
        }

        @Override
        public void rewind() {
            from = first;
            readBytes = 0;
            complete = false;
        }

        @Override
        public void release() {
            if (open.getAndSet(false)) {
                released.accept(complete);
            }
        }
    }
}
