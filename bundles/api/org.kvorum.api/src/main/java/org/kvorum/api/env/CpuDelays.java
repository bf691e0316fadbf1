// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.env;

import java.util.List;
import java.util.Locale;
import org.osgi.annotation.versioning.ProviderType;

/** Measures the time in which the threads of this process had work, but could not run. */
@ProviderType
public interface CpuDelays {
    /** Reads the counters that this system has. One thread at a time; the first call may take tens of milliseconds. */
    List<Total> read();

    /** Why threads could not run. A cause can also show up as the ones after it. */
    enum Cause {
        /** The cgroup had used up its CPU limit. */
        THROTTLING,
        /** They waited in the run queue, because all CPUs were busy. */
        STARVATION,
        /** The garbage collector had paused the JVM. */
        GC,
        /** The process or its virtual machine was stopped, or waited for swap. It has no counter: timers show it. */
        SUSPENSION;

        /** Returns the name in lower case, as in metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A counter that only grows.
     *
     * @param source the thread, cgroup or collector that it belongs to
     * @param nanos the sum of the delays
     * @param count their number
     */
    record Total(Cause cause, String source, long nanos, long count) {}
}
