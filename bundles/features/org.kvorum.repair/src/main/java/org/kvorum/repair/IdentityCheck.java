// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerObservation;
import org.kvorum.settings.Setting;

/** Stops a member that has the data of another member, or that serves a second cluster alone. Thread-safe. */
final class IdentityCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CALLER_INTERVAL = Duration.ofMillis(500);

    /** Any client that reaches the peer port can connect. */
    private static final int CALLERS_MAX = 16;

    private final RepairContext context;
    private final SupervisedMember supervised;

    /** The URLs of the unknown members that are being queried. */
    private final Set<List<String>> callers = ConcurrentHashMap.newKeySet();

    /** Throws {@link RestartException} before a second process takes part in Raft under the ID of another member. */
    IdentityCheck(RepairContext context, SupervisedMember supervised) {
        this.context = context;
        this.supervised = supervised;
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

    /** Queries a member that connects although this one is alone: it may be part of the real cluster. */
    void called(PeerCall call) {
        var member = supervised.member();
        if (members().size() != 1
                || (call.clusterId() == member.clusterId() && knows(call.from()))
                || CALLERS_MAX <= callers.size()
                || !callers.add(call.urls())) {
            return;
        }
        // After the own read, this member knows all members that the caller can have listed in the same history.
        var unused = PeerQueries.of(
                        List.of(call.urls()), urls -> PeerObservation.ask(supervised.peers(), urls, TIMEOUT, true)
                                .thenCompose(peer -> member.linearizableRead().thenApply(read -> Optional.of(peer))))
                .thenAccept(peers -> supervised.loop().execute(() -> {
                    supervised.loop().schedule(CALLER_INTERVAL, () -> callers.remove(call.urls()));
                    peers.values().stream().filter(this::isRealCluster).forEach(this::yieldTo);
                }));
    }

    private boolean knows(long id) {
        return supervised.membership().member(id).isPresent() || supervised.isRemoved(id);
    }

    private boolean isRealCluster(PeerObservation peer) {
        long clusterId = supervised.member().clusterId();
        return members().size() == 1
                && (peer.clusterId() != clusterId || !peer.members().stream().allMatch(each -> knows(each.id())))
                && IdentityPolicy.isListedBy(
                        peer,
                        new InitialCluster(clusterId, members()),
                        context.settings().get(Setting.NAME),
                        urls());
    }

    private void yieldTo(PeerObservation peer) {
        supervised.restart(new Corruption(
                Corruption.Part.SECOND_CLUSTER,
                "this member runs a cluster alone, but cluster " + Long.toHexString(peer.clusterId())
                        + " at " + String.join(",", peer.urls())
                        + " has a quorum, and lists it as a member"));
    }

    private List<MemberInfo> members() {
        return supervised.membership().members();
    }

    private List<String> urls() {
        return context.settings().get(Setting.INITIAL_ADVERTISE_PEER_URLS);
    }
}
