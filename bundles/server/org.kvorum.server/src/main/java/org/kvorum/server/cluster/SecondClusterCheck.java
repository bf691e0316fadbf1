// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerObservation;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a member that serves a second cluster alone, as one does that has lost its volume and lists only itself.
 *
 * <p>In etcd, both clusters have the same ID, so the real leader stops or overwrites that member. An ID from
 * {@link InitialCluster#newClusterId} keeps Raft from doing so, and so does the {@link HistoryGuard}. Thread-safe.
 */
public final class SecondClusterCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SecondClusterCheck.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CALLER_INTERVAL = Duration.ofMillis(500);

    /** Any client that reaches the peer port can connect. */
    private static final int CALLERS_MAX = 16;

    private final MemberRuntime runtime;
    private final long clusterId;
    private final Membership membership;
    private final Peers peers;
    private final Supplier<CompletableFuture<?>> linearizableRead;

    /** The URLs of the unknown members that are being queried. */
    private final Set<List<String>> callers = ConcurrentHashMap.newKeySet();

    public SecondClusterCheck(
            MemberRuntime runtime,
            long clusterId,
            Membership membership,
            Peers peers,
            Supplier<CompletableFuture<?>> linearizableRead) {
        this.runtime = runtime;
        this.clusterId = clusterId;
        this.membership = membership;
        this.peers = peers;
        this.linearizableRead = linearizableRead;
    }

    /** Queries a member that connects although this one is alone: it may be part of the real cluster. */
    public void called(PeerCall call) {
        if (!isAloneBeside(call.clusterId(), LongStream.of(call.from()))
                || CALLERS_MAX <= callers.size()
                || !callers.add(call.urls())) {
            return;
        }
        var loop = runtime.loops().raft();
        // After the own read, this member has applied its member list, and knows all members that the caller can have
        // listed in the same history.
        var _ = PeerObservation.ask(peers.client(), call.urls(), TIMEOUT, true)
                .thenCompose(peer -> linearizableRead.get().thenApply(read -> peer))
                .whenComplete((peer, failure) -> loop.execute(() -> {
                    loop.schedule(CALLER_INTERVAL, () -> callers.remove(call.urls()));
                    if (failure != null) {
                        LOG.atDebug().addKeyValue("reason", failure).log("no response from peer");
                    } else if (isRealCluster(peer)) {
                        yieldTo(peer);
                    }
                }));
    }

    private InitialCluster running() {
        return new InitialCluster(clusterId, membership.members());
    }

    /** Returns whether this member is alone, and these members are of another history from the same flags. */
    private boolean isAloneBeside(long otherClusterId, LongStream memberIds) {
        var own = running();
        return own.members().size() == 1
                && own.describes(otherClusterId)
                && (otherClusterId != clusterId || !memberIds.allMatch(this::knows));
    }

    private boolean knows(long id) {
        return membership.member(id).isPresent() || membership.isRemoved(id);
    }

    private boolean isRealCluster(PeerObservation peer) {
        var options = runtime.options();
        return isAloneBeside(peer.clusterId(), peer.members().stream().mapToLong(MemberInfo::id))
                && !wasLeftOnPurpose(peer)
                && peer.refutes(running(), options.name(), options.get(Setting.INITIAL_ADVERTISE_PEER_URLS));
    }

    /**
     * Returns whether an operator has removed members of that cluster here, as {@code --force-new-cluster} does after a
     * restore. One is enough: a restore does not know the IDs of members that were added or replaced.
     */
    private boolean wasLeftOnPurpose(PeerObservation peer) {
        return peer.clusterId() != clusterId
                && peer.members().stream().anyMatch(member -> membership.isRemoved(member.id()));
    }

    private void yieldTo(PeerObservation peer) {
        runtime.fail(new RestartException(new Corruption(
                Corruption.Part.SECOND_CLUSTER,
                "this member runs a cluster alone, but cluster " + Long.toHexString(peer.clusterId())
                        + " at " + String.join(",", peer.urls())
                        + " has a quorum, and lists it as a member")));
    }
}
