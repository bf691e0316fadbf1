// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.kvorum.admin.diagnosis.Finding.Severity.CRITICAL;
import static org.kvorum.admin.diagnosis.Finding.Severity.WARNING;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.kvorum.admin.diagnosis.Finding.Topic;

/** Finds a lack of CPU, slow disks, bad connections, clock skew, and certificates that expire soon. */
final class HostChecks {
    /** This and the next are the default interval of heartbeats. */
    private static final Duration SYNC_TIME_MAX = Duration.ofMillis(100);

    private static final Duration ROUND_TRIP_MAX = Duration.ofMillis(100);

    /** Members warn in their logs from the same difference on. */
    private static final Duration CLOCK_DIFFERENCE_MAX = Duration.ofSeconds(1);

    private static final Duration CERTIFICATE_WARNING = Duration.ofDays(14);
    private static final Duration CERTIFICATE_CRITICAL = Duration.ofDays(1);

    private static final String SLOW_PROBES = "high round-trip times";

    private final ClusterMembers roster;
    private final List<Finding> findings = new ArrayList<>();

    /** The latencies that a lack of CPU explains, by the id of the member that lacks it. */
    private final Map<Long, Set<String>> symptoms = new HashMap<>();

    private HostChecks(ClusterMembers roster) {
        this.roster = roster;
    }

    static List<Finding> of(ClusterMembers roster) {
        var checks = new HostChecks(roster);
        for (var seen : roster.observations()) {
            seen.measurements().ifPresent(measured -> {
                var name = roster.name(seen.id());
                checks.disk(seen, measured);
                checks.network(seen, measured);
                measured.certificates().forEach((port, left) -> checks.certificate(name, port, left));
            });
        }
        roster.observations().forEach(checks::cpu);
        checks.clocks();
        return checks.findings;
    }

    /** Reports the cause before its effects. */
    private void cpu(Observation seen) {
        var shortage = CpuShortage.of(seen);
        var explained = symptoms.getOrDefault(seen.id(), Set.of());
        if (shortage.isSevere() || !explained.isEmpty()) {
            findings.add(0, shortage.finding(roster.name(seen.id()), explained));
        }
    }

    /** Returns whether a member's lack of CPU explains a latency, and remembers that for its finding. */
    private boolean blameCpu(Observation seen, Duration latency, String symptom) {
        boolean explains = CpuShortage.of(seen).explains(latency);
        if (explains) {
            symptoms.computeIfAbsent(seen.id(), id -> new TreeSet<>()).add(symptom);
        }
        return explains;
    }

    private void disk(Observation seen, Measurements measured) {
        measured.syncTime()
                .filter(time -> time.compareTo(SYNC_TIME_MAX) > 0 && !blameCpu(seen, time, "high WAL fsync latency"))
                .ifPresent(time -> findings.add(new Finding(
                        WARNING,
                        Topic.DISK,
                        roster.name(seen.id()),
                        "Slow disk: WAL fsyncs repeatedly took " + FindingFormat.time(time)
                                + " or more in the last seconds.",
                        "Use a faster or dedicated disk. WAL fsync latency should be below 10 ms.")));
    }

    private boolean isCatchingUp(long id) {
        return roster.members().stream()
                .anyMatch(member -> member.id() == id && member.condition() == MemberState.Condition.REPAIRING);
    }

    /** Checks only connections to members that respond: one that is down has its own finding, as has a faulty link. */
    private void network(Observation seen, Measurements measured) {
        var missing = new ArrayList<Long>();
        var slow = new ArrayList<String>();
        for (var other : roster.observations()) {
            if (roster.hasFaultyLink(seen.id(), other.id())) {
                continue;
            }
            var time = measured.roundTrips().getOrDefault(other.id(), Duration.ZERO);
            if (other.id() != seen.id() && !measured.connected().contains(other.id())) {
                missing.add(other.id());
            } else if (time.compareTo(ROUND_TRIP_MAX) > 0
                    && !(measured.roundTripsCurrent()
                            && (blameCpu(other, time, SLOW_PROBES) || blameCpu(seen, time, SLOW_PROBES)))) {
                slow.add(FindingFormat.time(time) + " to " + roster.name(other.id()));
            }
        }
        // A new learner knows only the leader until it has the member list from its snapshot.
        missing.removeIf(other -> isCatchingUp(other) || isCatchingUp(seen.id()));
        if (!missing.isEmpty()) {
            findings.add(new Finding(
                    WARNING,
                    Topic.NETWORK,
                    roster.name(seen.id()),
                    "No peer connection to " + roster.names(missing.stream()) + ".",
                    "Check the peer URLs, the firewall and the peer certificates. The member's log output"
                            + " shows the error."));
        }
        for (var other : roster.members()) {
            if (other.observation().isPresent()
                    && !roster.hasFaultyLink(seen.id(), other.id())
                    && measured.connected().contains(other.id())
                    && measured.failingUrls().contains(other.id())) {
                findings.add(new Finding(
                        WARNING,
                        Topic.NETWORK,
                        roster.name(seen.id()),
                        "It cannot open new connections to " + other.name() + " at "
                                + String.join(",", other.info().peerUrls()) + "; only the existing ones work.",
                        "If that peer URL is wrong, correct it with 'member update'. Otherwise check"
                                + " --listen-peer-urls, the firewall and the peer certificates."));
            }
        }
        if (!slow.isEmpty()) {
            boolean current = measured.roundTripsCurrent();
            findings.add(new Finding(
                    current ? WARNING : Finding.Severity.NOTE,
                    Topic.NETWORK,
                    roster.name(seen.id()),
                    (current
                                    ? "Slow network: the round-trip time is at least "
                                    : "Since its start, the median round-trip time was above ")
                            + String.join(", ", slow) + ".",
                    "Check the network. If this latency is expected, raise --heartbeat-interval and"
                            + " --election-timeout."));
        }
    }

    private void certificate(String name, String port, Duration left) {
        if (left.compareTo(CERTIFICATE_WARNING) < 0) {
            findings.add(new Finding(
                    left.compareTo(CERTIFICATE_CRITICAL) < 0 ? CRITICAL : WARNING,
                    Topic.CERTIFICATE,
                    name,
                    "A certificate or CA of its " + port + " port "
                            + (left.isNegative()
                                    ? "expired " + FindingFormat.time(Duration.ofSeconds(-left.toSeconds())) + " ago."
                                    : "expires in " + FindingFormat.time(left) + "."),
                    "Replace it; the member's log names the file and the subject. No restart is needed."));
        }
    }

    /** Compares the members with each other, because the observer's clock may be the wrong one. */
    private void clocks() {
        var clocks = roster.observations().stream()
                .flatMap(seen -> seen.clock().map(offset -> new Clock(roster.name(seen.id()), offset)).stream())
                .toList();
        if (clocks.isEmpty()) {
            return;
        }
        var first = Collections.max(
                clocks, Comparator.comparing(clock -> clock.offset().least()));
        var last = Collections.min(
                clocks, Comparator.comparing(clock -> clock.offset().most()));
        var difference = first.offset().least().minus(last.offset().most());
        if (difference.compareTo(CLOCK_DIFFERENCE_MAX) > 0) {
            findings.add(new Finding(
                    WARNING,
                    Topic.CLOCK,
                    "",
                    "Clock skew: " + first.member() + " is at least " + FindingFormat.time(difference) + " ahead of "
                            + last.member() + ".",
                    "Synchronize the clocks with NTP: certificates, tokens and logs depend on them."));
        }
    }

    private record Clock(String member, ClockOffset offset) {}
}
