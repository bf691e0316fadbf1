// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.etcd;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.spi.discovery.DiscoveryException;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.osgi.service.component.annotations.Component;

/**
 * Discovers the initial members in the registry {@code --discovery-token} of the etcd at {@code --discovery-endpoints}.
 */
@Component(property = Discovery.MODE + "=" + EtcdDiscovery.NAME)
public final class EtcdDiscovery implements Discovery {
    static final String NAME = "etcd";

    private static final Duration BACKOFF_UNIT = Duration.ofSeconds(1);

    /** Called by the framework and the service loader. */
    public EtcdDiscovery() {}

    @Override
    public String mode() {
        return NAME;
    }

    @Override
    public CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request) {
        return discover(request, BACKOFF_UNIT);
    }

    CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request, Duration backoffUnit) {
        try {
            var settings = new MemberSettings(
                    Setting.all().stream().map(Setting::flag).collect(Collectors.toMap(name -> name, request::flag)));
            var keys = new RegistryKeys(settings.get(Setting.DISCOVERY_TOKEN));
            if (settings.get(Setting.INITIAL_CLUSTER_STATE).equals("existing")) {
                throw new DiscoveryException(
                        "the discovery service lists only initial members: to join a running cluster, list its"
                                + " members in --initial-cluster instead of using --discovery-endpoints");
            }
            long id = request.memberId(keys.token());
            var client = RegistryClient.of(settings);
            var search = new RegistrySearch(request, client.services(), keys, id, backoffUnit).begin();
            var _ = search.whenComplete((cluster, failure) -> client.close());
            return search;
        } catch (DiscoveryException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
