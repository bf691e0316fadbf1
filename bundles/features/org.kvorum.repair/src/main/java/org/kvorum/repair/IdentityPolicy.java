// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.Collections;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MemberInfo;

/**
 * Decides whether a recovering member belongs to the cluster that it sees. Pure. An address is not enough: it may have
 * been reused. A member with data is identified by the cluster ID in it; a member without data by its name and flags.
 */
final class IdentityPolicy {
    private static final String KEEPS = "; nothing was changed. ";
    private static final String DISCARD =
            "To discard its data and join, stop this member and move its data directory elsewhere";

    private IdentityPolicy() {}

    /** Returns why no cluster may be chosen: between two histories, an operator must choose. */
    static Optional<String> conflict(RecoveryInput facts) {
        var corruption = facts.self().corruption();
        if (corruption != null && corruption.part() == Corruption.Part.HISTORY) {
            return Optional.of(
                    "this member has committed entries that the cluster does not have, and may hold the only copy"
                            + KEEPS + "To continue from its data, use --force-new-cluster. " + DISCARD);
        }
        var seen = facts.clusterIds();
        long own = facts.self().data().clusterId();
        if (own == 0 ? seen.size() < 2 : seen.isEmpty() || seen.contains(own)) {
            return Optional.empty();
        }
        var names = seen.stream().map(Long::toHexString).collect(Collectors.joining(" and "));
        return Optional.of(
                own == 0
                        ? "members of different clusters (" + names + ") are running at these addresses" + KEEPS
                                + "Stop the members of the wrong cluster"
                        : "the data directory belongs to cluster " + Long.toHexString(own)
                                + ", but the other members belong to " + names + KEEPS
                                + "Check the volumes of all members. " + DISCARD);
    }

    /**
     * Returns why this process must not act as a member of the cluster of a peer.
     *
     * @param expected the member or the pending replacement at its address; {@code null} if there is none
     */
    static Optional<String> objection(RecoveryInput facts, PeerObservation source, @Nullable MemberInfo expected) {
        var self = facts.self();
        long dataId = self.data().memberId();
        if (expected != null && expected.id() == dataId) {
            return Optional.empty();
        }
        var forced = forcedOut(facts, source);
        if (forced.isPresent()) {
            return forced;
        }

        var owner = source.members().stream()
                .filter(member -> member.id() == dataId)
                .findFirst();
        if (owner.isPresent()) {
            return Optional.of("the data directory belongs to member " + RecoveryPolicy.names(owner.stream()) + " at "
                    + String.join(",", owner.get().peerUrls()) + KEEPS + "Check the volumes and the peer URLs");
        }
        if (expected != null && !expected.name().isEmpty() && !expected.name().equals(self.name())) {
            return Optional.of("cluster " + Long.toHexString(source.clusterId()) + " expects member " + expected.name()
                    + " at this address, but --name is " + self.name() + KEEPS
                    + "Correct the flags, or replace that member with 'member remove' and 'member add'");
        }
        boolean added = expected != null
                && expected.name().isEmpty()
                && self.flags().joins()
                && !self.flags().hasToken();
        return self.data().clusterId() != 0 || added || describes(facts, source)
                ? Optional.empty()
                : Optional.of("--initial-cluster and --initial-cluster-token do not match cluster "
                        + Long.toHexString(source.clusterId()) + ", which is running at these addresses" + KEEPS
                        + "To join it, use its token, and list its current members in --initial-cluster");
    }

    /** Returns why a member that a forced recovery has removed must keep its data: that may have been a mistake. */
    static Optional<String> forcedOut(RecoveryInput facts, PeerObservation source) {
        long dataId = facts.self().data().memberId();
        return facts.views(source.clusterId()).anyMatch(view -> view.forcedOut().contains(dataId))
                ? Optional.of("the cluster was recreated with --force-new-cluster without this member, which may have"
                        + " writes that the cluster lacks" + KEEPS
                        + "If that was a mistake, stop the forced member, and restart this one. " + DISCARD)
                : Optional.empty();
    }

    /**
     * Returns whether the flags are those of the bootstrap, or name another current member and have the right token.
     */
    private static boolean describes(RecoveryInput facts, PeerObservation source) {
        var flags = facts.self().flags();
        var initial = Stream.of(Optional.ofNullable(flags.initial()), Optional.ofNullable(facts.initialMembers()))
                .flatMap(Optional::stream)
                .toList();
        if (initial.stream().anyMatch(each -> each.describes(source.clusterId()))) {
            return true;
        }
        var named = Stream.concat(
                        initial.stream().flatMap(each -> each.members().stream()), facts.self().listed().stream())
                .toList();
        boolean namesAnother = source.members().stream()
                .filter(member ->
                        Collections.disjoint(member.peerUrls(), facts.self().urls()))
                .anyMatch(member -> MembersFile.has(named, member.peerUrls()));
        // The ID of an initial member is computed from the token.
        boolean sameToken = facts.views(source.clusterId()).anyMatch(view -> view.token() == flags.token())
                || source.members().stream()
                        .anyMatch(member -> named.stream().anyMatch(each -> each.id() == member.id()))
                || (flags.joins() && !flags.hasToken());
        return sameToken && (namesAnother || flags.discovers());
    }
}
