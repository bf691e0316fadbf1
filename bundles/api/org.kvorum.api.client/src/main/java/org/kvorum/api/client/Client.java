// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import org.osgi.annotation.versioning.ProviderType;

/**
 * All services of one cluster. A program that uses only this interface runs unchanged over the network
 * ({@code org.kvorum.client.KvorumClient}) and with a member in the same process. Thread-safe.
 */
@ProviderType
public interface Client extends AutoCloseable {
    /** Returns the keys. */
    KvClient keyValue();

    /** Returns the watches. */
    Watch watch();

    /** Returns the leases. */
    Leases leases();

    /** Returns the locks. */
    Locks locks();

    /**
     * Ends all watches, and tells their listeners. Stops renewing held leases: they and their locks count as lost, and
     * expire after their time to live. Does nothing for a client that is an OSGi service.
     */
    @Override
    void close();
}
