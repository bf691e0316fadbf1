// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * All services of one cluster. An application that uses only this interface runs unchanged over the network
 * ({@code org.kvorum.client.KvorumClient}) and with a member in the same process. Thread-safe.
 */
@ProviderType
public interface Client extends AutoCloseable {
    /** Returns the key-value API. */
    KvClient keyValue();

    /** Returns the watch API. */
    Watch watch();

    /** Returns the lease API. */
    Leases leases();

    /** Returns the lock API. */
    Locks locks();

    /**
     * Returns a view in which all keys and lock names are relative to a prefix, like Go's package {@code namespace}. It
     * shares the connections of this client; closing it has no effect. Leases and compaction are not limited to it.
     */
    Client namespace(String prefix);

    /** Returns the state of the connection to the cluster, as far as the client knows. Does not wait. */
    default ConnectionState connectionState() {
        // A decorator of the application inherits this, and its views are those of the client that it wraps.
        return namespace("").connectionState();
    }

    /**
     * Calls a listener with the current state, and then with each change, one call at a time. While it has a listener,
     * the client checks the cluster every two seconds, so it also notices an outage if it is idle.
     *
     * @return close it to remove the listener
     */
    default Subscription onConnectionState(Consumer<ConnectionState> listener) {
        return namespace("").onConnectionState(listener);
    }

    /** A listener that can be removed. */
    @ProviderType
    interface Subscription extends AutoCloseable {
        /** Removes the listener. No new call of it begins. */
        @Override
        void close();
    }

    /** Returns the blocking form of this client. */
    default SyncClient sync() {
        return new SyncClient(this);
    }

    /**
     * Ends all watches, and notifies their listeners. Stops renewing held leases: they and their locks count as lost,
     * and expire after their TTL. Before that, it waits up to five seconds for the candidacies and lock requests that
     * are being given up. Does nothing for a client that is an OSGi service.
     */
    @Override
    void close();
}
