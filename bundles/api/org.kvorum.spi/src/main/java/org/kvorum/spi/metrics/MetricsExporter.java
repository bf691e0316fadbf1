// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.metrics;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Exports metrics to another system. Register it as a service: it then receives all series of each registry at its
 * interval, on one thread for each registry. An exception is logged once for each exception class and does not affect
 * others.
 */
@ConsumerType
public interface MetricsExporter {
    /** Service property: its name in the log. The default is the class name. */
    String NAME = "kvorum.exporter";

    /**
     * Service property: the seconds between two exports, a number. The default is 60. With 0, the exporter is not
     * called and reads the source itself.
     */
    String INTERVAL = "kvorum.export.interval";

    /** Receives all current series. */
    void export(MetricsSnapshot snapshot);

    /**
     * Called first. An exporter that serves queries keeps the source and reads it at any time, on any thread, until
     * {@link #end}.
     */
    default void begin(MetricsSource source) {}

    /** Called last, when the registry or the exporter is removed. */
    default void end(MetricsSource source) {}
}
