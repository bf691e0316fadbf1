// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.kvorum.admin.diagnosis.Finding.Severity.WARNING;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.admin.diagnosis.Finding.Topic;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberHealth.Quality;

/** Finds faulty links between running members, and repeated elections. */
final class LinkChecks {
    private static final int ELECTIONS_MAX = 2;

    private LinkChecks() {}

    static List<Finding> of(ClusterMembers roster) {
        var findings = new ArrayList<Finding>();
        // A member that is down has its own finding.
        var running = roster.members().stream()
                .filter(each -> each.observation().isPresent()
                        || roster.health().reports().containsKey(each.id()))
                .toList();
        for (int i = 0; i < running.size(); i++) {
            var one = running.get(i);
            for (var other : running.subList(i + 1, running.size())) {
                var quality = roster.health().link(one.id(), other.id()).quality();
                if (quality.isFaulty()) {
                    findings.add(faulty("The link between " + one.name() + " and " + other.name(), quality));
                }
            }
        }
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

    private static Finding faulty(String link, Quality quality) {
        return switch (quality) {
            case LOSSY ->
                network(
                        link + " loses or delays many packets.",
                        "Check the network path for packet loss and congestion.");
            case DROPS_LARGE ->
                network(
                        link + " drops large packets: heartbeats pass, but entries do not.",
                        "Check the MTU of both hosts, and of any tunnel or overlay network between them.");
            default ->
                network(
                        link + " is down.",
                        "Check the peer URLs, the firewall, the routes, the MTU and the peer certificates.");
        };
    }

    private static Finding network(String problem, String advice) {
        return new Finding(WARNING, Topic.NETWORK, "", problem, advice);
    }
}
