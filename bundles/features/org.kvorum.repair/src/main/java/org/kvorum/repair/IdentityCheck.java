// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RestartException;
import org.kvorum.settings.Setting;

/** Stops a member that has the data of another member or cluster, so that it is reported as blocked. */
record IdentityCheck(RepairContext context, SupervisedMember supervised, Flags flags) {
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    /** Throws {@link RestartException} before a second process takes part in Raft under the ID of another member. */
    void requireOwnData() {
        IdentityPolicy.otherOwner(
                        members(),
                        supervised.member().memberId(),
                        context.settings().get(Setting.NAME),
                        urls())
                .filter(owner -> !context.settings().get(Setting.FORCE_NEW_CLUSTER))
                .ifPresent(owner -> {
                    throw new RestartException(new Corruption(
                            Corruption.Part.IDENTITY,
                            "the WAL is that of the member at " + String.join(",", owner.peerUrls())));
                });
    }

    /** From now on, looks for the cause whenever the member has no leader. */
    void start() {
        supervised.loop().schedule(INTERVAL, this::check);
    }

    private void check() {
        var member = supervised.member();
        var addresses = Stream.concat(
                        members().stream(),
                        Stream.ofNullable(flags.initial()).flatMap(initial -> initial.members().stream()))
                .map(MemberInfo::peerUrls)
                .filter(each -> member.leader() == 0 && Collections.disjoint(each, urls()))
                .distinct()
                .toList();
        var unused = PeerQueries.of(addresses, each -> PeerObservation.ask(supervised.peers(), each))
                .thenAccept(peers -> supervised.loop().execute(() -> decide(List.copyOf(peers.values()))));
    }

    private void decide(List<PeerObservation> peers) {
        var member = supervised.member();
        IdentityPolicy.displacedBy(peers, member.clusterId(), member.memberId(), members(), urls())
                .filter(peer -> member.leader() == 0)
                .map(peer -> new Corruption(
                        Corruption.Part.IDENTITY,
                        "the member in this data directory is not part of the cluster at "
                                + String.join(",", peer.urls())))
                .ifPresentOrElse(supervised::restart, this::start);
    }

    private List<MemberInfo> members() {
        return supervised.membership().members();
    }

    private List<String> urls() {
        return context.settings().get(Setting.INITIAL_ADVERTISE_PEER_URLS);
    }
}
