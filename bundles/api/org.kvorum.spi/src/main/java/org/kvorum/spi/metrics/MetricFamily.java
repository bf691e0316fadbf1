// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.metrics;

import java.util.List;

/**
 * The series with one metric name.
 *
 * @param name the full name, as it is exposed
 * @param type the metric type
 * @param help the help text
 * @param samples the series, at least one
 */
public record MetricFamily(String name, Type type, String help, List<Sample> samples) {
    /** The metric type. */
    public enum Type {
        /** Only goes up. */
        COUNTER,
        /** Goes up and down. */
        GAUGE,
        /** Samples are {@link Sample.Distribution}. */
        HISTOGRAM
    }

    /** Copies the samples. */
    public MetricFamily {
        samples = List.copyOf(samples);
    }
}
