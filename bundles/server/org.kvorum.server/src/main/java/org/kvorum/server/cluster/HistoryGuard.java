// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerUnavailableException;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.raft.Message;
import org.kvorum.server.cluster.PeerHistory.State;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Raft from merging two histories. After a rollback of a majority, different entries can have the same term and
 * index, and a leader would append its log to another one. A disk is exchanged only while its member is stopped. So a
 * member that restarts exchanges no Raft messages with a peer until it has compared their logs.
 *
 * <p>{@link PeerHistory} has the states; this class runs the queries. It ignores a peer that contradicts this member,
 * and never stops a member: the history that has a quorum elects a leader. Thread-safe.
 */
public final class HistoryGuard {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryGuard.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** For a peer that is known to run. Its link may be slow. */
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RETRY = Duration.ofMillis(100);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /**
     * The election timeouts that the members of one history get to elect a leader without the others, and that a peer
     * which reaches this member may be unreachable itself.
     */
    private static final int ELECTIONS = 4;

    private final MemberRuntime runtime;
    private final Membership membership;
    private final Peers peers;
    private final ConsensusLoop consensus;
    private final long clusterId;
    private final EventLoop loop;
    private final long memberId;
    private final Map<Long, Comparison> comparisons = new ConcurrentHashMap<>();

    /** Whether the member has had no leader for {@link #ELECTIONS} timeouts. */
    private volatile boolean leaderless;

    private long leaderNanos;

    public HistoryGuard(
            MemberRuntime runtime,
            long clusterId,
            long memberId,
            Membership membership,
            Peers peers,
            ConsensusLoop consensus) {
        this.runtime = runtime;
        this.clusterId = clusterId;
        this.memberId = memberId;
        this.membership = membership;
        this.peers = peers;
        this.consensus = consensus;
        this.loop = runtime.loops().raft();
    }

    /** Begins the comparisons. Call it before the member takes part in Raft. */
    public void start() {
        leaderNanos = runtime.ticker().nanos();
        peers.filterBy(this::passes);
        loop.execute(this::tick);
    }

    /** Returns whether a message to or from a peer may pass. */
    private boolean passes(Message message) {
        boolean received = message.to() == memberId;
        long peer = received ? message.from() : message.to();
        if (peer == memberId) {
            return true;
        }
        var comparison = comparisons.computeIfAbsent(peer, Comparison::new);
        boolean passes = comparison.history.passes(message, leaderless);
        if (!passes && !comparison.is(State.DIVERGED)) {
            loop.execute(() -> comparison.request(received));
        }
        return passes;
    }

    /** Learns the URLs of a peer. It may have joined or moved while this member was stopped. */
    public void called(PeerCall call) {
        var comparison = comparisons.get(call.from());
        if (comparison != null && call.clusterId() == clusterId) {
            comparison.advertised = call.urls();
            if (comparison.is(State.UNCHECKED)) {
                loop.execute(() -> comparison.request(false));
            }
        }
    }

    private void tick() {
        long now = runtime.ticker().nanos();
        leaderNanos = consensus.view().leader() != 0 ? now : leaderNanos;
        leaderless = isLongAgo(leaderNanos);
        membership.members().stream()
                .map(MemberInfo::id)
                .filter(id -> id != memberId)
                .forEach(id -> comparisons.computeIfAbsent(id, Comparison::new));
        comparisons.keySet().removeIf(membership::isRemoved);
        comparisons.values().stream().filter(each -> !each.is(State.ACCEPTED)).forEach(each -> each.request(false));
        loop.schedule(INTERVAL, this::tick);
    }

    private boolean isLongAgo(long nanos) {
        return ELECTIONS * runtime.options().get(Setting.ELECTION_TIMEOUT)
                < Duration.ofNanos(runtime.ticker().nanos() - nanos).toMillis();
    }

    /** Queries one peer, with one request at a time. Its methods run on the loop. */
    private final class Comparison {
        private final long id;
        private volatile PeerHistory history = PeerHistory.UNCHECKED;
        private volatile List<String> advertised = List.of();
        private boolean requested;
        private boolean busy;
        private int failures;
        private long firstFailureNanos;

        /** Whether a message of the peer was dropped since the last query began. */
        private boolean heard;

        Comparison(long id) {
            this.id = id;
        }

        boolean is(State state) {
            return history.state() == state;
        }

        void request(boolean received) {
            requested = true;
            heard |= received;
            poll();
        }

        /** Reads the own log last, so that a leader is never behind its follower. */
        private void poll() {
            var urls = Stream.concat(
                            membership.member(id).stream().flatMap(member -> member.peerUrls().stream()),
                            advertised.stream())
                    .distinct()
                    .toList();
            if (busy || !requested || urls.isEmpty()) {
                return;
            }
            boolean runs = heard;
            busy = true;
            requested = false;
            heard = false;
            var _ = peers.client()
                    .logDigest(urls, runs ? LONG_TIMEOUT : TIMEOUT)
                    .thenCompose(theirs ->
                            consensus.digest(clusterId, memberId).thenAcceptAsync(mine -> compare(mine, theirs), loop))
                    .whenCompleteAsync(
                            (done, failure) -> {
                                if (failure != null && runs) {
                                    failed(Futures.unwrap(failure));
                                }
                                loop.schedule(RETRY, () -> {
                                    busy = false;
                                    poll();
                                });
                            },
                            loop);
        }

        private void compare(LogDigest mine, LogDigest theirs) {
            if (!theirs.equals(LogDigest.NONE) && (theirs.memberId() != id || theirs.clusterId() != mine.clusterId())) {
                throw new PeerUnavailableException(
                        "another member has its URL", PeerUnavailableException.Kind.UNREACHABLE);
            }
            var next = history.after(mine, theirs);
            if (next.state() == State.DIVERGED && !is(State.DIVERGED)) {
                LOG.atError()
                        .addKeyValue("remote-peer-id", Long.toHexString(id))
                        .addKeyValue("remote-peer-name", MemberInfo.label(membership.members(), id))
                        .addKeyValue("first-different-index", mine.firstDifference(theirs))
                        .addKeyValue("local-last-index", mine.lastIndex())
                        .addKeyValue("remote-last-index", theirs.lastIndex())
                        .log("ignoring a peer whose log belongs to another history; either member may have the wrong"
                                + " data. Attach the right volumes, or replace the member whose writes you give up");
            }
            failures = 0;
            history = next;
        }

        /** The peer may have changed its URL while this member was stopped. Only Raft can deliver the new one. */
        private void failed(Throwable failure) {
            boolean unreachable = failure instanceof PeerUnavailableException peer
                    && peer.kind() != PeerUnavailableException.Kind.UNKNOWN;
            firstFailureNanos = failures++ == 0 ? runtime.ticker().nanos() : firstFailureNanos;
            if (isLongAgo(firstFailureNanos) && !is(State.DIVERGED)) {
                failures = 0;
                history = unreachable ? PeerHistory.ACCEPTED : history;
                LOG.atWarn()
                        .addKeyValue("remote-peer-id", Long.toHexString(id))
                        .addKeyValue("error", failure)
                        .log("cannot compare the log with a connected peer; " + (unreachable ? "accepting" : "ignoring")
                                + " its messages");
            }
        }
    }
}
