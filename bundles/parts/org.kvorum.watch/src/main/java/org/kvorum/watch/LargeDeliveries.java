// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.kv.CompactedException;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.api.watch.WatchSink;

/** Sends the large deliveries of one stream, one after another. Hub loop only. */
final class LargeDeliveries {
    private final LoopWatchHub hub;
    private final HubStream stream;
    private final WatchSink sink;

    /**
     * At most one for each watcher, which is lagging meanwhile. The stream takes no other events until all are sent.
     */
    private final Map<Watcher, LargeDelivery> queue = new LinkedHashMap<>();

    /** The control messages that wait for the end of the first large delivery. */
    private final Queue<WatchMessage> deferred = new ArrayDeque<>(0);

    /** Whether the first large delivery waits until the sink is ready, or for memory. */
    private boolean paused;

    /** Whether the sink has stored events that it has not released. */
    private boolean sinkReading;

    LargeDeliveries(LoopWatchHub hub, HubStream stream, WatchSink sink) {
        this.hub = hub;
        this.stream = stream;
        this.sink = sink;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    boolean isSinkReading() {
        return sinkReading;
    }

    /** Returns whether a delivery is partly sent, so that other messages must be deferred. */
    boolean isBegun() {
        return !queue.isEmpty() && first().isBegun();
    }

    /** Sends the message after the first delivery. Ends the stream if there is no memory for it. */
    void defer(WatchMessage message) {
        if (sink.hold(HubStream.REQUEST_BYTES)) {
            deferred.add(message);
        } else {
            stream.close();
            sink.ended();
        }
    }

    /** Continues after a wait for the sink or for memory. */
    void ready() {
        hub.loaded().releaseIfConsumed(stream);
        resume();
    }

    private void resume() {
        if (paused) {
            paused = false;
            hub.run(this::step);
        }
    }

    /** Releases the memory of a canceled watcher. If its delivery is the first one, {@link #endFirst} does that. */
    void release(Watcher watcher) {
        if (!queue.isEmpty() && first().watcher == watcher) {
            resume();
            return;
        }
        var delivery = queue.remove(watcher);
        if (delivery != null) {
            delivery.close();
        }
        sink.hold(-HubStream.bytes(watcher.range));
    }

    void close() {
        hub.loaded().stopWaiting(stream);
        hub.loaded().releaseIfConsumed(stream);
        queue.values().forEach(LargeDelivery::close);
        queue.clear();
        deferred.clear();
    }

    void add(Watcher watcher, OpenRevisions.Shared shared, Span span) {
        long fragmentBytes =
                watcher.fragment ? hub.messageBytesMax() - HubStream.MESSAGE_OVERHEAD_BYTES : Long.MAX_VALUE;
        queue.put(watcher, new LargeDelivery(watcher, shared, span, fragmentBytes));
        if (queue.size() == 1) {
            hub.run(this::step);
        }
    }

    private LargeDelivery first() {
        return queue.values().iterator().next();
    }

    /** Does one step of the first large delivery. Each step causes the next one, so only one is pending at a time. */
    private void step() {
        if (stream.isClosed()) {
            return;
        }
        var delivery = first();
        if (delivery.isDone()) {
            delivery.watcher.nextRevision = delivery.revision + 1;
            endFirst();
        } else if (delivery.watcher.state == Watcher.State.ENDED && !delivery.isBegun()) {
            endFirst();
        } else if (sink.isReady(0)) {
            measureAndSend(delivery);
        } else {
            hub.loaded().stopWaiting(stream);
            paused = true;
        }
    }

    private void measureAndSend(LargeDelivery delivery) {
        boolean measured;
        try {
            measured = delivery.measure();
        } catch (CompactedException e) {
            // The watcher is still lagging, so CatchUp finds out what is left for it.
            abandon(
                    StatusCode.UNAVAILABLE,
                    "revision " + delivery.revision + " was compacted while it was sent: resume the watch");
            return;
        }
        if (delivery.length() + HubStream.MESSAGE_OVERHEAD_BYTES > sink.messageBytesMax()) {
            var reason = "etcdserver: the events of revision " + delivery.revision + " exceed the message limit of "
                    + sink.messageBytesMax() + " bytes: watch fewer keys, without prev_kv, or with fragment";
            if (!delivery.isBegun()) {
                stream.cancelNow(delivery.watcher.id, reason);
            }
            abandon(StatusCode.RESOURCE_EXHAUSTED, reason);
            return;
        }
        if (measured) {
            // Stored events wait in the sink.
            if ((delivery.isSmall() && !sink.isReady(delivery.length())) || !reserve(delivery)) {
                paused = true;
                return;
            }
            delivery.watcher.idle = false;
            hub.sent(delivery.count(), 0);
            // After an incomplete message, the sink ends its stream. No later event may get there first.
            var message = delivery.take(complete -> hub.run(() -> released(complete)));
            sinkReading = message.storedEvents() != null;
            stream.sendNow(message);
            if (sinkReading) {
                return;
            }
        }
        hub.run(this::step);
    }

    /** Returns whether there is memory for the next message; see {@link WatchSink#messageBytesMax}. */
    private boolean reserve(LargeDelivery delivery) {
        long bytesMax = sink.messageBytesMax();
        return bytesMax >= Integer.MAX_VALUE
                || delivery.isSmall()
                || hub.loaded().reserve(stream, delivery.length(), bytesMax);
    }

    private void released(boolean complete) {
        sinkReading = false;
        hub.loaded().releaseIfConsumed(stream);
        if (complete) {
            step();
        } else {
            stream.close();
        }
    }

    /** Ends the stream after a fragment, because a client would take any further message for the last one. */
    private void abandon(StatusCode code, String reason) {
        if (first().isBegun()) {
            stream.close();
            sink.failed(new RpcException(code, reason));
        } else {
            endFirst();
        }
    }

    private void endFirst() {
        var delivery = first();
        queue.remove(delivery.watcher);
        delivery.close();
        hub.loaded().stopWaiting(stream);
        if (delivery.watcher.state == Watcher.State.ENDED) {
            sink.hold(-HubStream.bytes(delivery.watcher.range));
        }
        while (!deferred.isEmpty()) {
            sink.hold(-HubStream.REQUEST_BYTES);
            stream.sendNow(deferred.remove());
        }
        if (queue.isEmpty()) {
            stream.readyNow();
        } else {
            hub.run(this::step);
        }
    }
}
