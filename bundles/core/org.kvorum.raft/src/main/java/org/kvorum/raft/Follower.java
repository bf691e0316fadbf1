// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.bytes.Bytes;

/**
 * A member that follows a leader, or waits for one.
 *
 * <p>The responses to appends and snapshots follow etcd-io/raft.
 */
final class Follower extends RoleBehavior {
    Follower(Consensus consensus) {
        super(consensus);
    }

    @Override
    RaftRole kind() {
        return RaftRole.FOLLOWER;
    }

    @Override
    void tick() {
        consensus.elections().tick();
    }

    @Override
    Outcome propose(List<Bytes> payloads) {
        List<Entry> entries = new ArrayList<>(payloads.size());
        payloads.forEach(payload -> entries.add(Entry.normal(0, 0, payload)));
        return forward(consensus.id(), 0, entries);
    }

    @Override
    public Outcome propose(Message.Propose message) {
        if (message.term() != 0 && message.from() != consensus.id()) {
            return Outcome.IGNORED;
        }
        return forward(message.from(), message.term(), message.entries());
    }

    private Outcome forward(long from, long term, List<Entry> entries) {
        if (consensus.leader() == 0) {
            return Outcome.NO_LEADER;
        }

        consensus.outbox().send(new Message.Propose(consensus.leader(), from, term, entries));
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome transferLeader(Message.TransferLeader message) {
        if (consensus.leader() == 0) {
            return Outcome.NO_LEADER;
        }
        consensus.outbox().send(new Message.TransferLeader(consensus.leader(), message.from(), consensus.term()));
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome readIndex(Message.ReadIndex message) {
        if (consensus.leader() == 0) {
            return Outcome.NO_LEADER;
        }
        consensus.outbox().send(new Message.ReadIndex(consensus.leader(), message.from(), message.context()));
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome readIndexResponse(Message.ReadIndexResponse message) {
        consensus.addReadState(new ReadState(message.index(), message.context()));
        return Outcome.ACCEPTED;
    }

    @Override
    Outcome forgetLeader() {

        if (consensus.leader() == 0) {
            return Outcome.IGNORED;
        }
        consensus.setLeader(0);
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome timeoutNow(Message.TimeoutNow message) {
        return consensus.declinesLeadership()
                ? Outcome.IGNORED
                : consensus.elections().campaign(Elections.Kind.TRANSFER);
    }

    @Override
    public Outcome append(Message.Append message) {
        heard(message.from());
        var log = consensus.log();
        log.requireNoConflict(message.previousIndex(), message.previousTerm());
        if (message.previousIndex() < log.committed()) {
            message.entries().forEach(log::requireNoConflict);
            // An old message. All committed entries agree with the leader's log, so report those. A second
            // leader of this term, elected by rolled-back members, looks the same: it must send them for a comparison.
            boolean unchecked = message.commit() < log.committed() && log.matches(log.committed(), consensus.term());
            long checked = Math.min(
                    log.committed(), message.previousIndex() + message.entries().size());
            answer(message.from(), unchecked ? checked : log.committed());
        } else if (log.follow(message.previousIndex(), message.previousTerm(), message.entries(), message.commit())) {
            answer(message.from(), message.previousIndex() + message.entries().size());
        } else {
            reject(message);
        }
        return Outcome.ACCEPTED;
    }

    private void answer(long to, long index) {
        consensus.outbox().sendAfterAppend(new Message.AppendAccepted(to, consensus.id(), consensus.term(), index));
    }

    /**
     * Rejects an append, with a hint where the logs may agree. The hint skips all entries of terms that the leader does
     * not have there (paper, end of section 5.3).
     */
    private void reject(Message.Append message) {
        var log = consensus.log();
        long hint =
                log.lastIndexWithTermUpTo(Math.min(message.previousIndex(), log.lastIndex()), message.previousTerm());
        consensus
                .outbox()
                .sendAfterAppend(new Message.AppendRejected(
                        message.from(),
                        consensus.id(),
                        consensus.term(),
                        message.previousIndex(),
                        hint,
                        log.term(hint)));
    }

    @Override
    public Outcome heartbeat(Message.Heartbeat message) {
        heard(message.from());
        consensus.log().commitTo(message.commit());
        consensus
                .outbox()
                .send(new Message.HeartbeatResponse(
                        message.from(), consensus.id(), consensus.term(), message.context()));
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome installSnapshot(Message.InstallSnapshot message) {
        heard(message.from());
        boolean restored = restore(message.snapshot());
        answer(
                message.from(),
                restored ? consensus.log().lastIndex() : consensus.log().committed());
        return restored ? Outcome.ACCEPTED : Outcome.IGNORED;
    }

    private boolean restore(Snapshot snapshot) {
        var log = consensus.log();
        if (snapshot.index() <= log.committed()) {
            log.requireNoConflict(snapshot.index(), snapshot.term());
            return false;
        }
        var membership = snapshot.confState().validated();
        if (!membership.contains(consensus.id())) {
            // Ignore a snapshot from before this member was added: without this member in the membership, it would not
            // know that it belongs to the cluster.
            return false;
        }
        if (log.matches(snapshot.index(), snapshot.term())) {
            // The entries are in the log already and only have to be committed.
            log.commitTo(snapshot.index());
            return false;
        }
        log.restore(snapshot);
        consensus.restoreMembership(snapshot.index(), membership);
        return true;
    }

    private void heard(long from) {
        consensus.timers().restartElection();
        consensus.setLeader(from);
    }
}
