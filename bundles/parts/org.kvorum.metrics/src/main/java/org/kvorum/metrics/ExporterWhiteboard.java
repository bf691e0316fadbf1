// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.spi.metrics.MetricsExporter;
import org.kvorum.spi.metrics.MetricsSource;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Connects all exporter services with all registries. */
@Component(
        service = {},
        immediate = true)
public final class ExporterWhiteboard {
    private final Environment environment;
    private final IdentityHashMap<MetricsSource, Exporters> registries = new IdentityHashMap<>();
    private final IdentityHashMap<MetricsExporter, Map<String, ?>> exporters = new IdentityHashMap<>();

    /**
     * The number of registrations of each exporter. An exporter with several ones exports only once, with the
     * properties of the first, until the last one is gone.
     */
    private final IdentityHashMap<MetricsExporter, Integer> registrations = new IdentityHashMap<>();

    /** Creates a whiteboard without registries and exporters. */
    @Activate
    public ExporterWhiteboard(@Reference(name = "environment") Environment environment) {
        this.environment = environment;
    }

    /** Starts the exports of a registry. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    synchronized void addRegistry(MetricsSource registry, Map<String, ?> properties) {
        var member = Objects.toString(properties.get(KvorumMember.NAME), "");
        var added = new Exporters(registry, member, environment);
        registries.put(registry, added);
        exporters.forEach(added::add);
    }

    /** Ends the exports of a registry. */
    synchronized void removeRegistry(MetricsSource registry) {
        var gone = registries.remove(registry);
        if (gone != null) {
            gone.close();
        }
    }

    /** Starts the exports of an exporter. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    synchronized void addExporter(MetricsExporter exporter, Map<String, ?> properties) {
        if (registrations.merge(exporter, 1, Integer::sum) > 1) {
            return;
        }
        exporters.put(exporter, properties);
        registries.values().forEach(each -> each.add(exporter, properties));
    }

    /** Stops the exports of an exporter. */
    synchronized void removeExporter(MetricsExporter exporter) {
        if (registrations.computeIfPresent(exporter, (known, times) -> times > 1 ? times - 1 : null) != null) {
            return;
        }
        exporters.remove(exporter);
        registries.values().forEach(each -> each.remove(exporter));
    }
}
