// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.dns;

import java.util.concurrent.CompletableFuture;
import org.kvorum.client.dns.NameServer;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.spi.discovery.DiscoveryException;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.osgi.service.component.annotations.Component;

/** Discovers the initial members from the SRV records of {@code --discovery-srv}. */
@Component(property = Discovery.MODE + "=" + DnsDiscovery.NAME)
public final class DnsDiscovery implements Discovery {
    static final String NAME = "dns";

    @Override
    public String mode() {
        return NAME;
    }

    @Override
    public CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request) {
        try {
            if (request.flag("discovery-srv").isEmpty()) {
                throw new DiscoveryException("--discovery-mode=dns requires --discovery-srv");
            }
            return new SrvSearch(request, names(request.flag("discovery-dns-server"))).begin();
        } catch (DiscoveryException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static SrvSearch.Clients names(String server) {
        if (server.isEmpty()) {
            return DnsClient::ofSystem;
        }
        try {
            var address = NameServer.addressOf(server);
            return () -> DnsClient.at(address);
        } catch (IllegalArgumentException e) {
            throw new DiscoveryException("--discovery-dns-server " + e.getMessage());
        }
    }
}
