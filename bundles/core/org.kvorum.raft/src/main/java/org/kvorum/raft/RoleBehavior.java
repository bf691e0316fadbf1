// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.List;
import org.kvorum.bytes.Bytes;

/**
 * The behaviour of a member in its current role. By default, messages are ignored. Only those that {@link TermRules}
 * admits get here.
 */
abstract sealed class RoleBehavior implements Message.Handler<Outcome> permits Follower, Candidate, Leader {
    final Consensus consensus;

    RoleBehavior(Consensus consensus) {
        this.consensus = consensus;
    }

    abstract RaftRole kind();

    abstract void tick();

    /** Proposes commands. */
    abstract Outcome propose(List<Bytes> payloads);

    /** Called when the log is durable up to {@link RaftLog#durableIndex}. */
    void logWritten() {}

    /**
     * Called when the state machine has applied up to {@link ApplyWindow#applied}.
     *
     * @param payloadBytes the payload size of the newly applied entries
     */
    void applied(long payloadBytes) {}

    /** Returns whether the role waits for the state machine to apply a membership change. */
    boolean awaitsApplied() {
        return false;
    }

    /** Called when the membership has changed. */
    void membershipChanged() {}

    /** Called when the member could not be reached. */
    void unreachable(long id) {}

    /** Called when a snapshot has arrived at the member, or has failed to. */
    void snapshotSent(long id, boolean arrived) {}

    Outcome forgetLeader() {
        return Outcome.IGNORED;
    }

    /** Returns the target of a running leadership transfer, 0 for none. */
    long transferee() {
        return 0;
    }

    @Override
    public final Outcome voteRequest(Message.VoteRequest message) {
        return consensus.elections().answer(message);
    }

    @Override
    public Outcome append(Message.Append message) {
        return Outcome.IGNORED;
    }

    @Override
    public Outcome appendAccepted(Message.AppendAccepted message) {
        return Outcome.IGNORED;
    }

    @Override
    public Outcome appendRejected(Message.AppendRejected message) {
        return Outcome.IGNORED;
    }

    @Override
    public Outcome voteResponse(Message.VoteResponse message) {
        return Outcome.IGNORED;
    }

    @Override
    public Outcome installSnapshot(Message.InstallSnapshot message) {
        return Outcome.IGNORED;
    }

    @Override
    public Outcome heartbeat(Message.Heartbeat message) {
        return Outcome.IGNORED;
    }

    @Override
    public Outcome heartbeatResponse(Message.HeartbeatResponse message) {
        return Outcome.IGNORED;
    }

    @Override
    public Outcome transferLeader(Message.TransferLeader message) {
        return Outcome.NO_LEADER;
    }

    @Override
    public Outcome timeoutNow(Message.TimeoutNow message) {
        return Outcome.IGNORED;
    }

    @Override
    public Outcome readIndex(Message.ReadIndex message) {
        return Outcome.NO_LEADER;
    }

    @Override
    public Outcome readIndexResponse(Message.ReadIndexResponse message) {
        return Outcome.IGNORED;
    }
}
