// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.kvorum.api.client.status.ProblemSource;
import org.kvorum.api.telemetry.Metrics;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Shows the number of problems of each cluster service of the framework in the metrics of all its members. */
@Component(
        service = {},
        immediate = true)
public final class ProblemGauges {
    private static final String NAME = "kvorum_cluster_service_problems";

    private final List<Metrics> registries = new ArrayList<>();
    private final Map<ProblemSource, String> services = new ConcurrentHashMap<>();

    /** Creates the component; the services are bound afterwards. */
    public ProblemGauges() {}

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    synchronized void addRegistry(Metrics registry) {
        registries.add(registry);
        show(registry);
    }

    synchronized void removeRegistry(Metrics registry) {
        registries.remove(registry);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    synchronized void addService(ProblemSource problems, Map<String, ?> properties) {
        services.put(problems, String.valueOf(properties.get(ProblemSource.NAME)));
        registries.forEach(this::show);
    }

    synchronized void removeService(ProblemSource problems) {
        services.remove(problems);
        registries.forEach(this::show);
    }

    private void show(Metrics registry) {
        registry.remove(NAME);
        for (var name : services.values()) {
            registry.gauge(
                    NAME,
                    "The number of current problems of an election or another cluster service.",
                    List.of("name", name),
                    () -> services.entrySet().stream()
                            .filter(each -> each.getValue().equals(name))
                            .mapToInt(each -> each.getKey().problems().size())
                            .sum());
        }
    }
}
