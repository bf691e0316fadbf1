// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import java.time.Duration;
import java.util.List;
import org.kvorum.api.auth.ConnectionUsage;
import org.osgi.annotation.versioning.ProviderType;

/** The connections on the client ports of a member. The edge registers this service for each member. Thread-safe. */
@ProviderType
public interface ClientConnections {
    /** How long the calls of a connection may continue after {@link #close}. */
    Duration GRACE = Duration.ofSeconds(5);

    /** Returns the open connections, and the last ones that were closed, so that their load can be counted. */
    List<Connection> list();

    /**
     * Tells a client to send no more calls on a connection, and closes it when they have ended, or after
     * {@link #GRACE}. Does not wait. Does nothing if the connection is closed.
     */
    void close(long id);

    /**
     * A connection.
     *
     * @param id its number, which is not used again while the member runs
     * @param address the host and port of the client; {@code unix:ID} for a Unix domain socket
     * @param certificate the common name of the client's certificate; empty if there is none
     */
    record Connection(
            long id, String address, String certificate, Duration age, boolean open, ConnectionUsage.Counts counts) {
        /** Returns the address without the port. */
        public String host() {
            return address.substring(0, address.lastIndexOf(':'));
        }

        /** Returns the user, or else the common name of the certificate; may be empty. */
        public String client() {
            return counts.user().isEmpty() ? certificate : counts.user();
        }
    }
}
