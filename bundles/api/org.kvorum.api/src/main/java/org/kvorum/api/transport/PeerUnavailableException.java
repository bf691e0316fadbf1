// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.io.Serial;

/** No valid response from a peer. */
public final class PeerUnavailableException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    /** What a failure shows about the process at an address. */
    public enum Kind {
        /** The host has confirmed that no process listens there. */
        REFUSED,
        /** The request has not reached a member: the name, the route, a proxy or the TLS handshake has failed. */
        UNREACHABLE,
        /** A member may run there: it is slow, it is starting, or its response is invalid. */
        UNKNOWN
    }

    private final Kind kind;

    /** Creates an exception of the kind {@link Kind#UNKNOWN}. */
    public PeerUnavailableException(String message) {
        this(message, Kind.UNKNOWN);
    }

    /** Creates the exception with the reason. */
    public PeerUnavailableException(String message, Kind kind) {
        super(message);
        this.kind = kind;
    }

    /** Returns the kind of the failure at the last URL, or {@link Kind#UNKNOWN} if any URL gave that. */
    public Kind kind() {
        return kind;
    }
}
