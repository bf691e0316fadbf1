// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.kvorum.admin.diagnosis.Finding.Severity.CRITICAL;
import static org.kvorum.admin.diagnosis.Finding.Severity.WARNING;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.kvorum.admin.diagnosis.Finding.Topic;

/** Finds slow disks, bad connections, clock skew, and certificates that expire soon. */
final class HostChecks {
    /** This and the next are the default interval of heartbeats. */
    private static final Duration SYNC_TIME_MAX = Duration.ofMillis(100);

    private static final Duration ROUND_TRIP_MAX = Duration.ofMillis(100);

    /** Members warn in their logs from the same difference on. */
    private static final Duration CLOCK_DIFFERENCE_MAX = Duration.ofSeconds(1);

    private static final Duration CERTIFICATE_WARNING = Duration.ofDays(14);
    private static final Duration CERTIFICATE_CRITICAL = Duration.ofDays(1);

    private final ClusterMembers roster;
    private final List<Finding> findings = new ArrayList<>();

    private HostChecks(ClusterMembers roster) {
        this.roster = roster;
    }

    static List<Finding> of(ClusterMembers roster) {
        var checks = new HostChecks(roster);
        for (var seen : roster.observations()) {
            seen.measurements().ifPresent(measured -> {
                var name = roster.name(seen.id());
                checks.disk(name, measured);
                checks.network(seen, measured);
                measured.certificates().forEach((port, left) -> checks.certificate(name, port, left));
            });
        }
        checks.clocks();
        return checks.findings;
    }

    private void disk(String name, Measurements measured) {
        measured.syncTime()
                .filter(time -> time.compareTo(SYNC_TIME_MAX) > 0)
                .ifPresent(time -> findings.add(new Finding(
                        WARNING,
                        Topic.DISK,
                        name,
                        "Slow disk: p99 WAL fsync latency is above " + FindingFormat.time(time) + ".",
                        "Use a faster or dedicated disk. WAL fsync latency should be below 10 ms.")));
    }

    /** Checks only connections to members that respond: one that is down has its own finding. */
    private void network(Observation seen, Measurements measured) {
        var missing = new ArrayList<Long>();
        var slow = new ArrayList<String>();
        for (var other : roster.observations()) {
            var time = measured.roundTrips().getOrDefault(other.id(), Duration.ZERO);
            if (other.id() != seen.id() && !measured.connected().contains(other.id())) {
                missing.add(other.id());
            } else if (time.compareTo(ROUND_TRIP_MAX) > 0) {
                slow.add(FindingFormat.time(time) + " to " + roster.name(other.id()));
            }
        }
        if (!missing.isEmpty()) {
            findings.add(new Finding(
                    WARNING,
                    Topic.NETWORK,
                    roster.name(seen.id()),
                    "No peer connection to " + roster.names(missing.stream()) + ".",
                    "Check the peer URLs, the firewall and the peer certificates. The member's log output"
                            + " shows the error."));
        }
        if (!slow.isEmpty()) {
            findings.add(new Finding(
                    WARNING,
                    Topic.NETWORK,
                    roster.name(seen.id()),
                    "Slow network: median round-trip time is above " + String.join(", ", slow) + ".",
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
                    "The certificate of its " + port + " port "
                            + (left.isNegative()
                                    ? "expired " + FindingFormat.time(Duration.ofSeconds(-left.toSeconds())) + " ago."
                                    : "expires in " + FindingFormat.time(left) + "."),
                    "Replace the certificate files. New connections use them without a restart."));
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
