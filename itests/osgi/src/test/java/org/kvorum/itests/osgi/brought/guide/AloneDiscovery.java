// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.guide;

import java.util.concurrent.CompletableFuture;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.osgi.service.component.annotations.Component;

/** Each member bootstraps a cluster of its own. */
@Component(property = Discovery.MODE + "=alone")
public final class AloneDiscovery implements Discovery {
    @Override
    public CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request) {
        return CompletableFuture.completedFuture(new DiscoveredCluster(request.self(), "token-of-" + request.name()));
    }
}
