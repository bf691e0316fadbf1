// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.kvorum.admin.diagnosis.Finding.Severity.WARNING;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.kvorum.admin.diagnosis.Finding.Topic;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberHealth.Quality;

/** Finds faulty links between running members, and repeated elections. */
final class LinkChecks {
    private static final int ELECTIONS_MAX = 2;

    private LinkChecks() {}

    static List<Finding> of(ClusterMembers roster) {
        var findings = new ArrayList<Finding>();
        roster.faultyLinks().stream()
                .collect(Collectors.groupingBy(MemberLink::quality, TreeMap::new, Collectors.toList()))
                .forEach((quality, links) -> findings.add(faulty(roster, quality, links)));
        long elections = roster.health().reports().values().stream()
                .mapToLong(MemberHealth::elections)
                .max()
                .orElse(0);
        if (ELECTIONS_MAX < elections) {
            findings.add(
                    new Finding(
                            WARNING,
                            Topic.QUORUM,
                            "",
                            "Repeated elections: " + elections + " in the last minute, not counting transfers.",
                            "Unless leaders were killed, check the network, the disks and the CPU, or raise --election-timeout."));
        }
        return findings;
    }

    /** Several links with one common member point to the host of that member. */
    private static Finding faulty(ClusterMembers roster, Quality quality, List<MemberLink> links) {
        var where = roster.names(roster.members().stream()
                .map(MemberState::id)
                .filter(id -> 1 < links.size() && links.stream().allMatch(link -> link.endsAt(id))));
        var between = links.stream()
                .map(link -> link.one().name() + " and " + link.other().name())
                .collect(Collectors.joining(", ", " between ", "."));
        return switch (quality) {
            case LOSSY ->
                network(
                        where,
                        "Packet loss or delays" + between,
                        "Check the network path for packet loss and congestion, and the CPU load of the hosts.");
            case DROPS_LARGE ->
                network(
                        where,
                        "Large packets are dropped" + between + " Heartbeats pass, but entries do not.",
                        "Check the MTU of the hosts, and of any tunnel or overlay network between them.");
            default ->
                network(
                        where,
                        "No peer connection" + between,
                        "Check the peer URLs, the firewall, the routes, the MTU and the peer certificates.");
        };
    }

    private static Finding network(String where, String problem, String advice) {
        return new Finding(WARNING, Topic.NETWORK, where, problem, advice);
    }
}
