// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.bytes.Bytes;

/** A member that follows a leader, or waits for one. */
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
        } else if (log.matches(message.previousIndex(), message.previousTerm())) {
            accept(message);
        } else {
            reject(message);
        }
        return Outcome.ACCEPTED;
    }

    /** Takes the entries. Any after them may differ from the leader's, so they are not committed (paper, figure 2). */
    private void accept(Message.Append message) {
        var entries = message.entries();
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).index() != message.previousIndex() + 1 + i) {
                throw new AssertionError("the entries after index " + message.previousIndex() + " are not consecutive");
            }
            consensus.log().append(entries.get(i));
        }
        long last = message.previousIndex() + entries.size();
        consensus.log().commitTo(Math.min(message.commit(), last));
        answer(message.from(), last);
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

    /** Responds with the commit index in every case: up to there, the log agrees with the leader's. */
    @Override
    public Outcome installSnapshot(Message.InstallSnapshot message) {
        heard(message.from());
        var log = consensus.log();
        var snapshot = message.snapshot();
        log.requireNoConflict(snapshot.index(), snapshot.term());
        var outcome = log.committed() < snapshot.index() ? catchUpTo(snapshot) : Outcome.IGNORED;
        answer(message.from(), log.committed());
        return outcome;
    }

    private Outcome catchUpTo(Snapshot snapshot) {
        var membership = snapshot.confState().validated();
        if (!membership.contains(consensus.id())) {
            // The snapshot predates the addition of this member.
            return Outcome.IGNORED;
        }
        if (consensus.log().matches(snapshot.index(), snapshot.term())) {
            // The entries after it must stay, because they may be acknowledged (paper, section 7).
            consensus.log().commitTo(snapshot.index());
            return Outcome.IGNORED;
        }
        consensus.log().install(snapshot);
        consensus.restoreMembership(snapshot.index(), membership);
        return Outcome.ACCEPTED;
    }

    private void heard(long from) {
        consensus.timers().restartElection();
        consensus.setLeader(from);
    }
}
