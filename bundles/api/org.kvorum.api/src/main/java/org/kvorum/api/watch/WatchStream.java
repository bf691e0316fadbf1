// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.watch;

import org.osgi.annotation.versioning.ProviderType;

/** Watchers that share one ordered stream of messages. Thread-safe; calls of one thread are executed in order. */
@ProviderType
public interface WatchStream extends AutoCloseable {
    /** Creates a watcher; the sink receives the response. */
    void create(WatchCreate request);

    /** Responds to a request to create a watcher with a rejection, in order with the responses to other requests. */
    void refuse(WatchCreate request, String reason);

    /** Cancels a watcher; the sink receives a response if the watcher exists. */
    void cancel(long watchId);

    /** Requests one progress message. It is sent only if every watcher of the stream has caught up. */
    void requestProgress();

    /** Must be called when the sink is ready again, after {@link WatchSink#isReady} returned {@code false}. */
    void ready();

    /** Removes all watchers. The sink may receive messages until the hub's loop has executed this call. */
    @Override
    void close();
}
