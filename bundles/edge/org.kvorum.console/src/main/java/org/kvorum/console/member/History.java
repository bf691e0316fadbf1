// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.Usage;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.metrics.MetricsSnapshot;
import org.kvorum.text.Json;

/** The metrics of the last hours, in a ring of about 250 kB, so that no external tool is needed to see them. */
public final class History {
    static final Duration INTERVAL = Duration.ofSeconds(10);
    /** Four hours. */
    private static final int SAMPLES_MAX = 1440;

    private static final int TOP_MAX = 10;

    /** Three decimal places. */
    private static final double PRECISION = 1000;

    private final Supplier<MetricsSnapshot> metrics;
    private final Supplier<List<Usage>> usage;
    private final EventLoop loop;
    private final InstantSource clock;

    // the following state is used on the loop only
    private final Deque<Sample> samples = new ArrayDeque<>();
    private @Nullable MetricValues last;
    private Json top = new Json();
    private List<Usage> lastUsage = List.of();

    /** The values at one time, in the order of {@link ChartSeries#ALL}; NaN where there is none. */
    private static final class Sample {
        private final long time;
        private final double[] values = new double[ChartSeries.ALL.size()];

        Sample(MetricValues before, MetricValues now) {
            time = rounded(now.millis());
            for (int i = 0; i < values.length; i++) {
                values[i] = ChartSeries.ALL.get(i).reading().of(before, now);
            }
        }
    }

    public History(
            Supplier<MetricsSnapshot> metrics, Supplier<List<Usage>> usage, EventLoop loop, InstantSource clock) {
        this.metrics = metrics;
        this.usage = usage;
        this.loop = loop;
        this.clock = clock;
        loop.schedule(Duration.ofSeconds(1), this::sample);
    }

    private void sample() {
        var now = new MetricValues(clock.millis(), metrics.get());
        var before = last;
        last = now;
        var usageBefore = lastUsage;
        lastUsage = usage.get();
        if (before != null && isLater(now, before)) {
            samples.add(new Sample(before, now));
            if (samples.size() > SAMPLES_MAX) {
                samples.remove();
            }
            top = new Json();
            top.put("prefixes", top(false, usageBefore, now.millis() - before.millis()));
            top.put("users", top(true, usageBefore, now.millis() - before.millis()));
        }
        loop.schedule(Duration.ofMillis(rounded(now.millis()) - now.millis()).plus(INTERVAL), this::sample);
    }

    /** Returns the nearest multiple of the interval. All members take their samples then, so that they line up. */
    private static long rounded(long millis) {
        long interval = INTERVAL.toMillis();
        return (millis + interval / 2) / interval * interval;
    }

    /** The clock may have been set back. */
    private boolean isLater(MetricValues now, MetricValues before) {
        var newest = samples.peekLast();
        return now.millis() > before.millis() && (newest == null || rounded(now.millis()) > newest.time);
    }

    /** Returns the users or prefixes with the highest rates. */
    private List<?> top(boolean ofUsers, List<Usage> before, long millis) {
        var list = new ArrayList<Object>();
        Usage.between(before, lastUsage)
                .filter(used -> used.ofUser() == ofUsers && used.requests() > 0)
                .sorted(Comparator.comparingLong(Usage::requests).reversed())
                .limit(TOP_MAX)
                .forEach(used -> {
                    list.add(new Json().put("name", used.name()).put("rate", used.requests() * 1000.0 / millis));
                });
        return list;
    }

    /**
     * Returns all samples after a time.
     *
     * @param after milliseconds since 1970
     * @param names whether the client may see the names of all users and prefixes
     */
    public CompletionStage<Json> after(long after, boolean names) {
        return CompletableFuture.supplyAsync(() -> since(after, names), loop);
    }

    private Json since(long after, boolean names) {
        var newer = samples.stream().filter(sample -> sample.time > after).toList();
        var times = newer.stream().map(sample -> sample.time).toList();
        var values = new Json();
        for (int i = 0; i < ChartSeries.ALL.size(); i++) {
            var column = new ArrayList<Object>();
            for (var sample : newer) {
                double value = sample.values[i];
                column.add(Double.isNaN(value) ? null : (Number) (Math.round(value * PRECISION) / PRECISION));
            }
            values.put(ChartSeries.ALL.get(i).label(), column);
        }
        return new Json().put("times", times).put("values", values).put("top", names ? top : new Json());
    }
}
