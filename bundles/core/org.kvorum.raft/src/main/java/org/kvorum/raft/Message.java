// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The messages between members: one record for each kind of {@code raftpb.Message}.
 *
 * <p>Term 0 means that the message belongs to no term: members of any term may forward proposals, read requests and
 * transfer requests. etcd's local kinds (hup, beat, storage…) are not messages here, but methods of {@link Raft} and
 * fields of {@link Ready}.
 */
@ProviderType
public sealed interface Message {
    /** Returns the receiver. */
    long to();

    /** Returns the sender; for a forwarded message, the member that sent it first. */
    long from();

    /** Returns the sender's term, or 0. */
    long term();

    /** Calls the handler's method for this kind of message. */
    <R> R accept(Handler<R> handler);

    /** One method for each kind of message, so that the compiler finds missing ones. */
    @ConsumerType
    interface Handler<R> {
        /** Handles entries from the leader. */
        R append(Append message);

        /** Handles an accepted append. */
        R appendAccepted(AppendAccepted message);

        /** Handles a rejected append. */
        R appendRejected(AppendRejected message);

        /** Handles a candidate's request for a vote. */
        R voteRequest(VoteRequest message);

        /** Handles a vote. */
        R voteResponse(VoteResponse message);

        /** Handles a snapshot that replaces compacted entries. */
        R installSnapshot(InstallSnapshot message);

        /** Handles a heartbeat of the leader. */
        R heartbeat(Heartbeat message);

        /** Handles a follower's response to a heartbeat. */
        R heartbeatResponse(HeartbeatResponse message);

        /** Handles a proposal that was forwarded to the leader. */
        R propose(Propose message);

        /** Handles a request to transfer leadership. */
        R transferLeader(TransferLeader message);

        /** Handles the leader's request to campaign immediately. */
        R timeoutNow(TimeoutNow message);

        /** Handles a linearizable read that was forwarded to the leader. */
        R readIndex(ReadIndex message);

        /** Handles the index for a linearizable read. */
        R readIndexResponse(ReadIndexResponse message);
    }

    /**
     * Entries that follow the one at {@code previousIndex} ({@code MsgApp}). Without entries, it only advances the
     * commit index.
     *
     * @param previousIndex the index before the first entry
     * @param previousTerm the term of the entry at that index
     * @param entries consecutive entries
     * @param commit the leader's commit index
     */
    record Append(
            long to, long from, long term, long previousIndex, long previousTerm, List<Entry> entries, long commit)
            implements Message {
        public Append {
            entries = List.copyOf(entries);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.append(this);
        }
    }

    /**
     * The follower has the leader's log up to {@code index}, durably ({@code MsgAppResp}). With index 0, it only tells
     * an old leader that its term is over.
     */
    record AppendAccepted(long to, long from, long term, long index) implements Message {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.appendAccepted(this);
        }
    }

    /**
     * The follower does not have the entry before the append ({@code MsgAppResp} with {@code reject}).
     *
     * @param index the {@code previousIndex} that was rejected
     * @param hintIndex the last index at which both logs may agree
     * @param hintTerm the follower's term at that index
     */
    record AppendRejected(long to, long from, long term, long index, long hintIndex, long hintTerm) implements Message {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.appendRejected(this);
        }
    }

    /**
     * A candidate's request for a vote ({@code MsgVote}, {@code MsgPreVote}).
     *
     * @param term the term in which it wants to lead; in a pre-vote it has not entered this term yet
     * @param lastIndex the index of the candidate's last entry
     * @param lastTerm the term of that entry
     * @param preVote whether this is a pre-vote, which does not bind the voter
     * @param transfer whether the leader asked it to campaign, so that voters need not wait for the leader's timeout
     */
    record VoteRequest(long to, long from, long term, long lastIndex, long lastTerm, boolean preVote, boolean transfer)
            implements Message {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.voteRequest(this);
        }
    }

    /**
     * The response to a request for a vote ({@code MsgVoteResp}, {@code MsgPreVoteResp}).
     *
     * @param term the candidate's term if granted, the voter's own if rejected
     */
    record VoteResponse(long to, long from, long term, boolean preVote, boolean granted) implements Message {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.voteResponse(this);
        }
    }

    /** A snapshot that replaces compacted entries ({@code MsgSnap}). */
    record InstallSnapshot(long to, long from, long term, Snapshot snapshot) implements Message {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.installSnapshot(this);
        }
    }

    /**
     * A heartbeat of the leader ({@code MsgHeartbeat}).
     *
     * @param commit the leader's commit index, limited to the entries that the receiver is known to have
     * @param context must be returned unchanged; it identifies the reads that the response confirms
     */
    record Heartbeat(long to, long from, long term, long commit, Bytes context) implements Message {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.heartbeat(this);
        }
    }

    /** A follower's response to a heartbeat, with the same context ({@code MsgHeartbeatResp}). */
    record HeartbeatResponse(long to, long from, long term, Bytes context) implements Message {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.heartbeatResponse(this);
        }
    }

    /**
     * A proposal forwarded to the leader ({@code MsgProp}). Terms and indexes of its entries are 0; the leader assigns
     * them.
     *
     * @param term the term to which the proposal is bound, or 0. Only the leader of that term appends a bound proposal,
     *     and no receiver forwards it. It has a message type of its own, which etcd ignores
     */
    record Propose(long to, long from, long term, List<Entry> entries) implements Message {
        public Propose {
            entries = List.copyOf(entries);
        }

        /** Creates a proposal that the leader of any term may append. */
        public Propose(long to, long from, List<Entry> entries) {
            this(to, from, 0, entries);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.propose(this);
        }
    }

    /** A request to make {@code from} the leader ({@code MsgTransferLeader}). */
    record TransferLeader(long to, long from, long term) implements Message {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.transferLeader(this);
        }
    }

    /**
     * The leader's request to campaign immediately, which transfers leadership to the receiver ({@code MsgTimeoutNow}).
     */
    record TimeoutNow(long to, long from, long term) implements Message {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.timeoutNow(this);
        }
    }

    /** A linearizable read forwarded to the leader ({@code MsgReadIndex}); the response has the same context. */
    record ReadIndex(long to, long from, Bytes context) implements Message {
        @Override
        public long term() {
            return 0;
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.readIndex(this);
        }
    }

    /** The index that must be applied before a linearizable read ({@code MsgReadIndexResp}). */
    record ReadIndexResponse(long to, long from, long term, long index, Bytes context) implements Message {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.readIndexResponse(this);
        }
    }
}
