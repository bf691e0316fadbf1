// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.kvorum.admin.diagnosis.ClusterObservations;
import org.kvorum.admin.diagnosis.Diagnosis;
import org.kvorum.admin.diagnosis.Finding;
import org.kvorum.admin.diagnosis.Observation;
import org.kvorum.admin.diagnosis.Verdict;
import org.kvorum.api.member.BackupStatus;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.SpaceStatus;

/**
 * Three members with faults that last. The oracle knows the faults, and derives from them alone who must serve, and
 * what {@code doctor} must say. Member 0 is the first leader, and link n is the one between the other two members.
 */
final class PartialFaults {
    enum Link {
        GOOD,
        CUT,
        CUT_FORTH,
        CUT_BACK,
        MTU,
        MTU_FORTH,
        LOSSY
    }

    enum Host {
        HEALTHY,
        KILLED,
        PAUSED,
        STALLED_DISK,
        STALLED_APPLY
    }

    static final int PATTERNS = 7 * 7 * 7;

    private static final Duration STEP = Duration.ofMillis(250);
    private static final Duration FOREVER = Duration.ofHours(1);
    private static final List<Integer> ALL = List.of(0, 1, 2);

    final ScriptedCluster cluster;
    private final Dice dice;
    private final List<Machine> machines = new ArrayList<>();
    private final List<KvorumMember> members = new ArrayList<>();
    private List<Link> links = Collections.nCopies(3, Link.GOOD);
    private final List<Host> hosts = new ArrayList<>(Collections.nCopies(3, Host.HEALTHY));

    PartialFaults(long seed, boolean priorities, String... flags) {
        dice = new Dice(seed, "partial faults");
        var scenario = Mixture.faults()
                .and(Scenario.PRE_VOTE, true)
                .and(Scenario.AUTO_REPAIR, dice.chance(0.2))
                .and(Scenario.LATENCY, Duration.ofMillis(dice.oneOf(List.of(1, 2, 20))))
                .and(Scenario.SCRUB_INTERVAL, Duration.ZERO)
                .and(Scenario.SNAPSHOT_COUNT, 10_000)
                .and(Scenario.SEGMENT_BYTES, 128 << 10)
                .of(seed);
        cluster = new ScriptedCluster(
                scenario,
                Sabotage.NONE,
                machine -> {
                    machine.setOwnFlags("--leader-priority=" + (priorities ? dice.below(3) : 1));
                    machine.environment().showStallsInClocks();
                },
                flags);
        cluster.runFor(dice.millis(1000, 6000).plusSeconds(priorities ? 10 : 0));
        machines.addAll(cluster.machines());
        Collections.swap(machines, 0, machines.indexOf(cluster.machineOf(cluster.leader())));
        machines.forEach(machine -> members.add(machine.member().orElseThrow()));
    }

    /** Runs a seed. Any {@link #PATTERNS} consecutive seeds have all link patterns. */
    static void check(long seed) {
        var dice = new Dice(seed, "pattern");
        var all = Link.values();
        int pattern = (int) (seed % PATTERNS);
        var run = new PartialFaults(seed, dice.chance(0.3));
        run.checkDoctor();
        run.inject(List.of(all[pattern % 7], all[pattern / 7 % 7], all[pattern / 49]));
        run.checkWhileItLasts(dice.chance(0.7));
        run.inject(Collections.nCopies(3, Link.GOOD));
        run.checkWhileItLasts(false);
        run.inject(ALL.stream()
                .map(link -> dice.chance(0.2) ? dice.oneOf(List.of(all)) : Link.GOOD)
                .toList());
        run.inject(dice.below(3), dice.oneOf(List.of(Host.values())));
        run.checkWhileItLasts(dice.chance(0.7));
    }

    void inject(List<Link> pattern) {
        links = pattern;
        var network = cluster.network();
        network.heal();
        for (int link : ALL) {
            for (int direction = 1; direction <= 2; direction++) {
                var from = machines.get((link + direction) % 3).name();
                var to = machines.get((link + 3 - direction) % 3).name();
                var fault = links.get(link);
                if (fault == Link.CUT || fault == (direction == 1 ? Link.CUT_FORTH : Link.CUT_BACK)) {
                    network.cut(from, to);
                } else if (fault == Link.MTU || (fault == Link.MTU_FORTH && direction == 1)) {
                    network.dropLarge(from, to, 1400);
                } else if (fault == Link.LOSSY) {
                    network.losePackets(from, to, 0.2);
                }
            }
        }
    }

    void inject(int member, Host fault) {
        hosts.set(member, fault);
        var machine = machines.get(member);
        switch (fault) {
            case HEALTHY -> {}
            case KILLED -> cluster.kill(machine);
            case PAUSED -> machine.pause(FOREVER);
            case STALLED_DISK -> machine.disk().stall(FaultyDisk.Files.ALL, FOREVER);
            case STALLED_APPLY -> machine.stallLoop("kvorum-apply", FOREVER);
        }
    }

    private void checkWhileItLasts(boolean load) {
        run(Duration.ofSeconds(12), load);
        checkDoctor();
        long needed = largestGroup(host -> host == Host.HEALTHY, link -> link == Link.GOOD);
        for (int i = 0; i < 3; i++) {
            var serving = run(dice.millis(300, 1000), true);
            assertThat(serving)
                    .as("the members that serve with %s", this)
                    .hasSizeGreaterThanOrEqualTo(needed < 2 ? 0 : (int) needed);
            checkDoctor();
        }
        cluster.check();
    }

    /** Writes 2 kB at each healthy member in each step. Returns the members whose writes all took less than a step. */
    Set<Integer> run(Duration time, boolean load) {
        var serving = new TreeSet<>(ALL);
        for (long step = 0; step < time.dividedBy(STEP); step++) {
            var puts = new TreeMap<Integer, CompletableFuture<?>>();
            ALL.stream()
                    .filter(each -> load && hosts.get(each) == Host.HEALTHY)
                    .forEach(each -> puts.put(each, ScriptedCluster.put(members.get(each), "key", 2000)));
            cluster.runFor(STEP);
            puts.values().removeIf(put -> !put.isDone() || put.isCompletedExceptionally());
            serving.retainAll(puts.keySet());
        }
        return serving;
    }

    /** Returns the most members that one leader can reach, itself included. */
    private long largestGroup(Predicate<Host> host, Predicate<Link> link) {
        var usable = ALL.stream().filter(each -> host.test(hosts.get(each))).toList();
        return usable.stream()
                .mapToLong(leader -> usable.stream()
                        .filter(other -> other.equals(leader) || link.test(links.get(3 - leader - other)))
                        .count())
                .max()
                .orElse(0);
    }

    /** With three members, any fault makes one more failure fatal. Over lossy links, writes may or may not commit. */
    private void checkDoctor() {
        boolean hostsHealthy = hosts.stream().allMatch(Host.HEALTHY::equals);
        boolean healthy = hostsHealthy && links.stream().allMatch(Link.GOOD::equals);
        var diagnosis = diagnose();
        var expected = EnumSet.of(Verdict.DEGRADED, Verdict.UNAVAILABLE);
        if (2 <= largestGroup(host -> host == Host.HEALTHY, link -> link == Link.GOOD)) {
            expected = EnumSet.of(healthy ? Verdict.HEALTHY : Verdict.DEGRADED);
        } else if (largestGroup(
                        host -> host == Host.HEALTHY || host == Host.STALLED_APPLY,
                        link -> link == Link.GOOD || link == Link.LOSSY)
                < 2) {
            expected = EnumSet.of(Verdict.UNAVAILABLE);
        }
        // Elections are reported for a minute after their cause has ended.
        boolean onlyElections = healthy
                && diagnosis.findings().stream()
                        .allMatch(each -> each.severity() == Finding.Severity.NOTE
                                || each.problem().startsWith("Repeated elections"));
        var text = this + ": " + diagnosis.summary() + " " + diagnosis.findings();
        assertThat(onlyElections ? Verdict.HEALTHY : diagnosis.verdict())
                .as("%s", text)
                .isIn(expected);
        assertThat(diagnosis.failuresTolerated())
                .as("the tolerance with %s", text)
                .isEqualTo(healthy ? 1 : 0);
        if (hostsHealthy && !healthy) {
            assertThat(diagnosis.findings()).as("%s", text).anyMatch(each -> each.topic() == Finding.Topic.NETWORK);
        }
    }

    /** Like {@code Doctor}, waits for a transfer that may be running. */
    Diagnosis diagnose() {
        if (members.stream().anyMatch(member -> member.leader() == 0)) {
            cluster.runFor(STEP);
        }
        var seen = ALL.stream()
                .filter(each -> hosts.get(each) != Host.KILLED && hosts.get(each) != Host.PAUSED)
                .map(each -> observe(members.get(each)))
                .toList();
        return Diagnosis.of(new ClusterObservations(seen, Map.of(), Map.of(), Map.of()));
    }

    private static Observation observe(KvorumMember member) {
        var list = member.cluster().members();
        var inspection = new Inspection(
                Instant.EPOCH,
                true,
                member.fault(),
                0,
                0,
                list,
                member.diagnostics().repairs(),
                SpaceStatus.UNKNOWN,
                BackupStatus.OFF,
                List.of(),
                1,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.copyOf(member.diagnostics().health().reports().values()));
        return new Observation(
                "",
                member.status(),
                KvorumMember.ETCD_VERSION,
                "",
                list,
                member.fault(),
                "",
                Optional.empty(),
                Optional.empty(),
                Optional.of(Inspection.decode(inspection.encode())));
    }

    @Override
    public String toString() {
        return links + " " + hosts + " "
                + members.stream()
                        .map(each -> (each.isLeader() ? "leader of " : "term ") + each.term())
                        .toList();
    }
}
