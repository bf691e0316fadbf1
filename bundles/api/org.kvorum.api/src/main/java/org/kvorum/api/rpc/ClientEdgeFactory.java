// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import java.net.SocketAddress;
import java.util.List;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.telemetry.TelemetryFactory.Telemetry;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ProviderType;

/** Serves clients without an OSGi framework. Thread-safe. */
@ProviderType
public interface ClientEdgeFactory {
    /**
     * Opens the client listeners of a member that is ready.
     *
     * @param further services in addition to etcd's own
     * @throws java.io.UncheckedIOException if it cannot listen on an address; then nothing is open
     * @throws IllegalArgumentException if a URL is not valid for listening
     */
    Edge open(
            KvorumMember member,
            MemberSettings settings,
            Environment environment,
            Telemetry telemetry,
            List<RpcServiceFactory> further);

    /** Open client listeners. */
    @ProviderType
    interface Edge extends AutoCloseable {
        /** Returns the addresses where clients are served. */
        List<SocketAddress> addresses();

        /** Closes all calls and connections. */
        @Override
        void close();
    }
}
