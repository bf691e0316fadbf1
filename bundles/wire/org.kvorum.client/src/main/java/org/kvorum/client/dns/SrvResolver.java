// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.dns;

import java.io.IOException;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Replaces the JDK's DNS client in {@link NameServer#ofSystem}, which finds it with {@link java.util.ServiceLoader}.
 * The jar {@code org.kvorum.discovery.dns} has one.
 */
@ConsumerType
public interface SrvResolver {
    /**
     * Returns all SRV records of a name from the system's name servers, empty if there are none. Blocks.
     *
     * @throws IOException if no server gave a complete response
     */
    List<SrvRecord> services(String name) throws IOException;
}
