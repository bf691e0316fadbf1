// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.RpcChannel;
import org.osgi.annotation.versioning.ConsumerType;

/** Provides the channel for each call. Thread-safe; never blocks. */
@ConsumerType
@FunctionalInterface
public interface ChannelSource {
    /** Returns a source that has only this channel. */
    static ChannelSource of(RpcChannel channel) {
        return () -> CompletableFuture.completedFuture(channel);
    }

    /**
     * Completes with a channel as soon as there is one. Cancel the future to end the waiting. A call that the channel
     * could not send any more fails with the text of {@link ErrorCode#UNREACHABLE}.
     */
    CompletableFuture<RpcChannel> pick();

    /** Records that the member behind a channel has not served a call, so that the next calls prefer another one. */
    default void avoid(RpcChannel channel) {}

    /**
     * Adds a listener that is called when the calls have moved to another member without a failure. It must not block,
     * and receives a test for the channels that streams should leave.
     */
    default void onMove(Consumer<Predicate<RpcChannel>> listener) {}

    /** Returns the number of members that calls can go to. */
    default int size() {
        return 1;
    }

    /** Returns how often the last connection was lost, as it is when a cluster is restored. */
    default long outages() {
        return 0;
    }

    /** Returns why there is no channel now, for the user; empty if there is one. */
    default String problem() {
        return "";
    }
}
