// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.watch;

import org.osgi.annotation.versioning.ProviderType;

/** All watchers of a member. Thread-safe. */
@ProviderType
public interface WatchHub extends AutoCloseable {
    /**
     * Opens a stream of watchers that sends its messages to the sink. If no bundle with watches is available now, the
     * stream ends immediately.
     */
    WatchStream open(WatchSink sink);

    /**
     * Runs the task as soon as a new stream would work: now, or when a bundle with watches is available again; never if
     * the hub is closed. After {@link WatchSink#ended()}, wait this way before you open a new stream.
     */
    default void whenOpen(Runnable task) {
        task.run();
    }

    /** Returns whether no bundle provides watches at present. Thread-safe. */
    default boolean isMissing() {
        return false;
    }

    /**
     * Ends the watchers whose callers have lost their permission. Must be called after each change of permissions,
     * before later changes of keys are published.
     */
    void accessChanged();

    /** Returns the numbers of streams, watchers, slow watchers and pending events. */
    Counts counts();

    /** Closes all streams without a message. */
    @Override
    void close();

    /** The load of a hub. Slow watchers are those that have not caught up. */
    record Counts(int streams, int watchers, int slowWatchers, long pendingEvents) {}
}
