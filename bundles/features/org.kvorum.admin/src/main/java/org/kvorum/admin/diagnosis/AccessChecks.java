// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.kvorum.admin.diagnosis.Finding.Severity.CRITICAL;
import static org.kvorum.admin.diagnosis.Finding.Severity.NOTE;
import static org.kvorum.admin.diagnosis.Finding.Severity.WARNING;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kvorum.admin.diagnosis.Finding.Topic;

/** Reports what could not be checked, so that a missing result is not mistaken for health. */
final class AccessChecks {
    private AccessChecks() {}

    static List<Finding> of(ClusterObservations facts, ClusterMembers roster) {
        var findings = new ArrayList<Finding>();
        // An endpoint that fails is most often a member, which has its own finding.
        boolean allSeen =
                roster.withPending().allMatch(member -> member.observation().isPresent());
        facts.failures().forEach((endpoint, failure) -> {
            boolean ofMember = roster.withPending()
                    .anyMatch(member -> member.info().clientUrls().contains(endpoint));
            if (allSeen || (failure.waiting() && !ofMember)) {
                findings.add(new Finding(
                        roster.members().isEmpty() ? CRITICAL : WARNING,
                        Topic.ACCESS,
                        endpoint,
                        FindingFormat.because(failure.statement(), failure.reason()),
                        failure.advice().orElse("Check --endpoints, the TLS flags, and that the member is running.")));
            }
        });
        var observations = roster.members().isEmpty() ? facts.observations() : roster.observations();
        // Alarms are the same on all members, so one status is enough for them.
        boolean blind = observations.stream().noneMatch(seen -> seen.refusal().isEmpty());
        for (var seen : observations) {
            var name = roster.name(seen.id());
            if (!seen.refusal().isEmpty()) {
                findings.add(new Finding(
                        blind ? WARNING : NOTE,
                        Topic.ACCESS,
                        name,
                        FindingFormat.because("Only its /metrics and /health could be read", seen.refusal()),
                        "Run kvorumctl with --user or --cert. Password authentication requires a quorum and a"
                                + " voting member; a client certificate and the member's own shell do not."));
            } else if (seen.members().isEmpty() && roster.members().isEmpty()) {
                findings.add(new Finding(
                        WARNING,
                        Topic.ACCESS,
                        seen.endpoint(),
                        "It did not return the member list.",
                        "Specify a voting member in --endpoints."));
            } else if (seen.inspection().isEmpty()
                    && !seen.build().equals(Observation.buildOf(Optional.empty()))
                    && !roster.health().reports().containsKey(seen.id())) {
                findings.add(new Finding(
                        WARNING,
                        Topic.ACCESS,
                        name,
                        "Its progress is unknown: neither it nor a peer has reported that.",
                        "Check again with a longer --command-timeout. If this persists, check its log output."));
            }
            if (seen.measurements().isEmpty() && !roster.hasFaultyLink(seen.id())) {
                findings.add(new Finding(
                        NOTE,
                        Topic.ACCESS,
                        name,
                        "Disk, network and certificates were not checked: " + seen.endpoint()
                                + " does not serve /metrics.",
                        "Monitor them on the port that serves its metrics."));
            }
        }
        return findings;
    }
}
