// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.watch;

import org.kvorum.api.auth.Caller;
import org.kvorum.bytes.KeyRange;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Decides which keys a caller may watch. Called by the thread that creates a watch, and on the hub's loop; must be
 * thread-safe and must not block.
 */
@ConsumerType
@FunctionalInterface
public interface WatchAccess {
    /** Returns the reason to reject the watch, as the client gets it; empty if the watch is allowed. */
    String refusal(Caller caller, KeyRange keys);

    /** Returns whether the caller must log in again before its watches may continue. */
    default boolean hasLoginEnded(Caller caller) {
        return false;
    }
}
