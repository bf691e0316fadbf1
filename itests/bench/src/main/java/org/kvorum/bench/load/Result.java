// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run.
 *
 * @param load the name of the load
 * @param clients the maximum number of requests in flight
 * @param connections the number of connections
 * @param seconds the measured interval
 * @param operations the number of successful operations in that interval
 * @param errors the errors by gRPC status, including those before the measured interval
 * @param latencies the latencies of the operations, in nanoseconds
 * @param bySecond the latencies by the second of the interval in which the request was due, for the first two minutes;
 *     empty for loads that do not record it
 * @param serverCpuMicros the server's CPU time in that interval, or null if its process is unknown
 * @param server the server's total usage at the end, or null
 * @param clientCpuMicros this process' CPU time in that interval
 * @param notes additional counters of the load
 */
public record Result(
        String load,
        int clients,
        int connections,
        double seconds,
        long operations,
        Map<String, Long> errors,
        Histogram latencies,
        List<Histogram> bySecond,
        @Nullable Long serverCpuMicros,
        @Nullable ProcessUsage server,
        long clientCpuMicros,
        Map<String, Long> notes) {

    /** Returns the result between two readings, for clients that each have one connection. */
    public static Result between(
            String load,
            int clients,
            Meter.Reading before,
            Meter.Reading after,
            Map<String, Long> errors,
            Histogram latencies) {
        return new Result(
                load,
                clients,
                clients,
                after.secondsSince(before),
                after.operations() - before.operations(),
                errors,
                latencies,
                List.of(),
                after.serverCpuMicrosSince(before),
                after.server(),
                after.ownCpuMicros() - before.ownCpuMicros(),
                Map.of());
    }

    /** Returns the same result with more counters. */
    public Result with(Map<String, Long> more) {
        Map<String, Long> all = new LinkedHashMap<>(notes);
        all.putAll(more);
        return new Result(
                load,
                clients,
                connections,
                seconds,
                operations,
                errors,
                latencies,
                bySecond,
                serverCpuMicros,
                server,
                clientCpuMicros,
                all);
    }

    public double perSecond() {
        return operations / seconds;
    }

    /** Returns the latency in µs that {@code percent} of the operations did not exceed. */
    public double latencyMicros(double percent) {
        return latencies.getValueAtPercentile(percent) / 1_000.0;
    }

    public double latencyMicrosMax() {
        return latencies.getMaxValue() / 1_000.0;
    }

    public OptionalDouble serverCpuMicrosPerOperation() {
        return serverCpuMicros == null || operations == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of((double) serverCpuMicros / operations);
    }

    public double clientCpuMicrosPerOperation() {
        return operations == 0 ? 0 : (double) clientCpuMicros / operations;
    }

    public long errorCount() {
        return errors.values().stream().mapToLong(Long::longValue).sum();
    }
}
