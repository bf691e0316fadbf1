// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerUnavailableException;
import org.kvorum.concurrent.Futures;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.MemoryLog;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.support.CheckResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Raft from merging two histories. After a rollback of a majority, different entries can have the same term and
 * index, and a leader would append its log to another one. A disk is exchanged only while its member is stopped. So a
 * member that restarts exchanges no Raft messages with a peer until it has compared their logs. Thread-safe.
 */
public final class HistoryGuard {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryGuard.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofMillis(100);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The election timeouts that the members of one history get to elect a leader without the others. */
    private static final int ELECTIONS = 4;

    private final MemberRuntime runtime;
    private final Membership membership;
    private final Peers peers;
    private final ConsensusLoop consensus;
    private final long clusterId;
    private final long memberId;

    /** The peers that are ignored, and whether they have diverged: yes or unknown. */
    private final Map<Long, CheckResult> ignored = new ConcurrentHashMap<>();

    /** Creates a guard that lets all messages pass until it is started. */
    public HistoryGuard(
            MemberRuntime runtime,
            Membership membership,
            Peers peers,
            ConsensusLoop consensus,
            long clusterId,
            long memberId) {
        this.runtime = runtime;
        this.membership = membership;
        this.peers = peers;
        this.consensus = consensus;
        this.clusterId = clusterId;
        this.memberId = memberId;
    }

    /** Begins the comparisons. Call it before the member connects to its peers. */
    public void start(MemoryLog log, LongSupplier applied) {
        long commit = log.hardState().commit();
        var ids = new TreeSet<Long>();
        membership.members().forEach(member -> ids.add(member.id()));
        // The store may be behind the log, or empty.
        if (log.firstIndex() <= log.lastIndex()) {
            log.entries(log.firstIndex(), log.lastIndex() + 1, Long.MAX_VALUE).stream()
                    .filter(entry -> entry.type() == EntryType.CONF_CHANGE && entry.index() <= commit)
                    .forEach(entry ->
                            ids.add(RaftCodec.decodeConfChange(entry.data()).nodeId()));
        }
        ids.remove(memberId);
        for (long id : ids) {
            // A log that no leader has written to has no history yet.
            if (1 < log.term(log.lastIndex())) {
                ignored.put(id, CheckResult.unknown("not compared yet"));
            }
            runtime.loops().raft().execute(new Comparison(id, () -> commit <= applied.getAsLong())::round);
        }
    }

    /** Returns whether Raft may see a message. Stops the member if a diverged peer is the leader. */
    public boolean accepts(Message message) {
        var diverged = ignored.isEmpty() ? null : ignored.get(message.from());
        if (CheckResult.YES.equals(diverged)
                && message instanceof Message.Heartbeat
                && consensus.view().leader() == 0) {
            stop(message.from());
        }
        return diverged == null;
    }

    /** Returns the messages that may be sent. */
    public List<Message> filter(List<Message> messages) {
        return ignored.isEmpty()
                ? messages
                : messages.stream()
                        .filter(message -> !ignored.containsKey(message.to()))
                        .toList();
    }

    private void stop(long id) {
        runtime.fail(new RestartException(new Corruption(
                Corruption.Part.HISTORY,
                "the log of this member differs from that of member " + Long.toHexString(id))));
    }

    /** Compares with one peer; again while there is no leader, because that peer may be ignoring this member. */
    private final class Comparison {
        private final long id;
        private final BooleanSupplier replayed;
        private long leaderNanos = runtime.ticker().nanos();
        private long disconnectedNanos = leaderNanos;
        private boolean warned;

        Comparison(long id, BooleanSupplier replayed) {
            this.replayed = replayed;
            this.id = id;
        }

        void round() {
            var loop = runtime.loops().raft();
            var member = membership.member(id).orElse(null);
            // The peer was removed, or its addition was rejected.
            if (replayed.getAsBoolean() && membership.member(id).isEmpty()) {
                ignored.remove(id);
                return;
            }
            long now = runtime.ticker().nanos();
            leaderNanos = consensus.view().leader() != 0 ? now : leaderNanos;
            disconnectedNanos = peers.activeSinceNanos(id).isEmpty() ? now : disconnectedNanos;
            long patience = ELECTIONS * runtime.options().electionTimeout().toNanos();
            boolean stuck = patience < now - leaderNanos && patience < now - disconnectedNanos;
            if (member == null || !(stuck || ignored.containsKey(id))) {
                loop.schedule(member == null ? RETRY : INTERVAL, this::round);
                return;
            }
            var unused = peers.client()
                    .logDigest(member.peerUrls(), TIMEOUT)
                    .thenCompose(theirs -> consensus
                            .tail(LogDigest.ENTRIES_MAX)
                            .thenApply(tail -> tail.digest(clusterId, memberId).hasDivergedFrom(theirs)))
                    .whenCompleteAsync(
                            (diverged, failure) -> {
                                if (failure == null) {
                                    compared(diverged, stuck);
                                } else if (patience < now - disconnectedNanos) {
                                    failed(Futures.unwrap(failure));
                                }
                                loop.schedule(failure == null ? INTERVAL : RETRY, this::round);
                            },
                            loop);
        }

        private void compared(boolean diverged, boolean stuck) {
            if (!diverged) {
                ignored.remove(id);
            } else if (stuck && consensus.view().leader() == 0) {
                stop(id);
            } else if (!CheckResult.YES.equals(ignored.put(id, CheckResult.YES))) {
                LOG.atError()
                        .addKeyValue("remote-peer-id", Long.toHexString(id))
                        .log("ignoring a peer whose log belongs to another history; check the volumes of all members");
            }
        }

        /**
         * A connected peer may have changed its URL while this member was stopped. Only Raft can deliver the new one.
         */
        private void failed(Throwable failure) {
            boolean moved = failure instanceof PeerUnavailableException peer
                    && peer.kind() != PeerUnavailableException.Kind.UNKNOWN;
            if (ignored.getOrDefault(id, CheckResult.NO).kind() == CheckResult.Kind.UNKNOWN && (moved || !warned)) {
                warned = true;
                LOG.atWarn()
                        .addKeyValue("remote-peer-id", Long.toHexString(id))
                        .addKeyValue("error", failure.getMessage())
                        .log("cannot compare the log with a connected peer; " + (moved ? "accepting" : "ignoring")
                                + " its messages");
                if (moved) {
                    ignored.remove(id);
                }
            }
        }
    }
}
