// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.transport.PeerObservation;

/**
 * Decides whether a recovering member belongs to the cluster that it sees. Pure. An address is not enough: it may have
 * been reused. A member with data is identified by the cluster ID in it; a member without data by its name and flags.
 */
final class IdentityPolicy {
    private static final String KEEPS = "; nothing was changed. ";

    private IdentityPolicy() {}

    /** Returns why no cluster may be chosen: between two histories, an operator must choose. */
    static Optional<String> conflict(RecoveryInput facts) {
        var seen = facts.clusterIds();
        return seen.size() < 2 || seen.contains(facts.self().data().clusterId())
                ? Optional.empty()
                : Optional.of("members of different clusters ("
                        + seen.stream().map(Long::toHexString).collect(Collectors.joining(" and "))
                        + ") are running at these addresses" + KEEPS + "Stop the members of the wrong cluster");
    }

    /** Returns the owner of a data directory whose own member list has another member with this name and address. */
    static Optional<MemberInfo> otherOwner(List<MemberInfo> stored, long id, String name, List<String> urls) {
        return stored.stream()
                .filter(owner -> owner.id() == id && Collections.disjoint(owner.peerUrls(), urls))
                .filter(owner -> stored.stream()
                        .anyMatch(each -> each.name().equals(name) && !Collections.disjoint(each.peerUrls(), urls)))
                .findFirst();
    }

    /**
     * Returns why this process must not act as a member of the cluster of a peer.
     *
     * @param expected the member or the pending replacement at its address; {@code null} if there is none
     */
    static Optional<String> objection(RecoveryInput facts, PeerObservation source, @Nullable MemberInfo expected) {
        var self = facts.self();
        boolean sameCluster = self.data().clusterId() == source.clusterId();
        if (sameCluster && expected != null && expected.id() == self.data().memberId()) {
            return Optional.empty();
        }
        if (expected != null && !expected.name().isEmpty() && !expected.name().equals(self.name())) {
            return Optional.of("cluster " + Long.toHexString(source.clusterId()) + " expects member " + expected.name()
                    + " at this address, but --name is " + self.name() + KEEPS
                    + "Correct the flags, or replace that member with 'member remove' and 'member add'");
        }
        boolean added =
                expected != null && expected.name().isEmpty() && self.flags().joins();
        return sameCluster || added || describes(facts, source)
                ? Optional.empty()
                : Optional.of("--initial-cluster and --initial-cluster-token do not match cluster "
                        + Long.toHexString(source.clusterId()) + ", which is running at these addresses" + KEEPS
                        + "To join it, use its token, and list its current members in --initial-cluster");
    }

    /**
     * Returns why only an operator may let this member give up its data directory or an ID. This is the limit of the
     * automation's authority: without approval, it replaces only the corrupt data of the member that is expected here.
     *
     * @param expected as for {@link #objection}
     * @param removes whether the repair would remove that member
     */
    static Optional<String> needsApproval(
            RecoveryInput facts, PeerObservation source, @Nullable MemberInfo expected, boolean removes) {
        var self = facts.self();
        var data = self.data();
        if (data.clusterId() != 0 && data.clusterId() != source.clusterId()) {
            return Optional.of("the data directory belongs to cluster " + Long.toHexString(data.clusterId())
                    + ", but the other members belong to " + Long.toHexString(source.clusterId()));
        }
        if (isForcedOut(facts, source)) {
            return Optional.of(
                    "the cluster was recreated with --force-new-cluster without this member, which may have writes that the cluster lacks");
        }
        if (data.memberId() != 0 && (expected == null || expected.id() != data.memberId())) {
            return Optional.of("the data directory belongs to member "
                    + source.members().stream()
                            .filter(owner -> owner.id() == data.memberId())
                            .map(owner -> owner.label() + " at " + String.join(",", owner.peerUrls()))
                            .findFirst()
                            .orElse(Long.toHexString(data.memberId()) + ", which the cluster does not list"));
        }
        if (self.hasUnfitWal()) {
            return Optional.of("the WAL is intact but does not fit, and may hold the only copy of acknowledged writes");
        }
        var state = data.state();
        boolean begun = state.replacementPending()
                && expected != null
                && (expected.id() == state.memberId()
                        || (expected.learner()
                                && facts.views(source.clusterId())
                                        .allMatch(view -> Objects.equals(
                                                state.replacement(),
                                                view.replacements().get(expected.id())))));
        boolean harmless = data.files() == RecoveryInput.Files.NONE && !removes;
        return data.files() == RecoveryInput.Files.WITH_WAL
                        || harmless
                        || begun
                        || self.flags().replaceIfEmpty()
                ? Optional.empty()
                : Optional.of("this member has no WAL, but its volume may only be unmounted");
    }

    /** A member that a forced recovery has removed must not exit as removed: that may have been a mistake. */
    static boolean isForcedOut(RecoveryInput facts, PeerObservation source) {
        return facts.views(source.clusterId())
                .anyMatch(view -> view.forcedOut().contains(facts.self().data().memberId()));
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
        return (hasSameToken(facts, source, named) || (flags.joins() && !flags.hasToken()))
                && (namesAnother || flags.discovers());
    }

    /** Returns whether a cluster reports the token of this member, or has an ID that was computed from it. */
    static boolean hasSameToken(RecoveryInput facts, PeerObservation source, List<MemberInfo> computed) {
        return facts.views(source.clusterId())
                        .anyMatch(view -> view.token() == facts.self().flags().token())
                || source.members().stream()
                        .anyMatch(member -> computed.stream().anyMatch(each -> each.id() == member.id()));
    }
}
