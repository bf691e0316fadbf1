// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.kvorum.concurrent.Ticker;

/** The amount and the speed of the simulation. */
public final class Statistics {
    private static final int RUNS_PER_UNDECIDED_MIN = 100;

    private final Ticker ticker;
    private final long start;
    private long runs;
    private long undecided;
    private long steps;
    private final Map<String, Long> counts = new TreeMap<>();
    private long virtualNanos;
    private long cpuNanos;

    /** Starts to count. */
    public Statistics(Ticker ticker) {
        this.ticker = ticker;
        this.start = ticker.nanos();
    }

    /** Returns the processor time of this thread. */
    public static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** Adds a run, with the processor time of the run and its checks. */
    public void add(Report report, long nanos) {
        cpuNanos += nanos;
        runs++;
        undecided += report.undecided() ? 1 : 0;
        steps += report.steps();
        report.counts().forEach((event, count) -> counts.merge(event, count, Long::sum));
        virtualNanos += report.virtualTime().toNanos();
    }

    /** Returns how many times faster than real time the simulation runs on one processor, including the checks. */
    private double speed() {
        return virtualNanos / (double) Math.max(1, cpuNanos);
    }

    /**
     * Returns whether more than one history in a hundred is undecided. The checkers have then seen too little to call
     * the runs correct.
     */
    public boolean hasTooManyUndecided() {
        return (runs + RUNS_PER_UNDECIDED_MIN - 1) / RUNS_PER_UNDECIDED_MIN < undecided;
    }

    /** Returns how often each of the counted events happened in all runs. */
    public Map<String, Long> counts() {
        return Collections.unmodifiableMap(counts);
    }

    /** Returns a line for people. */
    public String line() {
        double seconds = (ticker.nanos() - start) / 1e9;
        return String.format(
                Locale.ROOT,
                "%d seeds (%d undecided) in %.0f s: %.1f h of virtual time (%.0f times as fast as the processor time it took), %d steps",
                runs,
                undecided,
                seconds,
                virtualNanos / 3.6e12,
                speed(),
                steps);
    }
}
