// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.io.IOException;
import java.util.List;
import org.kvorum.api.env.Environment;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ProviderType;

/** Opens transports. Thread-safe. */
@ProviderType
public interface TransportFactory {
    /** Returns a factory whose transports record their metrics in this registry. The default records none. */
    default TransportFactory measuredBy(Metrics metrics, Environment environment) {
        return this;
    }

    /**
     * Returns a factory whose connections use TLS as these settings say, for URLs that need it. The default does not
     * support TLS.
     */
    default TransportFactory securedBy(MemberSettings settings) {
        return this;
    }

    /**
     * Listens on the URLs of a member that is starting.
     *
     * @param urls port 0 selects a free port
     * @throws IOException if it cannot listen on an address, or if a certificate or another file for TLS is missing or
     *     not valid; then it listens on none
     */
    PeerListener listen(List<String> urls, Environment environment) throws IOException;

    /**
     * Opens a client for a process that is not a member yet.
     *
     * @throws IOException if a certificate or another file for TLS is missing or not valid
     */
    PeerClient openClient(Environment environment) throws IOException;
}
