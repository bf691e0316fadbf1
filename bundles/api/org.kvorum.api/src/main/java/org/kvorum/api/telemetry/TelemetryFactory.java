// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.telemetry;

import org.kvorum.api.env.Environment;
import org.osgi.annotation.versioning.ProviderType;

/** Creates the registries of members, one for each. Thread-safe. */
@ProviderType
public interface TelemetryFactory {
    /** Creates an empty registry. */
    Telemetry create(Environment environment);

    /**
     * The two sides of a registry.
     *
     * @param metrics for parts, to record
     * @param exposition for scrapers, to read
     */
    record Telemetry(Metrics metrics, Exposition exposition) {}
}
