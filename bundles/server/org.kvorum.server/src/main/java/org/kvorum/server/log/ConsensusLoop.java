// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Message;
import org.kvorum.raft.Outcome;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.RaftRole;
import org.kvorum.raft.RaftStatus;
import org.kvorum.raft.Ready;
import org.kvorum.raft.Snapshot;
import org.kvorum.raft.SoftState;

/**
 * Runs Raft on its own loop. The input is proposals, ticks, messages and acknowledgements; the output goes to the log
 * writer, the applier, the transport and the readers. These work in parallel. The following rules keep that safe:
 *
 * <ol>
 *   <li>an entry is applied only after {@link Ready#committedEntries()} has returned it, so a quorum has it on disk;
 *   <li>a message is sent only after the state that it promises is on disk ({@link Ready#messagesAfterAppend()});
 *   <li>Readies are written and acknowledged in order.
 * </ol>
 *
 * <p>All fields that are not volatile belong to the loop.
 */
public final class ConsensusLoop {
    private final EventLoop loop;
    private final Raft raft;
    private final RaftLog log;
    private final Duration tickInterval;
    private final FailPoints failPoints;

    private final ProposalIntake intake;
    private final Inbox inbox;
    private final PendingWrites writes;
    private final Campaigns campaigns;
    private final LogRetention retention;
    private final AppliedIndex applied;
    private final LogReads reads;
    private final Runnable useFetched = this::useFetched;
    private final LongPredicate replace = this::replaceBySnapshot;
    private final long unwrittenBytesMax;
    private final long unappliedBytesMax;

    /** Set once, before the first input. */
    @SuppressWarnings("NullAway.Init")
    private ConsensusOutput output;

    private volatile ConsensusView view;
    private volatile boolean alone;

    private boolean stopped;

    public ConsensusLoop(
            long memberId,
            EventLoop loop,
            Raft raft,
            RaftLog log,
            LogReads reads,
            MemoryBudget memory,
            Duration tickInterval,
            FailPoints failPoints) {
        this.failPoints = failPoints;
        this.loop = loop;
        this.raft = raft;
        this.log = log;
        this.reads = reads;
        // Twice as much as a leader with the same heap sends without a response.
        this.unwrittenBytesMax = 2 * Math.max(ProposalIntake.MESSAGE_BYTES, memory.bytes(Share.REPLICATION));
        this.unappliedBytesMax = memory.heapBytes();
        long forwardedBytesMax = 2 * memory.bytes(Share.PROPOSALS);
        this.intake =
                new ProposalIntake(memberId, raft, forwardedBytesMax, leader -> output.acceptsBoundProposals(leader));
        this.inbox = new Inbox(unwrittenBytesMax + forwardedBytesMax, () -> execute(this::readInbox));
        this.writes = new PendingWrites(raft);
        this.campaigns = new Campaigns(memberId, raft, loop, tickInterval, this::campaign);
        this.retention = new LogRetention(raft, log);
        this.applied = new AppliedIndex(raft, index -> {
            campaigns.campaignIfAlone();
            retention.dropIfAlone(index);
        });
        this.tickInterval = tickInterval;
        this.view = new ConsensusView(0, 0, RaftRole.FOLLOWER, 0, false);
    }

    /** Sets the receiver of the output. Call it once, before any input. */
    public void attach(ConsensusOutput receiver) {
        output = receiver;
    }

    /** Starts the ticks, and campaigns after the delay if this member is the only voter. Any thread. */
    public void start(Duration soleVoterDelay) {
        if (soleVoterDelay.isZero()) {
            execute(campaigns::begin);
        } else {
            loop.schedule(soleVoterDelay, () -> handle(campaigns::begin));
        }
        loop.schedule(tickInterval, this::tick);
    }

    /**
     * Declines the leadership from now on, because this member is about to stop. Passes the last role before that to
     * the consumer, on the loop. Any thread.
     */
    public void declineLeadership(Consumer<RaftRole> declined) {
        execute(() -> {
            var role = raft.softState().role();
            campaigns.leave();
            loop.execute(() -> declined.accept(role));
        });
    }

    /** Declines the leadership while this member cannot do the work of a leader. Any thread. */
    public void setIneligible(boolean isIneligible) {
        execute(() -> campaigns.setIneligible(isIneligible));
    }

    /** Returns whether this member declines the leadership now. Any thread. */
    public boolean declinesLeadership() {
        return campaigns.declines();
    }

    /** Stops the ticks and the campaigns. Any thread. */
    public void stop() {
        loop.execute(() -> stopped = true);
    }

    public ConsensusView view() {
        return view;
    }

    /** Returns the log, for tests of invariants. It belongs to the loop. */
    public RaftLog log() {
        return log;
    }

    /** Proposes the data of an entry; any thread. */
    public void propose(Proposal proposal) {
        if (intake.add(proposal)) {
            execute(this::propose);
        }
    }

    /** Proposes again what the leaders before the term have lost; any thread. See {@link Proposals#takeLost}. */
    public void proposeLost(Proposals<?> proposals, long appliedTerm) {
        execute(() -> {
            intake.addLost(proposals.takeLost(appliedTerm));
            propose();
        });
    }

    /** Gives Raft an input; any thread. */
    private void execute(Runnable input) {
        loop.execute(() -> handle(input));
    }

    /** Gives Raft an input, after the applied index, and passes on its output. */
    private void handle(Runnable input) {
        applied.deliver();
        input.run();
        process();
    }

    private void propose() {
        if (!writes.isLogBusy()) {
            intake.give();
        }
    }

    /**
     * Proposes an entry only if this member is the leader of the term; any thread. The entry is never forwarded to a
     * later leader, nor proposed in a later term, because the reason for it may no longer hold.
     */
    public void proposeAsLeader(long term, Bytes data) {
        execute(() -> {
            if (raft.softState().role() == RaftRole.LEADER && raft.hardState().term() == term) {
                var _ = raft.propose(List.of(data));
            }
        });
    }

    /** Proposes a membership change, and passes the outcome to the consumer on the loop; any thread. */
    public void proposeConfChange(ConfChange change, Consumer<Outcome> outcome) {
        execute(() -> outcome.accept(raft.proposeConfChange(change)));
    }

    /** Completes with the state of the consensus; any thread. */
    public CompletableFuture<RaftStatus> status() {
        var status = new CompletableFuture<RaftStatus>();
        execute(() -> status.complete(raft.status()));
        return status;
    }

    /** Returns the state of the consensus, without the latest applied index. Loop only. */
    public RaftStatus statusOnLoop() {
        return raft.status();
    }

    /** See {@link Raft#preferSuccessors}. Loop only. */
    public void preferSuccessors(Set<Long> voters, boolean cutOff) {
        raft.preferSuccessors(voters, cutOff);
    }

    /**
     * Returns entries of the log in memory, starting at an index, or at the first entry if that is later; any thread.
     */
    public CompletableFuture<List<Entry>> entries(long fromIndex, int countMax) {
        var entries = new CompletableFuture<List<Entry>>();
        loop.execute(() -> entries.complete(retention.entries(fromIndex, countMax)));
        return entries;
    }

    /** The end of the log on disk, or a pending snapshot. Of the first entries, it has only fingerprints. */
    record Tail(long firstIndex, List<Long> fingerprints, List<Entry> entries, long commit) {
        /** Computes the checksums, which takes a few milliseconds. */
        LogDigest digest(long clusterId, long memberId) {
            var all = new ArrayList<>(fingerprints);
            entries.forEach(entry -> all.add(LogDigest.fingerprint(entry)));
            return LogDigest.of(clusterId, memberId, commit, firstIndex, all);
        }
    }

    /** Returns the digest of the log in memory; any thread. */
    public CompletableFuture<LogDigest> digest(long clusterId, long memberId) {
        return CompletableFuture.supplyAsync(() -> retention.tail(LogDigest.ENTRIES_MAX), loop)
                .thenApply(tail -> tail.digest(clusterId, memberId));
    }

    /**
     * Enqueues a message of another member; any thread, but in order for each sender.
     *
     * @return {@code false} if the queue is full
     */
    public boolean receive(Message message) {
        return inbox.offer(message);
    }

    /** Reports that messages to the member may be lost; any thread. */
    public void reportUnreachable(long id) {
        execute(() -> raft.reportUnreachable(id));
    }

    /** Reports whether a snapshot has arrived at the member; any thread. */
    public void reportSnapshot(long id, boolean arrived) {
        execute(() -> raft.reportSnapshot(id, arrived));
    }

    /** Transfers leadership to another voter; any thread. {@link ConsensusOutput#changed} is called if it succeeds. */
    public void transferLeadership(long transferee) {
        execute(() -> raft.transferLeadership(transferee));
    }

    /** Reports that the process of a member seems to be dead. If it is the leader, an election begins. Any thread. */
    public void suspect(long suspect) {
        execute(() -> campaigns.suspect(suspect));
    }

    /** Campaigns when it is this member's turn, unless a leader is elected first; any thread. */
    public void campaignSoon() {
        loop.execute(campaigns::campaignSoon);
    }

    private void campaign() {
        if (!stopped) {
            handle(raft::campaign);
        }
    }

    /**
     * Requests the index for a linearizable read; any thread. Without a leader there is no response, so callers must
     * retry.
     */
    public void readIndex(Bytes context) {
        execute(() -> {
            if (!writes.isClusterStuck()) {
                raft.readIndex(context);
            }
        });
    }

    /** Acknowledges Readies that are durable, in order. */
    public void appended(List<Ready> readies) {
        Runnable task = () -> handle(() -> {
            for (var ready : readies) {
                writes.remove(ready);
                acknowledge(ready);
            }
            if (intake.isDue()) {
                propose();
            }
        });
        // Messages are sent by the loop's own thread, so only a member without peers gains if the caller continues.
        if (alone) {
            loop.dispatch(task);
        } else {
            loop.execute(task);
        }
    }

    private void acknowledge(Ready ready) {
        if (ready.snapshot().isPresent()) {
            failPoints.reach(FailPoint.RAFT_BEFORE_APPLY_SNAP);
            output.install(ready.snapshot().get());
            failPoints.reach(FailPoint.RAFT_AFTER_APPLY_SNAP);
        }
        raft.appended(ready);
        if (!ready.messagesAfterAppend().isEmpty()) {
            failPoints.reach(FailPoint.RAFT_BEFORE_FOLLOWER_SEND);
        }
        output.send(ready.messagesAfterAppend());
        failPoints.reach(FailPoint.RAFT_BEFORE_ADVANCE);
    }

    /** Acknowledges that entries up to the index were applied. */
    public void applied(long index) {
        if (applied.report(index)) {
            execute(() -> {});
        }
    }

    /**
     * Reports an applied membership change, empty if it was rejected, and passes the resulting configuration to the
     * consumer.
     */
    public void confChangeApplied(Optional<ConfChange> change, Consumer<ConfState> done) {
        execute(applied.reportConfChange(change, done));
    }

    /**
     * Records a snapshot in the log in memory, and removes the entries up to the compact index; any thread.
     *
     * @param neededAfter returns the index after which the receiver of a snapshot needs the entries, or
     *     {@link Long#MAX_VALUE}
     * @param connected returns whether the transport reaches a member
     */
    public void snapshotTaken(Snapshot snapshot, long compactIndex, LongSupplier neededAfter, LongPredicate connected) {
        loop.execute(() -> retention.snapshotTaken(snapshot, compactIndex, neededAfter, connected));
    }

    private void tick() {
        if (!stopped) {
            loop.schedule(tickInterval, this::tick);
            handle(() -> {
                raft.tick();
                writes.tick();
                reads.tick();
                retention.tick();
                if (writes.isDiskStuck()) {
                    intake.dropUnwanted();
                }
                if (intake.isStranded() || intake.isDue()) {
                    propose();
                }
            });
            output.flush();
        }
    }

    private void readInbox() {
        inbox.drain(intake, raft, acceptedBytes());
        if (intake.isDue()) {
            propose();
        }
    }

    /**
     * Returns how many more bytes of entries the disk and the state machine can take. Further appends are dropped, as a
     * network may do it. Heartbeats still pass, so the leader stays, and sends the entries again.
     */
    private long acceptedBytes() {
        long unapplied = log.evictedBytesAfter(applied.known()) - log.evictedBytesAfter(view.commit());
        return unapplied <= unappliedBytesMax ? unwrittenBytesMax - writes.bytes() : 0;
    }

    private boolean replaceBySnapshot(long index) {
        return index <= applied.known() && output.takeSnapshot();
    }

    private void useFetched() {
        handle(raft::entriesFetched);
    }

    /** Passes on all output of Raft. */
    private void process() {
        do {
            passReadies();
            publish();
        } while (applied.deliverIfAwaited());
        if (reads.retain()) {
            output.purge();
        }
        reads.poll(loop, useFetched, replace);
    }

    private void passReadies() {
        while (raft.hasReady()) {
            var ready = raft.ready();
            publish();
            ready.softState().ifPresent(state -> {
                output.changed(state);
                if (state.leader() != 0) {
                    campaigns.leaderElected();
                }
                if (state.leader() != 0 && intake.isStranded()) {
                    execute(this::propose);
                }
            });
            if (raft.softState().role() == RaftRole.LEADER) {
                failPoints.reach(FailPoint.RAFT_BEFORE_LEADER_SEND);
            }
            output.send(ready.messages());
            if (ready.hasAppend() || !writes.isEmpty()) {
                writes.add(ready);
                output.write(ready);
            } else {
                // Nothing to write, and no earlier write is pending: skip the log writer.
                acknowledge(ready);
            }
            if (!ready.committedEntries().isEmpty()) {
                output.apply(ready.committedEntries());
            }
            if (!ready.readStates().isEmpty()) {
                output.read(ready.readStates());
            }
        }
    }

    /**
     * Shows the state to other threads. Runs before any output of Raft is passed on, so nobody learns of a commit that
     * the view lacks.
     */
    private void publish() {
        HardState hard = raft.hardState();
        SoftState soft = raft.softState();
        boolean decidesAlone = soft.role() == RaftRole.LEADER
                && raft.isSoleVoter()
                && !writes.isClusterStuck()
                && 0 < hard.commit()
                && log.firstIndex() - 1 <= hard.commit()
                && hard.commit() <= log.durableIndex()
                && log.term(hard.commit()) == hard.term();
        alone = decidesAlone && raft.isSoleMember();
        view = new ConsensusView(hard.term(), soft.leader(), soft.role(), hard.commit(), decidesAlone);
    }
}
