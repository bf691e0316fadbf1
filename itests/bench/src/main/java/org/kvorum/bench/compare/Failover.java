// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.Trickle;
import org.kvorum.bench.load.Values;

/**
 * Measures what a fault of the leader means for the clients of the other members. Puts are sent to all members at a
 * steady rate. Each fault gets a new cluster, so that a server's reaction does not depend on earlier faults.
 *
 * @param duration how long a fault is measured; it lasts until all puts of that time have ended
 * @param pauses how often {@link Fault#PAUSE} is measured in each cluster
 */
public record Failover(List<Fault> faults, Duration duration, int pauses) {

    private static final Metric PAUSE = new Metric("median pause in s");
    private static final Metric WORST_PAUSE = new Metric("worst pause in s", true);
    private static final Metric FAILED = new Metric("failed puts", true);
    private static final int MEMBERS = 3;
    private static final Keys KEYS = new Keys("trickle/", 10_000);
    private static final int VALUE_BYTES = 2_000;

    /** The time between two puts to a member, and so the precision of the result. */
    private static final Duration INTERVAL = Duration.ofMillis(50);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** How long the puts run before the fault. */
    private static final Duration SETTLE = Duration.ofSeconds(2);

    public Measurements run(Comparison comparison) throws IOException, InterruptedException {
        Narrator narrator = comparison.narrator();
        var table = new Measurements("fault", PAUSE, WORST_PAUSE, FAILED);
        try (Network network = Network.open(MEMBERS)) {
            for (Fault fault : faults) {
                Optional<String> problem = fault.problem(network);
                if (problem.isPresent()) {
                    narrator.complain("skipped \"" + fault.title() + "\": " + problem.get());
                    continue;
                }
                comparison.eachTurn(MEMBERS, network::place, cluster -> {
                    cluster.start();
                    for (int i = 0; i < (fault == Fault.PAUSE ? pauses : 1); i++) {
                        cluster.awaitReady();
                        Impact impact = measure(cluster, fault, network);
                        double pause = impact.longestPause() / 1e9;
                        table.add(
                                fault.title(),
                                cluster.kind().name(),
                                Map.of(PAUSE, pause, WORST_PAUSE, pause, FAILED, (double) impact.failed()));
                        narrator.note(
                                fault.title() + ": " + Metric.format(pause) + " s, " + impact.failed() + " failed");
                    }
                    cluster.kill();
                });
            }
        }
        return table;
    }

    private Impact measure(Cluster cluster, Fault fault, Network network) throws IOException, InterruptedException {
        List<Trickle> trickles = cluster.addresses().stream()
                .map(address -> Trickle.start(address, INTERVAL, TIMEOUT, KEYS, new Values(VALUE_BYTES, 1)))
                .toList();
        try {
            int leader = cluster.leader();
            Comparison.pause(SETTLE);
            if (cluster.leader() != leader) {
                throw new IOException(fault.title() + ": the leader changed before the fault; use a quiet machine");
            }
            long begin = Ticks.nanos();
            long end = begin + duration.toNanos();
            Fault.Active active = fault.begin(cluster, leader, network);
            try {
                Comparison.pause(Duration.ofNanos(end - Ticks.nanos()));
                return new Impact(
                        fault.healthy(MEMBERS, leader).stream()
                                .map(member -> trickles.get(member).awaitSentBefore(end))
                                .toList(),
                        begin,
                        end);
            } finally {
                active.close();
            }
        } finally {
            trickles.forEach(Trickle::close);
        }
    }
}
