// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the clock, the operation counter and the CPU time of the server at the same time; the difference between two
 * readings is a measurement.
 */
public final class Meter {

    private final LongSupplier operations;
    private final Supplier<Optional<ProcessUsage>> server;

    /** The counters at one time; {@code server} is null if its process is unknown. */
    public record Reading(
            long nanos, long operations, @Nullable ProcessUsage server) {

        public double secondsSince(Reading earlier) {
            return (nanos - earlier.nanos) / 1e9;
        }

        public @Nullable Long serverCpuMicrosSince(Reading earlier) {
            return server == null || earlier.server == null ? null : server.cpuMicros() - earlier.server.cpuMicros();
        }
    }

    Meter(LongSupplier operations, Supplier<Optional<ProcessUsage>> server) {
        this.operations = operations;
        this.server = server;
    }

    public Reading read() {
        ProcessUsage usage = server.get().orElse(null);
        return new Reading(Ticks.nanos(), operations.getAsLong(), usage);
    }
}
