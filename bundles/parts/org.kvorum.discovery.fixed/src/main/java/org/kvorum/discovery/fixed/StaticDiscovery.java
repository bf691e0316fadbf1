// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.fixed;

import java.util.concurrent.CompletableFuture;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.spi.discovery.DiscoveryException;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.osgi.service.component.annotations.Component;

/** Reads the initial members from {@code --initial-cluster}. Completes immediately. */
@Component(property = Discovery.MODE + "=" + StaticDiscovery.NAME)
public final class StaticDiscovery implements Discovery {
    static final String NAME = "static";

    @Override
    public String mode() {
        return NAME;
    }

    @Override
    public CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request) {
        try {
            var members = MemberList.parse(request.flag("initial-cluster"));
            return CompletableFuture.completedFuture(
                    new DiscoveredCluster(members.text(), request.flag("initial-cluster-token")));
        } catch (DiscoveryException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
