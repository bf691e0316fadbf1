// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairReport.State;

/**
 * The responses of the process at an address.
 *
 * @param report {@code null} for etcd, and for a running member without {@code --auto-repair}
 * @param list its member list; {@code null} if it does not run
 * @param current whether a quorum has confirmed, just before the list was read, that it has all committed entries
 */
public record PeerObservation(
        List<String> urls, @Nullable RepairReport report, PeerClient.@Nullable MemberList list, boolean current) {
    /**
     * Queries the peer with requests that etcd also serves. Fails with a {@link PeerUnavailableException} if there is
     * no response, or if the peer is still replaying its log.
     *
     * @param timeout for each request
     * @param confirm whether to find out if it is {@link #current}, which takes the whole timeout if it is not
     */
    public static CompletionStage<PeerObservation> ask(
            PeerClient client, List<String> urls, Duration timeout, boolean confirm) {
        return client.inspect(urls, timeout).thenCompose(told -> {
            var report = told.report().orElse(null);
            if (report != null && report.memberId() == 0) {
                return CompletableFuture.completedFuture(new PeerObservation(urls, report, null, false));
            }
            // With a leader, a busy member is always a little behind.
            if (told.status()
                    .filter(raft -> raft.leader() == 0 && raft.appliedIndex() < raft.committedIndex())
                    .isPresent()) {
                throw new PeerUnavailableException(
                        "the member at " + urls.get(0) + " has not applied its Raft log yet");
            }
            // This request is the one on etcd's peer port that needs a linearizable read.
            CompletionStage<Boolean> confirmed = !confirm || (report != null && report.blank())
                    ? CompletableFuture.completedFuture(false)
                    : client.downgradeEnabled(urls, timeout).handle((response, failure) -> failure == null);
            return confirmed.thenCompose(current ->
                    client.members(urls, timeout).thenApply(list -> new PeerObservation(urls, report, list, current)));
        });
    }

    /** Returns whether it knows that a member has run under this ID. */
    public boolean listsAsStarted(long id) {
        return members().stream().anyMatch(member -> member.id() == id && hasStarted(member));
    }

    /**
     * Returns whether this peer of another history shows that a sole member was bootstrapped or restored by mistake: it
     * has a quorum, lists that member as started, and was bootstrapped with the same flags. With another token, or
     * beside a minority of the old members, the cluster may have been rebuilt on purpose.
     *
     * @param running the cluster of the sole member
     */
    public boolean refutes(InitialCluster running, String name, List<String> peerUrls) {
        boolean listed = Stream.concat(
                        members().stream(),
                        Stream.ofNullable(report).flatMap(told -> told.cluster().pendingReplacements().stream()))
                .filter(member -> hasStarted(member) && member.name().equals(name))
                .anyMatch(member -> !Collections.disjoint(member.peerUrls(), peerUrls));
        return current && listed && running.describes(clusterId());
    }

    /** Returns whether it has one of these peer URLs. */
    public boolean isAt(Collection<String> address) {
        return !Collections.disjoint(urls, address);
    }

    /** Returns whether it reports this state. */
    public boolean reports(State state) {
        return report != null && report.state() == state;
    }

    /** Returns whether it reports that its cluster has no history. etcd shows only whether a member has started. */
    public boolean isBlank() {
        return report != null ? report.blank() : members().stream().noneMatch(PeerObservation::hasStarted);
    }

    /** Returns whether it has no data, but agrees to no empty cluster because of {@code --restore-if-empty}. */
    public boolean expectsRestore() {
        return reports(State.EMPTY) && !isBlank();
    }

    /** Returns its member list; empty if it does not run. */
    public List<MemberInfo> members() {
        return list == null ? List.of() : list.members();
    }

    /** Returns the id of its cluster, or of the one that it is about to bootstrap; else 0. */
    public long clusterId() {
        return list != null
                ? list.clusterId()
                : report == null ? 0 : report.cluster().id();
    }

    /** Returns whether a member has published its client URLs, which is etcd's rule for a used ID. */
    public static boolean hasStarted(MemberInfo member) {
        return !member.clientUrls().isEmpty();
    }
}
