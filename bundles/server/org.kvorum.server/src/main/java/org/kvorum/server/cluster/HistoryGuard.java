// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerObservation;
import org.kvorum.api.transport.PeerUnavailableException;
import org.kvorum.concurrent.Futures;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.MemoryLog;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.server.cluster.PeerHistory.State;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.runtime.MemberRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Raft from merging two histories, and an emptied member from voting. After a rollback of a majority, different
 * entries can have the same term and index, and a leader would append its log to another one. A disk is exchanged only
 * while its member is stopped. So a member that starts exchanges no Raft messages with a peer until it has compared
 * their logs.
 *
 * <p>{@link PeerHistory} has the states; this class runs the queries. A peer that contradicts this member is ignored.
 * It stops this member only if it has a quorum and this member has none, so a leftover of an old cluster stops nothing.
 * Thread-safe.
 */
public final class HistoryGuard {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryGuard.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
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
    private final long electionsNanos;

    /** The peers that the member knew at its start. */
    private final Map<Long, Comparison> comparisons = new ConcurrentHashMap<>();

    /** Whether the member has had no leader for {@link #ELECTIONS} timeouts. */
    private volatile boolean leaderless;

    /** Whether a peer has had the history of this member. */
    private volatile boolean confirmed;

    /** Whether the member was the only one at its start, and has followed no other since. */
    private volatile boolean alone;

    // These fields are set by the start, and then belong to the Raft loop.
    private long leaderNanos;
    private BooleanSupplier replayed = () -> false;

    /** The last index at the start, if the log {@linkplain #isNew was new}; otherwise 0. */
    private long initialIndex;

    private boolean recovered;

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
        this.electionsNanos = ELECTIONS * runtime.options().electionTimeout().toNanos();
    }

    /** Returns whether a log is still as a bootstrap or a restore has created it. */
    public static boolean isNew(MemoryLog log) {
        return log.hardState().term() == 1;
    }

    /**
     * Begins the comparisons. Call it before the member connects to its peers.
     *
     * @param recovered whether an operator has restored or forced this history
     * @param entries passes the entries of the log up to an index to a consumer
     */
    public void start(
            MemoryLog log, boolean recovered, BiConsumer<Long, Consumer<Entry>> entries, LongSupplier applied) {
        long commit = log.hardState().commit();
        var ids = new TreeSet<Long>();
        membership.members().forEach(member -> ids.add(member.id()));
        // The store may be behind the log, or empty.
        if (applied.getAsLong() < commit) {
            entries.accept(Math.min(commit, log.lastIndex()), entry -> {
                if (entry.type() == EntryType.CONF_CHANGE) {
                    ids.add(RaftCodec.decodeConfChange(entry.data()).nodeId());
                }
            });
        }
        boolean listed = ids.remove(memberId);
        leaderNanos = runtime.ticker().nanos();
        replayed = () -> commit <= applied.getAsLong();
        initialIndex = isNew(log) && log.term(log.lastIndex()) == 1 ? log.lastIndex() : 0;
        this.recovered = recovered;
        alone = listed && ids.isEmpty();
        ids.forEach(id -> comparisons.put(id, new Comparison(id)));
        runtime.loops().raft().execute(this::tick);
    }

    /** Returns whether Raft may see a message. */
    public boolean accepts(Message message) {
        var comparison = comparisons.get(message.from());
        if (comparison != null) {
            return comparison.passes(message);
        }
        boolean listed = membership.member(message.from()).isPresent();
        if (alone && listed && (message instanceof Message.Append || message instanceof Message.Heartbeat)) {
            alone = false;
        }
        long leader = consensus.view().leader();
        if (!listed && alone && membership.members().size() <= 2) {
            // No member can have been added without this one, so the sender belongs to another history.

            return false;
        }
        if (leader == memberId) {
            return listed;
        }
        if (!listed
                && message instanceof Message.VoteRequest vote
                && !vote.transfer()
                && !leaderless
                && membership.member(memberId).isPresent()) {
            // It may be a leftover of an old cluster with the same IDs. The known members elect first.
            return false;
        }
        // A member that has joined meanwhile has the history of the others.
        return confirmed
                || comparisons.isEmpty()
                || ((leaderless || leader != 0)
                        && comparisons.values().stream().noneMatch(each -> each.is(State.DIVERGED)));
    }

    /** Learns the URLs that a peer advertises. They may have changed while this member was stopped. */
    public void called(PeerCall call) {
        var comparison = comparisons.get(call.from());
        if (comparison != null && call.clusterId() == clusterId) {
            comparison.advertised = call.urls();
        }
    }

    /** Returns the messages that may be sent. */
    public List<Message> filter(List<Message> messages) {
        for (int i = 0; i < messages.size(); i++) {
            if (!maySend(messages.get(i))) {
                return Stream.concat(
                                messages.stream().limit(i),
                                messages.stream().skip(i + 1L).filter(this::maySend))
                        .toList();
            }
        }
        return messages;
    }

    private boolean maySend(Message message) {
        var comparison = comparisons.get(message.to());
        return comparison == null || comparison.passes(message);
    }

    private void tick() {
        long now = runtime.ticker().nanos();
        leaderNanos = consensus.view().leader() != 0 ? now : leaderNanos;
        leaderless = electionsNanos < now - leaderNanos;
        if (replayed.getAsBoolean()) {
            // These peers were removed, or their addition was rejected.
            comparisons.keySet().removeIf(id -> membership.member(id).isEmpty());
        }
        comparisons.values().forEach(Comparison::poll);
        boolean settled = comparisons.values().stream().allMatch(each -> each.is(State.ACCEPTED));
        runtime.loops().raft().schedule(settled ? INTERVAL : RETRY, this::tick);
    }

    /** Queries one peer. Raft loop, except for {@link #passes}. */
    private final class Comparison {
        private final long id;
        private volatile PeerHistory history = PeerHistory.UNCHECKED;
        private volatile List<String> advertised = List.of();

        /** The last vote request of either member that has not passed. Its loss would cost an election timeout. */
        private final Map<Long, Message> held = new HashMap<>();

        private long heardNanos = runtime.ticker().nanos() - electionsNanos;
        private long askedNanos = runtime.ticker().nanos() - INTERVAL.toNanos();

        /** The last time at which the peer was reachable at its URL, or not connected. */
        private long reachedNanos = runtime.ticker().nanos();

        private Duration timeout = TIMEOUT;
        private CompletableFuture<?> query = CompletableFuture.completedFuture(null);
        private boolean connected;
        private boolean dropping;
        private boolean warned;

        Comparison(long id) {
            this.id = id;
        }

        boolean is(State state) {
            return history.state() == state;
        }

        boolean passes(Message message) {
            boolean passes = history.passes(message, leaderless);
            if (!passes) {
                runtime.loops().raft().execute(() -> dropped(message));
            }
            return passes;
        }

        private void dropped(Message message) {
            if (message instanceof Message.VoteRequest) {
                held.put(message.from(), message);
            }
            heardNanos = message.from() == id ? runtime.ticker().nanos() : heardNanos;
            dropping = true;
            poll();
        }

        void poll() {
            var member = membership.member(id).orElse(null);
            // A member without a leader compares again, because the peer may be ignoring it.
            if (member == null || (is(State.ACCEPTED) && !leaderless)) {
                return;
            }
            long now = runtime.ticker().nanos();
            boolean wasConnected = connected;
            connected = peers.activeSinceNanos(id).isPresent() || now - heardNanos < electionsNanos;
            reachedNanos = wasConnected ? reachedNanos : now;
            boolean urgent = connected && (is(State.UNCHECKED) || (dropping && !is(State.DIVERGED)));
            // A query from the time when the peer was down may never get a response.
            if ((connected && !wasConnected)
                    || (query.isDone() && (urgent ? RETRY : INTERVAL).toNanos() <= now - askedNanos)) {
                askedNanos = now;
                dropping = false;
                query.cancel(false);
                query = ask(member).toCompletableFuture();
            }
        }

        /** The order matters: own commit index, the peer's quorum and members, its log, and then the own log. */
        private CompletionStage<?> ask(MemberInfo member) {
            var view = consensus.view();
            boolean confirm = view.leader() == 0
                    && replayed.getAsBoolean()
                    && (is(State.DIVERGED) || (is(State.UNKNOWN) && leaderless));
            var urls = Stream.concat(member.peerUrls().stream(), advertised.stream())
                    .distinct()
                    .toList();
            var observed = confirm || view.commit() <= initialIndex
                    ? PeerObservation.ask(peers.client(), urls, timeout, confirm)
                    : CompletableFuture.completedFuture(new PeerObservation(urls, null, null, false));
            return observed.thenCompose(
                            peer -> peers.client().logDigest(urls, timeout).thenCompose(theirs -> consensus
                                    .tail(LogDigest.ENTRIES_MAX)
                                    .thenApply(tail -> new Evidence(
                                            peer,
                                            tail.digest(clusterId, memberId),
                                            theirs,
                                            peer.current() ? view.commit() : 0))))
                    .whenComplete((evidence, failure) -> runtime.loops().raft().execute(() -> {
                        if (failure == null) {
                            compare(evidence);
                        } else {
                            failed(Futures.unwrap(failure));
                        }
                    }));
        }

        private void compare(Evidence seen) {
            var theirs = seen.theirs();
            boolean isNew = seen.mine().lastIndex() == initialIndex && initialIndex != 0;
            boolean emptied =
                    isNew && seen.peer().clusterId() == clusterId && seen.peer().listsAsStarted(memberId);
            if (!emptied
                    && !theirs.equals(LogDigest.NONE)
                    && (theirs.memberId() != id || theirs.clusterId() != clusterId)) {
                failed(new PeerUnavailableException(
                        "another member has its URL", PeerUnavailableException.Kind.UNREACHABLE));
                return;
            }
            if (isNew && seen.peer().members().isEmpty()) {
                failed(new PeerUnavailableException("it has no member list yet"));
                return;
            }
            reachedNanos = runtime.ticker().nanos();
            timeout = TIMEOUT;
            var next = emptied ? PeerHistory.DIVERGED : history.after(seen.mine(), theirs, seen.required());
            if (next.state() == State.DIVERGED) {
                var peer = "member " + MemberInfo.label(membership.members(), id);
                var finding = emptied
                        ? new Corruption(
                                Corruption.Part.ROLLBACK,
                                "the log of this member is new, but " + peer + " knows its ID from an earlier start")
                        : new Corruption(
                                Corruption.Part.HISTORY, "the log of this member differs from that of " + peer);
                // After a restore, the other members may be restored next.
                if (seen.peer().current() && consensus.view().leader() == 0 && !(emptied && recovered)) {
                    runtime.fail(new RestartException(finding));
                } else if (!is(State.DIVERGED)) {
                    LOG.atError()
                            .addKeyValue("remote-peer-id", Long.toHexString(id))
                            .addKeyValue("reason", finding.finding())
                            .log(
                                    "ignoring a peer whose log belongs to another history; check the volumes of all members");
                }
            }
            enter(next);
        }

        private void enter(PeerHistory next) {
            history = next;
            if (next.matches()) {
                confirmed = true;
                for (var vote : held.values()) {
                    if (vote.from() == id) {
                        consensus.receive(vote);
                    } else {
                        peers.transport().send(List.of(vote));
                    }
                }
            }
            held.clear();
        }

        /**
         * A connected peer may have changed its URL while this member was stopped. Only Raft can deliver the new one.
         */
        private void failed(Throwable failure) {
            long now = runtime.ticker().nanos();
            boolean slow = connected && timeout.toNanos() <= now - askedNanos;
            if (!(failure instanceof PeerUnavailableException peer)
                    || peer.kind() == PeerUnavailableException.Kind.UNKNOWN) {
                reachedNanos = now;
                // A slow link may need longer.
                timeout = slow && timeout.toSeconds() < 30 ? timeout.plus(timeout) : timeout;
            }
            // A new log may be that of an emptied member.
            boolean moved = electionsNanos < askedNanos - reachedNanos && (initialIndex == 0 || confirmed);
            if (connected
                    && !is(State.ACCEPTED)
                    && !is(State.UNVERIFIED)
                    && !is(State.DIVERGED)
                    && (moved || (leaderless && !warned))) {
                warned = true;
                LOG.atWarn()
                        .addKeyValue("remote-peer-id", Long.toHexString(id))
                        .addKeyValue("error", failure)
                        .log("cannot compare the log with a connected peer; " + (moved ? "accepting" : "ignoring")
                                + " its messages");
                if (moved) {
                    enter(PeerHistory.UNVERIFIED);
                }
            }
        }
    }

    /** The responses of a peer; see {@link PeerHistory#after}. */
    private record Evidence(PeerObservation peer, LogDigest mine, LogDigest theirs, long required) {}
}
