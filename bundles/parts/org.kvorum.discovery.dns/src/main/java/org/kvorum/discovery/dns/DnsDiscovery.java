// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.dns;

import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.kvorum.api.discovery.DiscoveredCluster;
import org.kvorum.api.discovery.Discovery;
import org.kvorum.api.discovery.DiscoveryException;
import org.kvorum.api.discovery.DiscoveryRequest;
import org.kvorum.client.net.NameServer;
import org.kvorum.settings.Setting;
import org.kvorum.text.HostPort;
import org.osgi.service.component.annotations.Component;

/** Discovers the initial members from the SRV records of {@code --discovery-srv}. */
@Component(property = Discovery.MODE + "=" + DnsDiscovery.NAME)
public final class DnsDiscovery implements Discovery {
    static final String NAME = "dns";

    private static final int PORT = 53;
    /** A name or an IPv4 address, else an IPv6 address. */
    private static final Pattern HOST = Pattern.compile("[^:\\[\\]/]+|[0-9a-fA-F:.]+");

    @Override
    public String mode() {
        return NAME;
    }

    @Override
    public CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request) {
        try {
            if (request.settings().get(Setting.DISCOVERY_SRV).isEmpty()) {
                throw new DiscoveryException("--discovery-mode=dns requires --discovery-srv");
            }
            return new SrvSearch(request, names(request.settings().get(Setting.DISCOVERY_DNS_SERVER))).begin();
        } catch (DiscoveryException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static NameServer names(String server) {
        return server.isEmpty() ? NameServer.ofSystem() : NameServer.at(parse(server));
    }

    /** Parses {@code host} or {@code host:port}. An IPv6 address with a port needs brackets. */
    static HostPort parse(String text) {
        try {
            var server = HostPort.hasPort(text) ? HostPort.parse(text) : new HostPort(HostPort.hostOf(text), PORT);
            if (HOST.matcher(server.host()).matches() && server.port() > 0 && server.port() < 1 << 16) {
                return server;
            }
        } catch (IllegalArgumentException e) {
            // reported below
        }
        throw new DiscoveryException("--discovery-dns-server \"" + text + "\" is not of the form host or host:port");
    }
}
