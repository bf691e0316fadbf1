// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import org.kvorum.api.env.Environment;
import org.kvorum.api.telemetry.TelemetryFactory;

/** Creates registries for members that run without OSGi. */
public final class SeriesRegistries implements TelemetryFactory {
    /** Creates the factory. */
    public SeriesRegistries() {}

    @Override
    public Telemetry create(Environment environment) {
        var registry = new SeriesRegistry(environment);
        return new Telemetry(registry, registry);
    }
}
