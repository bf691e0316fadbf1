// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.discovery;

import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A discovery mode. Its bundle registers it as a service; the service property {@value #MODE} is the name that
 * {@code --discovery-mode} selects.
 */
@ConsumerType
public interface Discovery {
    /** The service property that carries the mode's name. */
    String MODE = "kvorum.discovery.mode";

    /**
     * Starts to look for the initial members. Thread-safe. The search may retry its queries without a time limit,
     * because an operator may still have to start a member or add a DNS name.
     *
     * <p>Run blocking work with {@link DiscoveryRequest#schedule}. The future may complete on any thread. It fails with
     * a {@link DiscoveryException} if more queries cannot help. Cancelling it stops the search.
     */
    CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request);

    /**
     * Returns the mode's name for applications without a framework, which have no service properties. A mode that
     * returns an empty name works only in a framework.
     */
    default String mode() {
        return "";
    }
}
