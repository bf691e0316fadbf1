// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.space;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.api.member.SpaceStatus;
import org.kvorum.api.member.SpaceStatus.Forecast;
import org.kvorum.api.member.SpaceStatus.Limit;
import org.kvorum.api.telemetry.Metrics;

/** Publishes the forecasts, and the largest prefixes if their names may be shown. Thread-safe. */
final class SpaceMetrics {
    private static final String UNTIL_FULL = "kvorum_space_seconds_until_full";
    private static final String FREE = "kvorum_space_free_bytes";
    private static final String PREFIX = "kvorum_space_prefix_bytes";
    private static final String HISTORY = "kvorum_space_prefix_history_bytes";

    private final Metrics metrics;
    private final boolean showsNames;

    SpaceMetrics(Metrics metrics, boolean showsNames, Supplier<SpaceStatus> status) {
        this.metrics = metrics;
        this.showsNames = showsNames;
        for (var limit : Limit.values()) {
            var labels = List.of("limit", limit.label());
            metrics.gauge(
                    UNTIL_FULL,
                    "Estimated seconds until the data reaches the limit; +Inf if it is not expected to.",
                    labels,
                    () -> status.get()
                            .of(limit)
                            .filter(Forecast::fills)
                            .map(forecast -> (double) forecast.secondsUntilFull())
                            .orElse(Double.POSITIVE_INFINITY));
            metrics.gauge(
                    FREE,
                    "Bytes left below the limit; +Inf if there is none.",
                    labels,
                    () -> status.get()
                            .of(limit)
                            .map(forecast -> (double) forecast.freeBytes())
                            .orElse(Double.POSITIVE_INFINITY));
        }
    }

    /** Replaces the prefixes. */
    void show(List<PrefixSize> prefixes) {
        if (!showsNames) {
            return;
        }
        Stream.of(PREFIX, HISTORY).forEach(metrics::remove);
        for (var size : prefixes) {
            var labels = List.of("prefix", size.prefix().toStringUtf8());
            metrics.gauge(PREFIX, "Estimated bytes of the largest prefixes, history included.", labels, size::bytes);
            metrics.gauge(HISTORY, "Estimated bytes of history of the largest prefixes.", labels, size::historyBytes);
        }
    }

    void close() {
        Stream.of(UNTIL_FULL, FREE, PREFIX, HISTORY).forEach(metrics::remove);
    }
}
