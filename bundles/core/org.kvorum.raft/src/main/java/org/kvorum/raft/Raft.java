// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/**
 * The Raft node of one member. Its input is ticks, messages, proposals and acknowledgements; its output is
 * {@link Ready}, a list of work for the caller. The same calls with the same random numbers always produce the same
 * output.
 *
 * <pre>{@code
 * var log = new RaftLog();                         // loaded from disk
 * var raft = new Raft(RaftConfig.of(id, random).withApplied(applied), log);
 *
 * // on the consensus thread, after every input:
 * while (raft.hasReady()) {
 *     Ready ready = raft.ready();
 *     transport.send(ready.messages());
 *     wal.write(ready, durable -> thread.execute(() -> {
 *         raft.appended(ready);
 *         transport.send(ready.messagesAfterAppend());
 *     }));
 *     applier.apply(ready.snapshot(), ready.committedEntries(), index -> thread.execute(() -> raft.applied(index)));
 * }
 * }</pre>
 *
 * <p>Belongs to one thread; no method blocks. An {@link AssertionError} means that the caller or the algorithm broke an
 * invariant: the member must stop.
 *
 * <p>The interface follows {@code RawNode} of etcd-io/raft, with asynchronous storage writes.
 */
public final class Raft {
    private final Consensus consensus;
    private HardState handedOutHardState;
    private SoftState handedOutSoftState;
    /** The last message that was sent after data was saved. */
    private @Nullable Message confirmation;

    private long readySequence;
    private long appendedSequence;

    /**
     * Continues from the loaded log and from {@link RaftConfig#applied}. A new member has an empty log, or a
     * {@link BootstrapEntries}.
     */
    public Raft(RaftConfig config, RaftLog log) {
        this.consensus = new Consensus(config, log);
        // The first Ready saves what only the entries have shown: a snapshot counts only up to the saved commit index.
        this.handedOutHardState = log.savedHardState();
        this.handedOutSoftState = consensus.softState();
    }

    // ------------------------------------------------------------ in

    /** Advances the time by one tick. */
    public void tick() {
        consensus.role().tick();
    }

    /** Processes a message from another member. */
    public Outcome step(Message message) {
        return consensus.step(message);
    }

    /** Campaigns immediately. A single voter does this at its start, because it has no other member to wait for. */
    public Outcome campaign() {
        return consensus.role() instanceof Leader
                ? Outcome.IGNORED
                : consensus.elections().campaign();
    }

    /** Proposes commands, all or none; a follower forwards them to the leader. */
    public Outcome propose(List<Bytes> payloads) {
        return payloads.isEmpty() ? Outcome.IGNORED : consensus.role().propose(payloads);
    }

    /** Proposes a membership change. If this member is the leader, an invalid change is rejected immediately. */
    public Outcome proposeConfChange(ConfChange change) {
        var entry = new Entry(0, 0, EntryType.CONF_CHANGE, RaftCodec.encode(change));
        return step(new Message.Propose(consensus.id(), consensus.id(), List.of(entry)));
    }

    /**
     * Requests the index for a linearizable read. The response is a {@link ReadState} with the same context, on this
     * member. It may be lost; then retry with another context.
     */
    public Outcome readIndex(Bytes context) {
        return step(new Message.ReadIndex(consensus.id(), consensus.id(), context));
    }

    /**
     * Transfers leadership to another member; aborted after an election timeout. {@link Ready#softState()} shows the
     * result.
     */
    public Outcome transferLeadership(long transferee) {
        return step(new Message.TransferLeader(consensus.id(), transferee, 0));
    }

    /**
     * Own rule: sets whether this member declines the leadership, because it stops or cannot work. As a leader, it then
     * asks the other voters in turn to take over. As a follower, it ignores such requests, and campaigns only when no
     * other member has won for several election timeouts: its log may be the only complete one.
     */
    public void declineLeadership(boolean declines) {
        consensus.declineLeadership(declines);
    }

    /**
     * Own rule: sets the voters that this leader asks first when it cannot continue. Valid until the end of its term.
     *
     * @param cutOff whether its links to a quorum are faulty. Then a transfer to one of these voters waits only half an
     *     election timeout for it to catch up, and uncommitted entries may be lost
     */
    public void preferSuccessors(Set<Long> voters, boolean cutOff) {
        if (consensus.role() instanceof Leader leader) {
            leader.prefer(Set.copyOf(voters), cutOff);
        }
    }

    /** Forgets the leader, so that this follower may vote immediately. Call it if the leader is known to be gone. */
    public Outcome forgetLeader() {
        return consensus.role().forgetLeader();
    }

    /** Reports that the log was lent entries for which {@link RaftLog#fetch} has returned false. */
    public void entriesFetched() {
        if (consensus.role() instanceof Leader leader) {
            leader.entriesFetched();
        }
    }

    /** Reports that the last message to the member could not be delivered. */
    public void reportUnreachable(long id) {
        consensus.role().unreachable(id);
    }

    /** Reports whether a snapshot arrived at the member. Until this is called, no more entries are sent there. */
    public void reportSnapshot(long id, boolean arrived) {
        consensus.role().snapshotSent(id, arrived);
    }

    // ------------------------------------------------------------ out

    /** Returns whether there is work to do. */
    public boolean hasReady() {
        return consensus.applyWindow().hasEntries()
                || consensus.log().hasWrite()
                || !consensus.outbox().isEmpty()
                || consensus.hasReadStates()
                || !consensus.hardState().equals(handedOutHardState)
                || !consensus.softState().equals(handedOutSoftState);
    }

    /** Returns all new work. The caller may call it again before that work is done. */
    public Ready ready() {
        var write = consensus.log().submit(consensus.term());
        var committed = consensus.applyWindow().take();
        var mail = consensus.outbox().take();
        var hardState = consensus.hardState();
        var softState = consensus.softState();
        boolean voteOrTermChanged =
                hardState.term() != handedOutHardState.term() || hardState.vote() != handedOutHardState.vote();
        boolean mustSync = voteOrTermChanged
                || !write.entries().isEmpty()
                || write.snapshot().isPresent();
        Optional<HardState> newHardState =
                hardState.equals(handedOutHardState) ? Optional.empty() : Optional.of(hardState);
        Optional<SoftState> newSoftState =
                softState.equals(handedOutSoftState) ? Optional.empty() : Optional.of(softState);
        boolean repeats = repeats(mail.afterAppend());
        handedOutHardState = hardState;
        handedOutSoftState = softState;
        return new Ready(
                newSoftState,
                newHardState,
                mustSync,
                write,
                committed,
                mail,
                repeats,
                consensus.takeReadStates(),
                ++readySequence);
    }

    /** Returns whether the messages tell a leader only what it was told before. */
    private boolean repeats(List<Message> messages) {
        for (var message : messages) {
            // the equals method of a record is slow until the optimizing compiler has run
            boolean same = message instanceof Message.AppendAccepted now
                    && confirmation instanceof Message.AppendAccepted before
                    && now.index() == before.index()
                    && now.term() == before.term()
                    && now.to() == before.to();
            confirmation = message;
            if (!same) {
                return false;
            }
        }
        return true;
    }

    /** Reports that everything this Ready asked to save is durable. Call it for every Ready, in order. */
    public void appended(Ready ready) {
        if (ready.sequence() != appendedSequence + 1) {
            throw new AssertionError("Ready " + ready.sequence() + " acknowledged after " + appendedSequence);
        }
        appendedSequence = ready.sequence();
        consensus.log().written(ready.write(), ready.hardState(), consensus.term());
        if (ready.write().term() == consensus.term()) {
            consensus.role().logWritten();
        }
        ready.toSelf().forEach(consensus::step);
    }

    /**
     * Applies a committed membership change and returns the new membership. Call it before {@link #applied} for the
     * same entry.
     *
     * @throws IllegalArgumentException if the change is not valid in the current membership; a leader would have
     *     rejected it
     */
    public ConfState applyConfChange(ConfChange change) {
        return consensus.changeMembership(change);
    }

    /**
     * Reports that the state machine has applied all entries up to the index, or a snapshot at it. Idempotent. The
     * index must be committed; entries up to it that no Ready has carried yet are skipped.
     */
    public void applied(long index) {
        consensus.machineApplied(index);
        long payload = consensus.applyWindow().release(index);
        consensus.role().applied(payload);
    }

    /**
     * Returns whether {@link #applied} can change anything now. If not, the call may wait until there is other input.
     */
    public boolean awaitsApplied() {
        return consensus.awaitsApplied();
    }

    // ------------------------------------------------------------ status

    /** Returns the current leader and role. */
    public SoftState softState() {
        return consensus.softState();
    }

    /** Returns the current term, vote and commit index, which may not be durable yet. */
    public HardState hardState() {
        return consensus.hardState();
    }

    /** Returns whether this member is the only voter. */
    public boolean isSoleVoter() {
        return consensus.quorum().isOnlyVoter(consensus.id());
    }

    /** Returns whether this member is the only voter, and there is no learner. */
    public boolean isSoleMember() {
        return isSoleVoter() && consensus.membership().learners().isEmpty();
    }

    /** Returns a snapshot of the whole state, for diagnostics; too slow to call after every step. */
    public RaftStatus status() {
        var log = consensus.log();
        return new RaftStatus(
                consensus.id(),
                consensus.hardState(),
                consensus.softState(),
                consensus.applyWindow().applied(),
                log.firstIndex(),
                log.lastIndex(),
                log.lastTerm(),
                consensus.role().transferee(),
                consensus.membership(),
                consensus.role() instanceof Leader leader ? leader.peers() : new TreeMap<>());
    }
}
