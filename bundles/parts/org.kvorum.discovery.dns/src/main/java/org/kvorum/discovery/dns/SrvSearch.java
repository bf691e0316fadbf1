// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.dns;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.DiscoveryException;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retries the DNS queries with an increasing backoff until all records resolve. */
final class SrvSearch {
    private static final Logger LOG = LoggerFactory.getLogger(SrvSearch.class);
    private static final Duration BACKOFF_MIN = Duration.ofSeconds(1);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(30);

    private final DiscoveryRequest request;
    private final Clients names;
    private final CompletableFuture<DiscoveredCluster> result = new CompletableFuture<>();
    /** Owned by the loop. */
    private Duration pause = BACKOFF_MIN;

    /** Creates the client for one attempt. */
    interface Clients {
        DnsClient create() throws IOException;
    }

    SrvSearch(DiscoveryRequest request, Clients names) {
        this.request = request;
        this.names = names;
    }

    CompletableFuture<DiscoveredCluster> begin() {
        request.schedule(Duration.ZERO, this::ask);
        return result;
    }

    private void ask() {
        if (result.isDone()) {
            return;
        }
        var domain = request.flag("discovery-srv");
        var suffix = request.flag("discovery-srv-name");
        try {
            var members = new SrvCluster(names.create(), request.name(), request.peerUrls())
                    .find(domain, suffix.isEmpty() ? "" : "-" + suffix);
            LOG.atInfo()
                    .addKeyValue("discovery-srv", domain)
                    .addKeyValue("initial-cluster", members)
                    .log("got bootstrap from DNS");
            result.complete(new DiscoveredCluster(members, request.flag("initial-cluster-token")));
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("discovery-srv", domain)
                    .addKeyValue("error", e.getMessage())
                    .addKeyValue("retry-after", pause.toSeconds() + "s")
                    .log("failed to resolve during SRV discovery; retrying");
            request.schedule(pause, this::ask);
            var twice = pause.plus(pause);
            pause = twice.compareTo(BACKOFF_MAX) < 0 ? twice : BACKOFF_MAX;
        } catch (DiscoveryException e) {
            result.completeExceptionally(e);
        }
    }
}
