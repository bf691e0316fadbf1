// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.watch;

import org.kvorum.api.client.rpc.RpcException;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives the messages of a stream. Called on the hub's loop only, except {@link #hold}; must not block. */
@ConsumerType
public interface WatchSink {
    /**
     * Returns whether the sink can take a message of this length. After {@code false}, the hub holds events back until
     * {@link WatchStream#ready()} is called. A small message may be accepted while others must wait for memory.
     * {@link Long#MAX_VALUE} only asks whether any length is accepted now: no such call need follow.
     */
    boolean isReady(long bytes);

    /** Receives a message. Control messages (created, canceled) may come even if the sink is not ready. */
    void send(WatchMessage message);

    /**
     * Counts memory that the hub uses for this stream; a negative number releases it. Returns {@code false}, and counts
     * nothing, if there is not enough: the hub then rejects the new watcher, or ends a stream whose requests pile up.
     * The sink releases the rest itself when the stream is closed. A sink that wraps another one must pass this on.
     * Thread-safe.
     */
    default boolean hold(long bytes) {
        return true;
    }

    /** Called after a series of messages, to flush them together. */
    default void flush() {}

    /**
     * Called once if the hub ends the stream, for example because its bundle is replaced. No more messages follow; open
     * a new stream at the next revision.
     */
    default void ended() {}

    /** Like {@link #ended()}, with a reason for the client. A sink that wraps another one must pass this on. */
    default void failed(RpcException reason) {
        ended();
    }

    /**
     * Returns the length of the longest message that the sink can take. A watcher that needs a longer one is canceled.
     * A sink that wraps another one must pass this on.
     *
     * <p>A limit below the default means that the sink loads stored events in one piece. The limit then also applies to
     * the sum of these messages in all such sinks. A message counts until it is released and its sink is ready again.
     */
    default long messageBytesMax() {
        return Integer.MAX_VALUE;
    }
}
