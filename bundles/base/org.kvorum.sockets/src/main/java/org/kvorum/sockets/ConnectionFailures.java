// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import java.io.IOException;
import java.nio.channels.NotYetConnectedException;

/** Distinguishes failures of a connection from faults in the code that handles it. */
public final class ConnectionFailures {
    private ConnectionFailures() {}

    /**
     * Returns whether the network or the other side caused an exception.
     *
     * <p>Netty reports a connection that was reset during some operations with {@link NotYetConnectedException}, which
     * is not an {@link IOException}.
     */
    public static boolean include(Throwable cause) {
        return cause instanceof IOException || cause instanceof NotYetConnectedException;
    }
}
