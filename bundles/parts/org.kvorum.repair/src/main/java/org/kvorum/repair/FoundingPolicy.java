// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.repair.Recovered;
import org.kvorum.api.transport.PeerCall;

/**
 * Decides whether an empty member may found its cluster. Pure.
 *
 * <p>An empty directory does not show whether it was always empty. But if no other founder has an entry of a leader,
 * nothing was ever committed; and a vote that this member may have forgotten is in a term that one of them has reached.
 * So all of them must answer: a majority of empty members could start a second history beside one that is down.
 */
final class FoundingPolicy {
    /** The time that the others get to see this member still empty. */
    private static final Duration LINGER = Duration.ofSeconds(2);

    private FoundingPolicy() {}

    /** Returns the next step; empty if this member is no founder, or if the cluster has a history. */
    static Optional<Step> decide(Facts facts) {
        long term = facts.progress().foundingTerm();
        if (term != 0) {
            boolean awaited = facts.peers().stream().anyMatch(peer -> peer.reports(State.EMPTY));
            return Optional.of(
                    awaited && facts.progress().lingered().compareTo(LINGER) < 0
                            ? new Step.Convince(term)
                            : new Step.Start(new Recovered.Found(term)));
        }
        if (!facts.self().founder() || !facts.peers().stream().allMatch(Peer::isBlank)) {
            return Optional.empty();
        }
        var founders = facts.founders();
        return Optional.of(founders == null ? waitFor("looking for a running cluster") : among(founders, facts));
    }

    private static Step among(InitialCluster founders, Facts facts) {
        var foreign = Stream.concat(
                        facts.calls().stream().map(PeerCall::clusterId),
                        facts.peers().stream().map(Peer::clusterId))
                .filter(id -> id != 0 && id != founders.clusterId())
                .findFirst();
        if (foreign.isPresent()) {
            return waitFor("members of the cluster " + Long.toHexString(foreign.get())
                    + " use these addresses; --initial-cluster and --initial-cluster-token describe the cluster "
                    + Long.toHexString(founders.clusterId()));
        }
        var silent = new ArrayList<String>();
        for (var founder : founders.members()) {
            if (!founder.name().equals(facts.self().name())
                    && facts.peerAt(founder.peerUrls()).isEmpty()) {
                silent.add(founder.name() + " (" + String.join(",", founder.peerUrls()) + ")");
            }
        }
        facts.calls().stream()
                .filter(call -> facts.peerAt(call.urls()).isEmpty())
                .filter(call -> founders.members().stream().noneMatch(founder -> founder.id() == call.from()))
                .forEach(call -> silent.add(String.join(",", call.urls())));
        if (!silent.isEmpty()) {
            return waitFor("a new cluster begins only when all founders have said that they have no data; waiting for "
                    + String.join(", ", new TreeSet<>(silent)));
        }
        return new Step.Convince(facts.peers().stream()
                .map(Peer::report)
                .mapToLong(report -> report == null ? 1 : Math.max(1, report.term()))
                .max()
                .orElse(1));
    }

    private static Step waitFor(String reason) {
        return new Step.Wait(State.EMPTY, reason);
    }
}
