// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.api.telemetry.Metrics.Histogram.HistogramSeries;

/**
 * Counts the calls of one method under the names of go-grpc-middleware. All series exist from the start, as they do
 * there. Any thread.
 */
public final class MethodMetrics {
    private final CounterSeries started;
    private final CounterSeries received;
    private final CounterSeries sent;
    private final CounterSeries receivedBytes;
    private final CounterSeries sentBytes;
    private final Map<StatusCode, CounterSeries> handled = new EnumMap<>(StatusCode.class);
    private final @Nullable HistogramSeries durations;

    /**
     * Creates the series.
     *
     * @param prefix the beginning of the names of the counters of bytes
     * @param timed whether the duration of calls is measured
     */
    MethodMetrics(Metrics metrics, String prefix, String service, String method, String type, boolean timed) {
        // labels in alphabetical order, as Go shows them
        String[] labels = {"grpc_method", "grpc_service", "grpc_type"};
        started = metrics.counter("grpc_server_started_total", "Total number of RPCs started on the server.", labels)
                .with(method, service, type);
        received = metrics.counter(
                        "grpc_server_msg_received_total",
                        "Total number of RPC stream messages received on the server.",
                        labels)
                .with(method, service, type);
        sent = metrics.counter(
                        "grpc_server_msg_sent_total",
                        "Total number of gRPC stream messages sent by the server.",
                        labels)
                .with(method, service, type);
        // the default buckets of Prometheus begin at 5 ms as well, and end at 10 s
        durations = timed
                ? metrics.histogram(
                                "grpc_server_handling_seconds",
                                "Histogram of response latency (seconds) of gRPC that had been application-level handled by the server.",
                                0.005,
                                2,
                                12,
                                labels)
                        .with(method, service, type)
                : null;
        var outcomes = metrics.counter(
                "grpc_server_handled_total",
                "Total number of RPCs completed on the server, regardless of success or failure.",
                "grpc_code",
                "grpc_method",
                "grpc_service",
                "grpc_type");
        for (var code : StatusCode.values()) {
            handled.put(code, outcomes.with(code.label(), method, service, type));
        }
        receivedBytes = metrics.counter(
                        prefix + "client_grpc_received_bytes_total", "Bytes of gRPC messages from clients.")
                .with();
        sentBytes = metrics.counter(prefix + "client_grpc_sent_bytes_total", "Bytes of gRPC messages to clients.")
                .with();
    }

    /** Called when a call starts. */
    void started() {
        started.increment();
    }

    /** Called for each received request. */
    public void received(int bytes) {
        received.increment();
        receivedBytes.add(bytes);
    }

    /** Called for each sent response. */
    public void sent(int bytes) {
        sent.increment();
        sentBytes.add(bytes);
    }

    /** Called with the duration of a call over gRPC that has ended. */
    void took(long nanos) {
        if (durations != null) {
            durations.observe(nanos / 1e9);
        }
    }

    /** Called when a call has ended. */
    void handled(StatusCode code) {
        Objects.requireNonNull(handled.get(code)).increment();
    }
}
