// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.transport.PeerClient;

/**
 * The responses of the process at an address.
 *
 * @param report {@code null} for etcd, and for a member without {@code --auto-repair}
 * @param list its member list; {@code null} if it does not run
 * @param current whether a quorum has confirmed, just before the list was read, that it has all committed entries
 */
record PeerObservation(
        List<String> urls, @Nullable RepairReport report, PeerClient.@Nullable MemberList list, boolean current) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Queries the peer with requests that etcd also serves. Empty or failed if there is no response. */
    static CompletionStage<Optional<PeerObservation>> ask(PeerClient client, List<String> urls) {
        return client.inspect(urls, TIMEOUT).thenCompose(told -> {
            var report = told.report().orElse(null);
            if (report != null && report.memberId() == 0) {
                return CompletableFuture.completedFuture(Optional.of(new PeerObservation(urls, report, null, false)));
            }
            // This request is the one on etcd's peer port that needs a linearizable read.
            CompletionStage<Boolean> confirmed = report != null && report.blank()
                    ? CompletableFuture.completedFuture(false)
                    : client.downgradeEnabled(urls, TIMEOUT).handle((response, failure) -> failure == null);
            return confirmed.thenCompose(current -> client.members(urls, TIMEOUT)
                    .thenApply(list -> Optional.of(new PeerObservation(urls, report, list, current))));
        });
    }

    boolean isAt(Collection<String> address) {
        return !Collections.disjoint(urls, address);
    }

    boolean reports(State state) {
        return report != null && report.state() == state;
    }

    /** Returns whether it reports that its cluster has no history. etcd shows only whether a member has started. */
    boolean isBlank() {
        return report != null ? report.blank() : members().stream().noneMatch(PeerObservation::hasStarted);
    }

    /** Returns whether it has no data, but agrees to no empty cluster because of {@code --restore-if-empty}. */
    boolean expectsRestore() {
        return reports(State.EMPTY) && !isBlank();
    }

    List<MemberInfo> members() {
        return list == null ? List.of() : list.members();
    }

    /** Returns the id of its cluster, or of the one that it is about to bootstrap; else 0. */
    long clusterId() {
        return list != null
                ? list.clusterId()
                : report == null ? 0 : report.cluster().id();
    }

    static boolean hasStarted(MemberInfo member) {
        return !member.name().isEmpty() && !member.clientUrls().isEmpty();
    }
}
