// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.api.env.CpuDelays;
import org.kvorum.api.env.CpuDelays.Cause;
import org.kvorum.api.env.CpuDelays.Total;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;

/**
 * Publishes how long the member could not run, and why. Such delays are part of every latency that the member measures,
 * so without them a lack of CPU looks like a slow disk or network. Runs until its loop is closed.
 */
public final class CpuMonitor {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final long SAMPLE_NANOS = Duration.ofSeconds(1).toNanos();

    /** Longer than the window of the WAL fsync latency, so that a cause is known as long as its effect. */
    private static final int WINDOW_SECONDS = 12;

    /** A busy but healthy member often waits for less than a time slice. */
    private static final long WAIT_NANOS_MIN = Duration.ofMillis(2).toNanos();

    /** Shorter pauses are normal, and do not delay a heartbeat. */
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(50).toNanos();

    private final CpuDelays delays;
    private final EventLoop loop;
    private final Ticker ticker;
    private final Metrics.Counter seconds;
    private final Map<Cause, RecentPeaks> recent = new EnumMap<>(Cause.class);

    // The other fields belong to the loop.
    private Map<String, Total> before = Map.of();
    private long sampledNanos;
    private long dueNanos;
    private long lateNanos;

    /** Creates a monitor for a loop that has only short tasks. */
    public CpuMonitor(CpuDelays delays, EventLoop loop, Ticker ticker, Metrics metrics) {
        this.delays = delays;
        this.loop = loop;
        this.ticker = ticker;
        this.seconds = metrics.counter(
                "kvorum_cpu_delay_seconds_total", "Time in which the most delayed thread could not run.", "cause");
        for (var cause : Cause.values()) {
            var peaks = new RecentPeaks(WINDOW_SECONDS);
            recent.put(cause, peaks);
            seconds.add(0, cause.label());
            metrics.gauge(
                    "kvorum_cpu_recent_delay_ratio",
                    "Share of the time lost to long delays, as reached in 3 of the last 12 seconds.",
                    List.of("cause", cause.label()),
                    () -> peaks.level(ticker.nanos()));
        }
    }

    /** Starts to measure. The counters are first read a second later, so that the start does not wait for that. */
    public void start() {
        sampledNanos = ticker.nanos();
        schedule();
    }

    private void schedule() {
        dueNanos = ticker.nanos() + TICK.toNanos();
        loop.schedule(TICK, this::tick);
    }

    private void tick() {
        long now = ticker.nanos();
        if (PAUSE_NANOS_MIN <= now - dueNanos) {
            lateNanos += now - dueNanos;
        }
        if (SAMPLE_NANOS <= now - sampledNanos) {
            sample(now);
            sampledNanos = now;
            lateNanos = 0;
        }
        schedule();
    }

    /** Threads wait at the same time, and so do nested cgroups. So the largest delay of each cause counts. */
    private void sample(long now) {
        var all = new EnumMap<Cause, Long>(Cause.class);
        var harmful = new EnumMap<Cause, Long>(Cause.class);
        var totals = new HashMap<String, Total>();
        for (var total : delays.read()) {
            totals.put(total.source(), total);
            var earlier = before.getOrDefault(total.source(), total);
            long nanos = Math.max(0, Math.min(total.nanos() - earlier.nanos(), now - sampledNanos));
            all.merge(total.cause(), nanos, Math::max);
            if (meanNanosMin(total.cause()) * (total.count() - earlier.count()) <= nanos) {
                harmful.merge(total.cause(), nanos, Math::max);
            }
        }
        long unexplained = before.isEmpty() ? 0 : lateNanos;
        for (long nanos : all.values()) {
            unexplained = Math.max(0, unexplained - nanos);
        }
        before = totals;
        all.put(Cause.SUSPENSION, unexplained);
        harmful.put(Cause.SUSPENSION, unexplained);
        all.forEach((cause, nanos) -> seconds.add(nanos / 1e9, cause.label()));
        recent.forEach((cause, peaks) ->
                peaks.add((double) harmful.getOrDefault(cause, 0L) / (now - sampledNanos), sampledNanos, now));
    }

    private static long meanNanosMin(Cause cause) {
        return cause == Cause.GC ? PAUSE_NANOS_MIN : WAIT_NANOS_MIN;
    }
}
