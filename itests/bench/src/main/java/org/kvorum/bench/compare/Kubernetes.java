// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.kubernetes.Contents;
import org.kvorum.bench.kubernetes.ControlPlane;
import org.kvorum.bench.kubernetes.Outcome;
import org.kvorum.bench.kubernetes.Search;
import org.kvorum.bench.kubernetes.Timing;
import org.kvorum.bench.load.Meter;
import org.kvorum.bench.load.ProcessUsage;

/**
 * The load of a Kubernetes cluster: at fixed sizes, and at the largest size that a store carries.
 *
 * @param sizes the numbers of nodes to measure, in this order
 * @param timing of each of these runs
 * @param search the search that follows, or null
 * @param step the timing of each try of the search
 */
public record Kubernetes(
        Contents contents,
        List<Integer> sizes,
        Timing timing,
        @Nullable Search search,
        Timing step) {

    /** Two of Kubernetes' compaction intervals. */
    private static final int STEADY_MINUTES = 10;

    private static final String MINUTE = "minute ";

    private static final Metric NODES = new Metric("nodes", 0);
    private static final Metric WRITES = new Metric("writes/s", 0);
    private static final Metric WRITE = new Metric("write p99 ms", 1);
    private static final Metric EVENT = new Metric("event p99 ms", 1);
    private static final Metric EVENT_SINCE_DUE = new Metric("since due", 1);
    private static final Metric READ = new Metric("read p99 ms", 1);
    private static final Metric START = new Metric("first lists s", 1);
    private static final Metric CPU = new Metric("CPU ms/s", 0);
    private static final Metric CLIENT_CPU = new Metric("client ms/s", 0);
    private static final Metric RSS = new Metric("RSS MB", 0);
    private static final Metric ANONYMOUS = new Metric("anonymous", 0);
    private static final Metric DISK = new Metric("disk MB", 0);

    /**
     * The store under the load.
     *
     * @param dataDirectories empty if they are unknown
     */
    public record Store(
            String name,
            List<InetSocketAddress> members,
            Supplier<Optional<ProcessUsage>> usage,
            List<Path> dataDirectories) {}

    Measurements measurements() {
        return new Measurements(
                "what",
                List.of(
                        NODES,
                        WRITES,
                        WRITE,
                        EVENT,
                        EVENT_SINCE_DUE,
                        READ,
                        START,
                        CPU,
                        CLIENT_CPU,
                        RSS,
                        ANONYMOUS,
                        DISK));
    }

    void run(Store store, Measurements measurements, Narrator narrator) throws IOException, InterruptedException {
        try (ControlPlane plane = ControlPlane.open(store.members, contents, store.usage, narrator)) {
            for (int nodes : sizes) {
                Outcome outcome = plane.run(nodes, timing);
                measurements.add(row(nodes + " nodes", timing), store.name, values(outcome, store, narrator));
                addMinutes(outcome, store.name, measurements);
                if (!outcome.completed()) {
                    narrator.complain("too slow for " + nodes + " nodes; the run has ended early");
                }
            }
            if (search != null) {
                measurements.add(
                        row("largest", step), store.name, largest(search, plane, store, measurements, narrator));
            }
        }
    }

    /** Adds a row for each minute of a long run, and one for its steady state. */
    private static void addMinutes(Outcome outcome, String server, Measurements measurements) {
        List<Meter.Reading> minutes = outcome.minutes();
        int last = minutes.size() - 1;
        if (last <= STEADY_MINUTES) {
            return;
        }
        String size = outcome.nodes() + " nodes, ";
        measurements.add(
                size + "last " + STEADY_MINUTES + " minutes",
                server,
                cpu(minutes.get(last - STEADY_MINUTES), minutes.get(last)));
        for (int minute = 1; minute <= last; minute++) {
            measurements.add(size + MINUTE + minute, server, cpu(minutes.get(minute - 1), minutes.get(minute)));
        }
    }

    private static Map<Metric, Double> cpu(Meter.Reading before, Meter.Reading after) {
        Long micros = after.serverCpuMicrosSince(before);
        return micros == null ? Map.of() : Map.of(CPU, micros / 1e3 / after.secondsSince(before));
    }

    private Map<Metric, Double> largest(
            Search start, ControlPlane plane, Store store, Measurements measurements, Narrator narrator)
            throws IOException, InterruptedException {
        Map<Metric, Double> best = Map.of(NODES, 0.0);
        Search state = start;
        for (OptionalInt next = state.next(); next.isPresent(); next = state.next()) {
            boolean cold = sizes.isEmpty() && state.equals(start);
            Outcome outcome;
            try {
                outcome = plane.run(next.getAsInt(), cold ? step.withWarmup(timing.warmup()) : step);
            } catch (IOException refused) {
                narrator.complain("the search has ended at " + next.getAsInt() + " nodes: " + refused.getMessage());
                return best;
            }
            Map<Metric, Double> values = values(outcome, store, narrator);
            best = outcome.holds() ? values : best;
            state = state.after(outcome.nodes(), outcome.holds());
        }
        if (state.failed() == 0) {
            measurements.remark(store.name + " holds at least " + state.held() + " nodes: more were not tried.");
        }
        return best;
    }

    private static String row(String what, Timing timing) {
        String factor =
                BigDecimal.valueOf(timing.speedup()).stripTrailingZeros().toPlainString();
        return timing.speedup() == 1 ? what : what + ", writes × " + factor;
    }

    private static Map<Metric, Double> values(Outcome outcome, Store store, Narrator narrator) throws IOException {
        Meter.Reading before = outcome.before();
        Meter.Reading after = outcome.after();
        double seconds = after.secondsSince(before);
        Map<Metric, Double> values = new LinkedHashMap<>();
        values.put(NODES, (double) outcome.nodes());
        values.put(WRITES, (after.operations() - before.operations()) / seconds);
        values.put(WRITE, outcome.writeMillis());
        values.put(EVENT, outcome.eventMillis());
        values.put(EVENT_SINCE_DUE, outcome.eventSinceDueMillis());
        values.put(READ, outcome.readMillis());
        values.put(START, outcome.startSeconds());
        Map<Metric, Double> cpu = cpu(before, after);
        ProcessUsage usage = after.server();
        if (!cpu.isEmpty() && usage != null) {
            values.putAll(cpu);
            values.put(RSS, usage.residentKb() / 1024.0);
            values.put(ANONYMOUS, usage.anonymousKb() / 1024.0);
        }
        values.put(CLIENT_CPU, (after.ownCpuMicros() - before.ownCpuMicros()) / 1e3 / seconds);
        if (!store.dataDirectories.isEmpty()) {
            values.put(DISK, DiskUsage.megabytes(store.dataDirectories));
        }
        narrator.note((outcome.holds() ? "holds: " : "does not hold: ")
                + (outcome.completed() ? Metric.describe(values) : outcome.nodes() + " nodes, ended early"));
        return values;
    }
}
