// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.oracle;

import java.util.concurrent.CompletableFuture;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.spi.discovery.DiscoveryException;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** Reads the initial members from a framework property. */
@Component(property = Discovery.MODE + "=oracle")
public final class OracleDiscovery implements Discovery {
    /** The property with the initial members, in the form of {@code --initial-cluster}. */
    public static final String INITIAL_MEMBERS = "oracle.initialMembers";

    private final BundleContext context;

    /** Creates the discovery mode. */
    @Activate
    public OracleDiscovery(BundleContext context) {
        this.context = context;
    }

    @Override
    public CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request) {
        var initialMembers = context.getProperty(INITIAL_MEMBERS);
        return initialMembers == null
                ? CompletableFuture.failedFuture(new DiscoveryException("the oracle is silent: set " + INITIAL_MEMBERS))
                : CompletableFuture.completedFuture(new DiscoveredCluster(initialMembers, "of the oracle"));
    }
}
