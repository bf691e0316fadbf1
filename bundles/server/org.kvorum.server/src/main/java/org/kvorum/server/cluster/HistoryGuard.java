// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerUnavailableException;
import org.kvorum.concurrent.Futures;
import org.kvorum.raft.Entry;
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

    /** The peers that the member knew at its start. */
    private final Map<Long, Comparison> comparisons = new ConcurrentHashMap<>();

    private final long patienceNanos;
    private volatile long startNanos;

    /** Whether a peer has the history of this member. */
    private volatile boolean confirmed;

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
        this.patienceNanos = ELECTIONS * runtime.options().electionTimeout().toNanos();
    }

    /**
     * Begins the comparisons. Call it before the member connects to its peers.
     *
     * @param entries passes the entries of the log up to an index to a consumer
     */
    public void start(MemoryLog log, BiConsumer<Long, Consumer<Entry>> entries, LongSupplier applied) {
        long commit = log.hardState().commit();
        var ids = new TreeSet<Long>();
        membership.members().forEach(member -> ids.add(member.id()));
        // The store may be behind the log, or empty.
        entries.accept(Math.min(commit, log.lastIndex()), entry -> {
            if (entry.type() == EntryType.CONF_CHANGE) {
                ids.add(RaftCodec.decodeConfChange(entry.data()).nodeId());
            }
        });
        ids.remove(memberId);
        startNanos = runtime.ticker().nanos();
        for (long id : ids) {
            // A log that no leader has written to has no history yet.
            if (1 < log.term(log.lastIndex())) {
                ignored.put(id, CheckResult.unknown("not compared yet"));
            }
            var comparison = new Comparison(id, () -> commit <= applied.getAsLong());
            comparisons.put(id, comparison);
            runtime.loops().raft().execute(comparison::round);
        }
    }

    /** Returns whether Raft may see a message. Stops the member if a diverged peer is the leader. */
    public boolean accepts(Message message) {
        var comparison = comparisons.isEmpty() ? null : comparisons.get(message.from());
        if (comparison == null) {
            // A member that has joined meanwhile has the history of the others.
            return confirmed
                    || ignored.isEmpty()
                    || (!ignored.containsValue(CheckResult.YES)
                            && patienceNanos < runtime.ticker().nanos() - startNanos);
        }
        var diverged = comparison.check(message);
        if (diverged != null) {
            comparison.heardNanos = runtime.ticker().nanos();
        }
        if (CheckResult.YES.equals(diverged)
                && message instanceof Message.Heartbeat
                && consensus.view().leader() == 0) {
            stop(message.from());
        }
        return diverged == null;
    }

    /** Returns the messages that may be sent. */
    public List<Message> filter(List<Message> messages) {
        return comparisons.isEmpty()
                ? messages
                : messages.stream().filter(this::maySend).toList();
    }

    private boolean maySend(Message message) {
        var comparison = comparisons.get(message.to());
        return comparison == null || comparison.check(message) == null;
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
        private long reachedNanos = leaderNanos;
        private long askedNanos = leaderNanos;
        private volatile long heardNanos = leaderNanos - patienceNanos;
        private Duration timeout = TIMEOUT;
        private boolean warned;

        /** The greater commit index at the first comparison; 0 before it. */
        private long committed;

        /** The one of both members that has not been seen with that entry yet; 0 for none. */
        private volatile long behind;

        private long askedBehind;

        Comparison(long id, BooleanSupplier replayed) {
            this.replayed = replayed;
            this.id = id;
        }

        /** Returns why a message between both members is dropped; {@code null} if it is not. */
        @Nullable
        CheckResult check(Message message) {
            if (behind == message.from()
                    && (message instanceof Message.Append || message instanceof Message.Heartbeat)) {
                // Either it has caught up before its election, or it was rolled back and writes other entries.
                ignored.putIfAbsent(id, CheckResult.unknown("a member with a shorter log has become the leader"));
                behind = 0;
            }
            return ignored.get(id);
        }

        void round() {
            var loop = runtime.loops().raft();
            var member = membership.member(id).orElse(null);
            // The peer was removed, or its addition was rejected.
            if (replayed.getAsBoolean() && membership.member(id).isEmpty()) {
                comparisons.remove(id);
                ignored.remove(id);
                return;
            }
            long now = runtime.ticker().nanos();
            leaderNanos = consensus.view().leader() != 0 ? now : leaderNanos;
            boolean connected = peers.activeSinceNanos(id).isPresent() || now - heardNanos < patienceNanos;
            disconnectedNanos = connected ? disconnectedNanos : now;
            boolean stuck = patienceNanos < now - leaderNanos && patienceNanos < now - disconnectedNanos;
            boolean incomplete = behind != 0 && INTERVAL.toNanos() < now - askedNanos;
            if (member == null || !(stuck || incomplete || ignored.containsKey(id))) {
                reachedNanos = now;
                loop.schedule(member == null || behind != 0 ? RETRY : INTERVAL, this::round);
                return;
            }
            askedNanos = now;
            askedBehind = behind;
            var unused = peers.client()
                    .logDigest(member.peerUrls(), timeout)
                    .thenCompose(theirs -> consensus
                            .tail(LogDigest.ENTRIES_MAX)
                            .thenAcceptAsync(tail -> compare(tail.digest(clusterId, memberId), theirs, stuck), loop))
                    .whenCompleteAsync(
                            (done, failure) -> {
                                if (failure != null) {
                                    failed(Futures.unwrap(failure));
                                }
                                loop.schedule(
                                        failure == null && (behind | askedBehind) == 0 ? INTERVAL : RETRY, this::round);
                            },
                            loop);
        }

        private void compare(LogDigest mine, LogDigest theirs, boolean stuck) {
            boolean known = !theirs.equals(LogDigest.NONE);
            if (known && (theirs.memberId() != id || theirs.clusterId() != clusterId)) {
                throw new PeerUnavailableException(
                        "another member has its URL", PeerUnavailableException.Kind.UNREACHABLE);
            }
            reachedNanos = runtime.ticker().nanos();
            if (behind != askedBehind) {
                // The digests may be from before the election.
                return;
            }
            boolean diverged = mine.hasDivergedFrom(theirs);
            boolean follows = known && !diverged && (committed == 0 || behind != 0);
            committed = follows && committed == 0 ? Math.max(mine.commit(), theirs.commit()) : committed;
            var shorter = mine.lastIndex() < theirs.lastIndex() ? mine : theirs;
            behind = follows && shorter.lastIndex() < committed ? shorter.memberId() : 0;
            if (!diverged) {
                confirmed = true;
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
            long now = runtime.ticker().nanos();
            boolean connected = patienceNanos < askedNanos - disconnectedNanos;
            if (!(failure instanceof PeerUnavailableException peer)
                    || peer.kind() == PeerUnavailableException.Kind.UNKNOWN) {
                reachedNanos = now;
                // A slow link, or a connection attempt, may need longer.
                boolean slow = connected && timeout.toNanos() <= now - askedNanos;
                timeout = slow && timeout.toMinutes() == 0 ? timeout.plus(timeout) : timeout;
            }
            boolean moved = patienceNanos < now - reachedNanos;
            if (connected
                    && ignored.getOrDefault(id, CheckResult.NO).kind() == CheckResult.Kind.UNKNOWN
                    && (moved || !warned)) {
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
