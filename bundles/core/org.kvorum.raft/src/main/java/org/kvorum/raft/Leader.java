// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;

/** A member that leads. It is created for one term, with the state that only a leader has. */
final class Leader extends RoleBehavior {
    /**
     * If no voter takes over, the leader works for this many election timeouts before it asks again, because it takes
     * no proposals during a transfer.
     */
    private static final int RESTS = 3;

    /** One for each member, by id. */
    private final SortedMap<Long, Replica> replicas = new TreeMap<>();

    private final ReadQueue reads;

    /**
     * Reads that arrived before the first entry of this term was committed. Until then the leader does not know the
     * commit index (thesis, section 6.4).
     */
    private final List<Message.ReadIndex> earlyReads = new ArrayList<>();

    private long transferee;
    private int transferTicks;
    private boolean cutOff;
    private Set<Long> preferred = Set.of();

    /**
     * The voters that this leader has asked to take over because it cannot continue. They may be unable, too, so the
     * others are asked first.
     */
    private final Set<Long> askedToSucceed = new HashSet<>();

    /** The election timeouts that have passed since the last of them was asked. */
    private int rests;

    /** No new membership change is accepted before this index is applied: one at a time (thesis, section 4.1). */
    private long lastChangeIndex;

    private long uncommittedBytes;

    /** The last durable and the committed index at the last check of the own log. */
    private long checkedDurable;

    private long checkedCommit;

    Leader(Consensus consensus) {
        super(consensus);
        this.reads = new ReadQueue(consensus.id());
    }

    /**
     * Starts the term with an empty entry. When it commits, all earlier entries are committed too (paper, section 8).
     */
    void start() {
        trackMembers(consensus.log().lastIndex() + 1, /* active= */ false);
        heard(consensus.id()).accepted(consensus.log().durableIndex());
        // The entries that are not applied may contain a membership change. Waiting for all of them is cheaper than
        // searching.
        lastChangeIndex = consensus.log().lastIndex();
        append(EntryType.NORMAL, Bytes.EMPTY);
        broadcast();
    }

    @Override
    RaftRole kind() {
        return RaftRole.LEADER;
    }

    @Override
    long transferee() {
        return transferee;
    }

    // ------------------------------------------------------------ time

    @Override
    void tick() {
        if (transferee != 0
                && consensus.config().elections().electionTicks() / 2 <= ++transferTicks
                && cutOff
                && preferred.contains(transferee)) {
            // It may never catch up. The votes alone protect the committed entries; catching up (thesis, section 3.10)
            // only makes sure that the transferee wins.
            sendTimeoutNow(transferee);
        }
        if (consensus.timers().quorumTick()) {
            if (RESTS < ++rests) {
                askedToSucceed.clear();
                rests = 0;
            }
            long successor = isLogStuck() || consensus.declinesLeadership() ? successor() : 0;
            boolean deposed = consensus.config().elections().checkQuorum() && !checkQuorum();
            if (deposed || isLeaving()) {
                consensus.becomeFollower(consensus.term(), 0);
                return;
            }
            // The leadership transfer did not complete within an election timeout: abort it and remain the leader.
            transferee = 0;
            if (successor != 0) {
                transferTo(successor);
            }
        }
        if (isLeaving() && transferLeadership()) {
            consensus.becomeFollower(consensus.term(), 0);
            return;
        }
        sendHeartbeats();
        resignIfDeclining();
    }

    /**
     * Returns whether a quorum has responded since the last check (thesis, section 6.2), and starts the next period.
     */
    private boolean checkQuorum() {
        boolean reached = consensus.quorum().isReachedBy(id -> replica(id).isActive());
        replicas.forEach((id, replica) -> replica.setActive(id == consensus.id()));
        return reached;
    }

    void prefer(Set<Long> successors, boolean isCutOff) {
        cutOff = isCutOff;
        preferred = successors;
    }

    /** Own rule: starts a leadership transfer, if this member declines the leadership and no transfer is running. */
    void resignIfDeclining() {
        long successor = consensus.declinesLeadership() && transferee == 0 ? successor() : 0;
        if (successor != 0) {
            transferTo(successor);
        }
    }

    /**
     * Returns whether this leader was removed or demoted and has to stop (thesis, section 4.2.2). Own rule: it accepts
     * no proposals, but leads until another member can take over at the next heartbeat, for at most an election
     * timeout. If it stopped immediately, the others would wait for that timeout, without knowing that the change is
     * committed.
     */
    private boolean isLeaving() {
        return !consensus.membership().isVoter(consensus.id());
    }

    /**
     * Own rule: returns whether nothing became durable on this member for an election timeout, although a quorum of the
     * others has committed more. Its disk does not respond, so it cannot apply entries, and must not keep the others
     * from working.
     */
    private boolean isLogStuck() {
        var log = consensus.log();
        boolean stuck = log.durableIndex() == checkedDurable && checkedDurable < checkedCommit;
        checkedDurable = log.durableIndex();
        checkedCommit = log.committed();
        return stuck;
    }

    /**
     * Selects the next target of a leadership transfer; 0 if there is none. It has the longest log of the voters that
     * receive entries, have responded since the last quorum check, and were not tried yet. The preferred ones come
     * first. One of those is also the last resort if none receives entries.
     */
    private long successor() {
        long best = 0;
        long most = 0;
        int bestRank = 0;
        for (long voter : consensus.membership().voters()) {
            var member = replica(voter).status();
            if (voter != consensus.id()
                    && !askedToSucceed.contains(voter)
                    && member.recentlyActive()
                    && member.mode() != PeerStatus.Mode.SNAPSHOT) {
                int rank = (member.mode() == PeerStatus.Mode.REPLICATE ? 2 : 0) + (preferred.contains(voter) ? 1 : 0);
                if (bestRank < rank || (0 < rank && rank == bestRank && most < member.match())) {
                    best = voter;
                    bestRank = rank;
                    most = member.match();
                }
            }
        }
        if (best != 0) {
            askedToSucceed.add(best);
            rests = 0;
        }
        return best;
    }

    // ------------------------------------------------------------ proposals

    @Override
    Outcome propose(List<Bytes> payloads) {
        long bytes = 0;
        for (int i = 0; i < payloads.size(); i++) {
            bytes += payloads.get(i).length();
        }
        var outcome = admit(bytes, /* changesMembers= */ false);
        if (outcome == Outcome.ACCEPTED) {
            for (int i = 0; i < payloads.size(); i++) {
                append(EntryType.NORMAL, payloads.get(i));
            }
            broadcast();
        }
        return outcome;
    }

    @Override
    public Outcome propose(Message.Propose message) {
        List<Entry> entries = new ArrayList<>(message.entries().size());
        boolean changesMembers = false;
        for (var entry : message.entries()) {
            if (entry.type() == EntryType.NORMAL || (!changesMembers && isAllowed(entry))) {
                changesMembers |= entry.type() != EntryType.NORMAL;
                entries.add(entry);
            } else if (message.from() == consensus.id()) {
                return Outcome.CONF_CHANGE_REFUSED;
            } else {
                entries.add(Entry.normal(0, 0, Bytes.EMPTY));
            }
        }
        var outcome = admit(Entry.payloadBytes(entries), changesMembers);
        if (outcome == Outcome.ACCEPTED) {
            entries.forEach(entry -> append(entry.type(), entry.data()));
            broadcast();
        }
        return outcome;
    }

    private Outcome admit(long payloadBytes, boolean changesMembers) {
        if (isLeaving()) {
            // This member leads only until another one takes over.
            return Outcome.NOT_A_VOTER;
        }
        if (transferee != 0) {
            return Outcome.LEADER_TRANSFER;
        }
        // Writes must not keep a membership change out. Only one can be pending.
        if (!changesMembers && freeBytes() < payloadBytes) {
            return Outcome.TOO_MUCH_UNCOMMITTED;
        }
        uncommittedBytes += payloadBytes;
        return Outcome.ACCEPTED;
    }

    /** Returns the size of the largest proposal that fits. A lone one always does, and so does an empty one. */
    private long freeBytes() {
        long limit = consensus.config().backlog().maxUncommittedBytes();
        return limit == 0 || uncommittedBytes == 0 ? Long.MAX_VALUE : Math.max(0, limit - uncommittedBytes);
    }

    private boolean isAllowed(Entry entry) {
        if (awaitsApplied() || entry.type() != EntryType.CONF_CHANGE) {
            return false;
        }
        try {
            var change = RaftCodec.decodeConfChange(entry.data());
            consensus.membership().after(change);
            return true;
        } catch (WireFormatException | IllegalArgumentException e) {
            // Reject an invalid change now. Once committed, it would stop every member.
            return false;
        }
    }

    private void append(EntryType type, Bytes data) {
        var log = consensus.log();
        log.append(new Entry(consensus.term(), log.lastIndex() + 1, type, data));
        if (type != EntryType.NORMAL) {
            lastChangeIndex = log.lastIndex();
        }
    }

    @Override
    void applied(long payloadBytes) {
        // Entries of earlier leaders were never counted.
        uncommittedBytes = Math.max(0, uncommittedBytes - payloadBytes);
    }

    @Override
    boolean awaitsApplied() {
        return consensus.applyWindow().applied() < lastChangeIndex;
    }

    @Override
    void membershipChanged() {
        // A new member is probed with the last entry, so that there is something to send. It has had no time to
        // respond, so it counts as active in the next quorum check.
        trackMembers(consensus.log().lastIndex(), /* active= */ true);
        if (isLeaving()) {
            // The others must first learn that the change is committed, and apply it: see tick().
            consensus.timers().restartElection();
        }
        // With fewer voters, more entries may be committed already.
        if (!commit()) {
            replicas.values().forEach(Replica::offer);
        }
        if (!consensus.membership().isVoter(transferee)) {
            transferee = 0;
        }
    }

    /** Starts a leadership transfer to an up-to-date voter; returns whether there is one. */
    private boolean transferLeadership() {
        for (long voter : consensus.membership().voters()) {
            if (isUpToDate(voter)) {
                sendTimeoutNow(voter);
                return true;
            }
        }
        return false;
    }

    // ------------------------------------------------------------ replication

    /** Gives new members a replica that probes at {@code next}. Those that stay keep theirs, also when promoted. */
    private void trackMembers(long next, boolean active) {
        var members = new HashSet<>(consensus.membership().voters());
        members.addAll(consensus.membership().learners());
        replicas.keySet().retainAll(members);
        members.forEach(id -> replicas.putIfAbsent(id, new Replica(consensus, id, next, active)));
    }

    SortedMap<Long, PeerStatus> peers() {
        SortedMap<Long, PeerStatus> peers = new TreeMap<>();
        replicas.forEach((id, replica) -> peers.put(id, replica.status()));
        return peers;
    }

    /** Sends each member the entries that it can take, or at least the commit index. */
    private void broadcast() {
        for (var replica : replicas.values()) {
            replica.update();
            replica.offerAll();
        }
    }

    private void sendHeartbeats() {
        var context = reads.context();
        replicas.values().forEach(replica -> replica.heartbeat(context));
    }

    void entriesFetched() {
        replicas.values().forEach(Replica::offerAll);
    }

    /** The own log counts for the quorum only as far as it is durable (thesis, section 10.2.1). */
    @Override
    void logWritten() {
        var self = replicas.get(consensus.id());
        if (self != null && self.match() < consensus.log().durableIndex()) {
            self.raiseMatch(consensus.log().durableIndex());
            commit();
        }
    }

    /**
     * Advances the commit index to the highest entry on a quorum, if that entry is of this term: only then can no later
     * leader lack it (paper, section 5.4.2).
     */
    private boolean commit() {
        var log = consensus.log();
        long index = consensus.quorum().committed(id -> replica(id).match());
        if (index <= log.committed() || !log.matches(index, consensus.term())) {
            return false;
        }
        log.commitTo(index);
        broadcast();
        var early = List.copyOf(earlyReads);
        earlyReads.clear();
        early.forEach(this::readIndex);
        return true;
    }

    @Override
    public Outcome appendAccepted(Message.AppendAccepted message) {
        var replica = heard(message.from());
        if (replica.accepted(message.index())) {
            // A new commit index goes to all members. This one may have missed an earlier one while it was waiting.
            if (!commit() && replica.lacksCommit()) {
                replica.update();
            }
            replica.offerAll();
            if (message.from() == transferee && isUpToDate(transferee)) {
                sendTimeoutNow(transferee);
            }
        }
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome appendRejected(Message.AppendRejected message) {
        heard(message.from()).rejected(message);
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome heartbeatResponse(Message.HeartbeatResponse message) {
        heard(message.from()).heartbeatAnswered();
        reads.confirm(
                message.from(),
                message.context(),
                consensus.quorum(),
                read -> answerRead(read.index(), read.request()));
        return Outcome.ACCEPTED;
    }

    private Replica heard(long id) {
        var replica = replica(id);
        replica.setActive(true);
        return replica;
    }

    private Replica replica(long member) {
        return Objects.requireNonNull(replicas.get(member), "not a member");
    }

    @Override
    void unreachable(long id) {
        var member = replicas.get(id);
        if (member != null) {
            member.unreachable();
        }
        if (id == transferee && consensus.declinesLeadership()) {
            transferee = 0;
            resignIfDeclining();
        }
    }

    @Override
    void snapshotSent(long id, boolean arrived) {
        var member = replicas.get(id);
        if (member != null) {
            member.snapshotEnded(arrived);
        }
    }

    // ------------------------------------------------------------ transfer

    @Override
    public Outcome transferLeader(Message.TransferLeader message) {
        long to = message.from();
        if (!consensus.membership().isVoter(to)) {
            return Outcome.NOT_A_VOTER;
        }
        if (to == consensus.id() || to == transferee) {
            return Outcome.IGNORED;
        }
        transferTo(to);
        return Outcome.ACCEPTED;
    }

    private void transferTo(long voter) {
        // The transfer must complete within an election timeout (thesis, section 3.10).
        consensus.timers().restartElection();
        transferee = voter;
        transferTicks = 0;
        if (isUpToDate(voter)) {
            sendTimeoutNow(voter);
        } else {
            replica(voter).update();
        }
    }

    private boolean isUpToDate(long id) {
        return replica(id).match() == consensus.log().lastIndex();
    }

    private void sendTimeoutNow(long to) {
        consensus.outbox().send(new Message.TimeoutNow(to, consensus.id(), consensus.term()));
    }

    // ------------------------------------------------------------ reads

    @Override
    public Outcome readIndex(Message.ReadIndex request) {
        var log = consensus.log();
        if (log.term(log.committed()) != consensus.term()) {
            earlyReads.add(request);
        } else if (confirmsLeadership(request.from())) {
            answerRead(log.committed(), request);
        } else {
            reads.add(log.committed(), request);
            sendHeartbeats();
        }
        return Outcome.ACCEPTED;
    }

    /**
     * Own rule: returns whether the sender of a read and this member are a quorum. Then no round of heartbeats is
     * needed: the sender still followed this leader after the read had begun. For reads of others, this is not enough:
     * they may have begun after the request was sent. See docs/internals/decisions/0009.
     */
    private boolean confirmsLeadership(long from) {
        return consensus.quorum().isReachedBy(id -> id == consensus.id() || id == from);
    }

    private void answerRead(long index, Message.ReadIndex request) {
        if (request.from() == 0 || request.from() == consensus.id()) {
            consensus.addReadState(new ReadState(index, request.context()));
        } else {
            consensus
                    .outbox()
                    .send(new Message.ReadIndexResponse(
                            request.from(), consensus.id(), consensus.term(), index, request.context()));
        }
    }
}
