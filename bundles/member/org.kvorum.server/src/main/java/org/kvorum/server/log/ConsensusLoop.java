// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.MemoryLog;
import org.kvorum.raft.Message;
import org.kvorum.raft.Outcome;
import org.kvorum.raft.PeerStatus;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftRole;
import org.kvorum.raft.RaftStatus;
import org.kvorum.raft.ReadState;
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
    /** Receives the output of the consensus. */
    public interface Outlets {
        /** Appends to the log; {@link ConsensusLoop#appended} follows. */
        void write(Ready ready);

        /** Appends what has been waiting for other data; called at every tick. */
        void flush();

        /** Applies entries; {@link ConsensusLoop#applied} follows. */
        void apply(List<Entry> committed);

        /**
         * Replaces the state with the leader's snapshot, in order with the entries; {@link ConsensusLoop#applied}
         * follows.
         */
        void install(Snapshot snapshot);

        /** Sends messages to other members. */
        void send(List<Message> messages);

        /** Called when reads have received their index. */
        void read(List<ReadState> reads);

        /** Called after a change of leader or role. */
        void changed(SoftState state);
    }

    /**
     * A snapshot of the consensus for other threads.
     *
     * @param term the term
     * @param leader the leader, 0 for none
     * @param role the role of this member
     * @param commit the commit index
     * @param decidesAlone whether this member is the only voter and has committed an entry as the leader of the term.
     *     {@code commit} is then the index for a linearizable read, without a ReadIndex round: see
     *     docs/internals/decisions/0001
     */
    public record View(long term, long leader, RaftRole role, long commit, boolean decidesAlone) {}

    /** The most bytes of entries that {@link #entries} returns. */
    private static final long SHOWN_BYTES_MAX = 8L << 20;

    /**
     * The most messages that may wait for the loop. Further ones are refused, and their sender learns that they are
     * lost.
     */
    private static final int INBOX_MAX = 4096;

    /** The most bytes of entries that are kept for slow followers, in addition to the usual ones. */
    private static final long SPARED_BYTES_MAX = 64 << 20;

    /** The most applied entries that the only member of a cluster keeps in memory. */
    private static final int LONE_ENTRIES_MAX = 1000;

    /**
     * After this many ticks without an acknowledgement, the disk does not respond. A follower then passes on the
     * proposals that it has held back, because the leader can still take them.
     */
    private static final int WRITE_TICKS_MAX = 10;

    private final long memberId;
    private final EventLoop loop;
    private final Raft raft;
    private final MemoryLog log;
    private final Outlets outlets;
    private final Duration tickInterval;

    private final ProposalIntake intake;
    private final ConcurrentLinkedQueue<Message> inbox = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inboxSize = new AtomicInteger();
    private final AtomicBoolean inboxDue = new AtomicBoolean();

    /** The number of Readies that the log writer has not acknowledged. */
    private int unacknowledged;

    /** The number of these Readies that contain entries. */
    private int writing;

    /** For how many ticks the log writer has been writing entries without acknowledging anything. */
    private int writeTicks;

    private volatile View view;

    /**
     * The last index that the applier has reported. Raft learns it before the next input, or at once if it
     * {@link #awaitsApplied}.
     */
    private volatile long appliedIndex;

    private volatile boolean awaitsApplied = true;

    /** The last applied index that Raft knows. */
    private long notedIndex;

    /**
     * The number of applied changes of the membership that Raft does not know yet. It must learn them before their
     * index.
     */
    private final AtomicInteger unknownConfChanges = new AtomicInteger();

    private boolean stopped;

    /** Whether this member is about to stop. */
    private boolean leaving;

    /** Whether this member cannot do the work of a leader at the moment. */
    private boolean unfit;

    /** A proposal. Its methods are called on the loop. */
    public interface Proposal {
        /** Returns the entry's data. */
        Bytes data();

        /** Returns whether its answer is still pending; called before it is proposed late. */
        boolean isWanted();

        /** Called when it was sent to the leader of the term, which may lose it. */
        void proposed(long term);

        /** Called when it will not be proposed. */
        void dropped(ErrorCode error);
    }

    public ConsensusLoop(
            long memberId, EventLoop loop, Raft raft, MemoryLog log, Outlets outlets, Duration tickInterval) {
        this.memberId = memberId;
        this.loop = loop;
        this.raft = raft;
        this.log = log;
        this.intake = new ProposalIntake(memberId, raft);
        this.outlets = outlets;
        this.tickInterval = tickInterval;
        this.view = new View(0, 0, RaftRole.FOLLOWER, 0, false);
    }

    /** Starts the ticks, and campaigns at once if this member is the only voter. Any thread. */
    public void start() {
        execute(this::campaignIfAlone);
        loop.schedule(tickInterval, this::tick);
    }

    /**
     * Campaigns if there is no leader and this member is the only voter. Has no effect while committed changes of the
     * membership wait to be applied.
     */
    private void campaignIfAlone() {
        if (raft.softState().leader() == 0 && raft.isSoleVoter()) {
            raft.campaign();
        }
    }

    /** Declines the leadership from now on, because this member is about to stop. Any thread. */
    public void declineLeadership() {
        execute(() -> {
            leaving = true;
            raft.declineLeadership(true);
        });
    }

    /** Declines the leadership while this member cannot do the work of a leader. Any thread. */
    public void setUnfit(boolean isUnfit) {
        execute(() -> {
            unfit = isUnfit;
            raft.declineLeadership(unfit || leaving);
        });
    }

    /** Stops the ticks and the campaigns. Any thread. */
    public void stop() {
        loop.execute(() -> stopped = true);
    }

    public View view() {
        return view;
    }

    /** Proposes the data of an entry; any thread. */
    public void propose(Proposal proposal) {
        if (intake.add(proposal)) {
            execute(this::propose);
        }
    }

    /** Gives Raft an input; any thread. */
    private void execute(Runnable input) {
        loop.execute(() -> handle(input));
    }

    /** Gives Raft an input, after the applied index, and passes on its output. */
    private void handle(Runnable input) {
        noteApplied();
        input.run();
        process();
    }

    private void propose() {
        if (!isLogBusy()) {
            intake.give();
        }
    }

    /**
     * Returns whether this member writes entries to disk. New proposals then wait without waking the loop, and go out
     * together when the write is done. The wait costs little time: this disk, and those of the followers, are busy with
     * the same entries.
     *
     * <p>If the disk is stuck, only a leader that can hand over its leadership keeps waiting. Others pass the proposals
     * to Raft, which limits their size.
     */
    private boolean isLogBusy() {
        return 0 < writing && (!isDiskStuck() || (raft.softState().role() == RaftRole.LEADER && !raft.isSoleVoter()));
    }

    private boolean isDiskStuck() {
        return WRITE_TICKS_MAX <= writeTicks;
    }

    /**
     * Returns whether no member can write. Linearizable reads then wait, too, as in etcd, so that health checks fail.
     */
    private boolean isClusterStuck() {
        return isDiskStuck() && raft.isSoleVoter();
    }

    /**
     * Proposes an entry only if this member is the leader of the term; any thread. The entry is never forwarded to a
     * later leader, nor proposed in a later term, because the reason for it may no longer hold.
     */
    public void proposeAsLeader(long term, Bytes data) {
        execute(() -> {
            if (raft.softState().role() == RaftRole.LEADER && raft.hardState().term() == term) {
                var unused = raft.propose(List.of(data));
            }
        });
    }

    /** Proposes a change of the membership, and passes the outcome to the consumer on the loop; any thread. */
    public void proposeConfChange(ConfChange change, Consumer<Outcome> outcome) {
        execute(() -> outcome.accept(raft.proposeConfChange(change)));
    }

    /** Completes with the state of the consensus; any thread. */
    public CompletableFuture<RaftStatus> status() {
        var status = new CompletableFuture<RaftStatus>();
        execute(() -> status.complete(raft.status()));
        return status;
    }

    /**
     * Returns entries of the log in memory, starting at an index, or at the first entry if that is later; any thread.
     */
    public CompletableFuture<List<Entry>> entries(long fromIndex, int countMax) {
        var entries = new CompletableFuture<List<Entry>>();
        loop.execute(() -> {
            long from = Math.max(fromIndex, log.firstIndex());
            long end = Math.min(log.lastIndex(), from + countMax - 1) + 1;
            entries.complete(from < end ? log.entries(from, end, SHOWN_BYTES_MAX) : List.of());
        });
        return entries;
    }

    /**
     * Enqueues a message of another member; any thread, but in order for each sender.
     *
     * @return {@code false} if the queue is full
     */
    public boolean receive(Message message) {
        if (INBOX_MAX <= inboxSize.get() && !(message instanceof Message.InstallSnapshot)) {
            return false;
        }
        inboxSize.incrementAndGet();
        inbox.add(message);
        if (!inboxDue.get() && inboxDue.compareAndSet(false, true)) {
            execute(this::readInbox);
        }
        return true;
    }

    /** Reports that messages to the member may be lost; any thread. */
    public void reportUnreachable(long id) {
        execute(() -> raft.reportUnreachable(id));
    }

    /** Reports whether a snapshot has arrived at the member; any thread. */
    public void reportSnapshot(long id, boolean arrived) {
        execute(() -> raft.reportSnapshot(id, arrived));
    }

    /** Asks another voter to take over the leadership; any thread. {@link Outlets#changed} is called if it succeeds. */
    public void transferLeadership(long transferee) {
        execute(() -> raft.transferLeadership(transferee));
    }

    /**
     * Reports that the process of a member seems to be dead. If it is the leader, this member forgets it. The voter
     * with the lowest id then campaigns at once, and each next one a heartbeat later, which avoids a split vote. Any
     * thread.
     */
    public void suspect(long suspect) {
        execute(() -> {
            raft.reportUnreachable(suspect);
            if (suspect != 0 && suspect != memberId && raft.softState().leader() == suspect) {
                raft.forgetLeader();
                campaignInTurn(suspect);
            }
        });
    }

    /** Campaigns when it is this member's turn, unless there is a leader by then; any thread. */
    public void campaignSoon() {
        loop.execute(() -> loop.schedule(tickInterval, () -> campaignInTurn(0)));
    }

    private void campaignInTurn(long gone) {
        var voters = raft.status().confState().voters().stream()
                .filter(id -> id != gone)
                .sorted()
                .toList();
        int turn = voters.indexOf(memberId);
        if (0 <= turn) {
            loop.schedule(Duration.ofNanos(turn * tickInterval.toNanos()), () -> {
                if (!stopped && !leaving && !unfit && raft.softState().leader() == 0) {
                    handle(raft::campaign);
                }
            });
        }
    }

    /**
     * Requests the index for a linearizable read; any thread. Without a leader there is no answer, so callers must
     * retry.
     */
    public void readIndex(Bytes context) {
        execute(() -> {
            if (!isClusterStuck()) {
                raft.readIndex(context);
            }
        });
    }

    /** Acknowledges Readies that are durable, in order. */
    public void appended(List<Ready> readies) {
        execute(() -> {
            unacknowledged -= readies.size();
            writeTicks = 0;
            for (var ready : readies) {
                writing -= ready.entries().isEmpty() ? 0 : 1;
                acknowledge(ready);
            }
            if (intake.isDue()) {
                propose();
            }
        });
    }

    private void acknowledge(Ready ready) {
        if (ready.snapshot().isPresent()) {
            FailPoint.RAFT_BEFORE_APPLY_SNAP.reach();
        }
        log.store(ready);
        if (ready.snapshot().isPresent()) {
            outlets.install(ready.snapshot().get());
            FailPoint.RAFT_AFTER_APPLY_SNAP.reach();
        }
        raft.appended(ready);
        if (!ready.messagesAfterAppend().isEmpty()) {
            FailPoint.RAFT_BEFORE_FOLLOWER_SEND.reach();
        }
        outlets.send(ready.messagesAfterAppend());
        FailPoint.RAFT_BEFORE_ADVANCE.reach();
    }

    /** Acknowledges that entries up to the index were applied. */
    public void applied(long index) {
        appliedIndex = index;
        // The loop sets the flag before it reads the index: either it sees this index, or this thread sees the flag. Do
        // not reorder.
        if (awaitsApplied) {
            execute(() -> {});
        }
    }

    /**
     * Reports the applied index to Raft, unless a change of the membership must come first; returns whether it is a new
     * one.
     */
    private boolean noteApplied() {
        // Read the index first: a change of the membership is counted before its index is set.
        long index = appliedIndex;
        return unknownConfChanges.get() == 0 && noteApplied(index);
    }

    private boolean noteApplied(long index) {
        if (index <= notedIndex) {
            return false;
        }
        notedIndex = index;
        raft.applied(index);
        campaignIfAlone();
        dropIfAlone(index);
        return true;
    }

    /**
     * Removes applied entries from the log in memory if no other member can need them. Otherwise, they are the largest
     * part of what survives a collection of the heap. They stay on disk until the next snapshot. A member that is added
     * later receives the database instead.
     */
    private void dropIfAlone(long index) {
        if (index - log.firstIndex() < LONE_ENTRIES_MAX || !raft.isSoleVoter()) {
            return;
        }
        var members = raft.status().confState();
        if (members.learners().isEmpty()) {
            recordSnapshot(index, members, Bytes.EMPTY);
            log.compact(index);
        }
    }

    /**
     * Reports an applied change of the membership, empty if it was refused, and passes the resulting configuration to
     * the consumer.
     */
    public void confChangeApplied(Optional<ConfChange> change, Consumer<ConfState> done) {
        long before = appliedIndex;
        unknownConfChanges.incrementAndGet();
        execute(() -> {
            // The change may follow a snapshot. Raft must know that first, or it would change the membership from
            // before it.
            noteApplied(before);
            done.accept(change.map(raft::applyConfChange)
                    .orElseGet(() -> raft.status().confState()));
            unknownConfChanges.decrementAndGet();
        });
    }

    /**
     * Records a snapshot in the log in memory, and removes entries up to the compact index, except those that slow
     * followers need.
     */
    public void snapshotTaken(Snapshot snapshot, long compactIndex) {
        loop.execute(() -> {
            recordSnapshot(snapshot.index(), snapshot.confState(), snapshot.data());
            log.compact(sparingFollowers(Math.min(compactIndex, log.snapshot().index())));
        });
    }

    /** Records a snapshot in the log in memory, unless that has a later one already. */
    private void recordSnapshot(long index, ConfState members, Bytes data) {
        if (log.snapshot().index() < index) {
            log.createSnapshot(index, members, data);
        }
    }

    /**
     * Lowers the compact index, within a limit, to keep entries that a follower is receiving but has not acknowledged.
     * Without them, a follower that is only slightly behind would need a snapshot, which costs all members much more.
     */
    private long sparingFollowers(long compactIndex) {
        long spared = compactIndex;
        for (var peer : raft.status().peers().values()) {
            long from = Math.max(peer.match() + 1, log.firstIndex());
            // A follower that was silent since the last check of the quorum may still be receiving entries.
            boolean takes = peer.mode() == PeerStatus.Mode.REPLICATE || peer.recentlyActive();
            if (takes && peer.match() != 0 && from <= spared) {
                long kept =
                        log.entries(from, compactIndex + 1, SPARED_BYTES_MAX).size();
                spared = from + kept == compactIndex + 1 ? from - 1 : spared;
            }
        }
        return spared;
    }

    private void tick() {
        if (!stopped) {
            loop.schedule(tickInterval, this::tick);
            handle(() -> {
                raft.tick();
                writeTicks = writing == 0 ? 0 : writeTicks + 1;
                if (intake.isStranded() || intake.isDue()) {
                    propose();
                }
            });
            outlets.flush();
        }
    }

    private void readInbox() {
        // Clear before reading the queue: later messages are either seen below or schedule the next run.
        inboxDue.set(false);
        for (var message = inbox.poll(); message != null; message = inbox.poll()) {
            inboxSize.decrementAndGet();
            if (message instanceof Message.Propose proposal) {
                intake.add(proposal);
            } else {
                raft.step(message);
            }
        }
        if (intake.isDue()) {
            propose();
        }
    }

    /** Passes all output of Raft to the outlets. */
    private void process() {
        do {
            passReadies();
            publish();
            awaitsApplied = raft.awaitsApplied();
        } while (awaitsApplied && noteApplied());
    }

    private void passReadies() {
        while (raft.hasReady()) {
            var ready = raft.ready();
            publish();
            ready.softState().ifPresent(state -> {
                outlets.changed(state);
                if (state.leader() != 0 && intake.isStranded()) {
                    execute(this::propose);
                }
            });
            if (raft.softState().role() == RaftRole.LEADER) {
                FailPoint.RAFT_BEFORE_LEADER_SEND.reach();
            }
            outlets.send(ready.messages());
            if (ready.hasAppend() || 0 < unacknowledged) {
                unacknowledged++;
                writing += ready.entries().isEmpty() ? 0 : 1;
                outlets.write(ready);
            } else {
                // Nothing to write, and no earlier write is pending: skip the log writer.
                acknowledge(ready);
            }
            if (!ready.committedEntries().isEmpty()) {
                outlets.apply(ready.committedEntries());
            }
            if (!ready.readStates().isEmpty()) {
                outlets.read(ready.readStates());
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
                && !isClusterStuck()
                && 0 < hard.commit()
                && log.firstIndex() - 1 <= hard.commit()
                && hard.commit() <= log.lastIndex()
                && log.term(hard.commit()) == hard.term();
        view = new View(hard.term(), soft.leader(), soft.role(), hard.commit(), decidesAlone);
    }
}
