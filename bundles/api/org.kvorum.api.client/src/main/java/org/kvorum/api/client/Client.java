// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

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

    /** Returns the blocking form of this client. */
    default SyncClient sync() {
        return new SyncClient(this);
    }

    /**
     * Ends all watches, and notifies their listeners. Stops renewing held leases: they and their locks count as lost,
     * and expire after their TTL. Does nothing for a client that is an OSGi service.
     */
    @Override
    void close();
}
