// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.health;

import java.util.List;
import java.util.function.Supplier;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.telemetry.Metrics;

/** Publishes a member's view of the cluster as metrics. */
final class HealthMetrics {
    private HealthMetrics() {}

    /** These are computed at each scrape, so that a stalled member does not show an old result. */
    static void register(Metrics metrics, long memberId, Supplier<ClusterHealth> views) {
        metrics.gauge(
                "kvorum_cluster_can_commit",
                "1 if this member has a leader that can commit entries, else 0.",
                List.of(),
                () -> commits(views.get(), memberId) ? 1 : 0);
        metrics.gauge(
                "kvorum_cluster_failure_tolerance", "The number of further voters that may fail.", List.of(), () -> {
                    var view = views.get();
                    return commits(view, memberId) ? view.failureTolerance(view::works) : 0;
                });
    }

    private static boolean commits(ClusterHealth view, long memberId) {
        var own = view.reports().get(memberId);
        return own != null && own.leader() != 0 && !view.cannotCommit(own.leader());
    }

    static void publish(Metrics metrics, MemberHealth own, ClusterHealth before, ClusterHealth view) {
        metrics.gauge("kvorum_apply_lag_seconds", "How long a committed entry has waited to be applied here.")
                .set(own.progress().lagMillis() / 1e3);
        var faults = metrics.gauge(
                "kvorum_peer_link_fault",
                "The link to a peer: 0 no known fault, 1 lossy, 2 down, 3 drops large packets.",
                "To");
        // Including a member that was just removed.
        for (var peer : before.members()) {
            if (peer.id() != own.memberId()) {
                int fault = switch (view.link(own.memberId(), peer.id()).quality()) {
                    case GOOD, UNSTABLE, UNKNOWN -> 0;
                    case LOSSY -> 1;
                    case DOWN -> 2;
                    case DROPS_LARGE -> 3;
                };
                faults.set(fault, Long.toHexString(peer.id()));
            }
        }
    }
}
