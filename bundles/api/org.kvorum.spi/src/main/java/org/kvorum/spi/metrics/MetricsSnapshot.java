// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.metrics;

import java.util.List;

/**
 * All series at one point in time.
 *
 * @param member the member's name; empty for the metrics of the whole process
 * @param families the metrics that have series, sorted by name
 */
public record MetricsSnapshot(String member, List<MetricFamily> families) {
    /** Copies the families. */
    public MetricsSnapshot {
        families = List.copyOf(families);
    }
}
