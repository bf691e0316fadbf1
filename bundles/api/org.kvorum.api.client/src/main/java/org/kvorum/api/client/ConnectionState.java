// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

/** Whether a client is served by its cluster. A failover to another member does not change the state. */
public enum ConnectionState {
    /** No member has responded yet. */
    CONNECTING,
    /** A member that has a leader responds. */
    CONNECTED,
    /** No member responds, or none has a leader. Caches may be stale. The client keeps trying. */
    DISCONNECTED,
    /** The client is closed. This is the last state. */
    CLOSED
}
