// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import java.util.Map;
import java.util.OptionalDouble;
import org.HdrHistogram.Histogram;

/**
 * The result of a run.
 *
 * @param before the counters at the start of the measured interval
 * @param after the counters at its end
 * @param errors the errors by gRPC status, including those before the measured interval
 * @param latencies the latencies of the operations, in nanoseconds
 */
public record Result(Meter.Reading before, Meter.Reading after, Map<String, Long> errors, Histogram latencies) {

    public double seconds() {
        return after.secondsSince(before);
    }

    /** Returns the number of successful operations. */
    public long operations() {
        return after.operations() - before.operations();
    }

    public double perSecond() {
        return operations() / seconds();
    }

    /** Returns the latency in µs that {@code percent} of the operations did not exceed. */
    public double latencyMicros(double percent) {
        return latencies.getValueAtPercentile(percent) / 1_000.0;
    }

    /** Is empty if the server's process is unknown. */
    public OptionalDouble serverCpuMicrosPerOperation() {
        Long micros = after.serverCpuMicrosSince(before);
        return micros == null || operations() == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of((double) micros / operations());
    }
}
