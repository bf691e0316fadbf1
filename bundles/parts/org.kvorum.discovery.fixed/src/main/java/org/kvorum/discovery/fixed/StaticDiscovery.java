// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.fixed;

import java.util.concurrent.CompletableFuture;
import org.kvorum.api.discovery.DiscoveredCluster;
import org.kvorum.api.discovery.Discovery;
import org.kvorum.api.discovery.DiscoveryException;
import org.kvorum.api.discovery.DiscoveryRequest;
import org.kvorum.settings.Setting;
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
            var members = MemberList.parse(request.settings().get(Setting.INITIAL_CLUSTER));
            return CompletableFuture.completedFuture(
                    new DiscoveredCluster(members.text(), request.settings().get(Setting.INITIAL_CLUSTER_TOKEN)));
        } catch (DiscoveryException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
