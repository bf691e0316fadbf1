// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import java.util.Optional;
import org.kvorum.api.auth.Caller;
import org.osgi.annotation.versioning.ProviderType;

/** Information about a call in addition to its message. Thread-safe. */
@ProviderType
public interface RpcContext {
    /** Returns the first value of the metadata, by lower-case name. */
    Optional<String> metadata(String name);

    /** Returns the client that makes the call. Call this for each request of a stream, because a token may expire. */
    Caller caller();

    /** Returns the client's address, for the log. */
    String remoteAddress();

    /**
     * Counts memory that the handler keeps for this call, beyond its last request; a negative number releases it. The
     * rest is released when the call ends.
     *
     * @return {@code false} if there is not enough; nothing is counted then, and the handler should reject with
     *     {@code ResourceExhausted}
     */
    default boolean hold(long bytes) {
        return true;
    }

    /**
     * Runs the action when the client cancels the call or its deadline passes; immediately if that has happened
     * already.
     */
    void onCancel(Runnable action);

    /** Returns whether the call was cancelled. */
    boolean isCancelled();
}
