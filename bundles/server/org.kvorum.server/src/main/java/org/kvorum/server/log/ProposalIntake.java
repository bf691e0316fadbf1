// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.Message;
import org.kvorum.raft.Outcome;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftRole;

/**
 * Collects the proposals of this member and those that other members have forwarded, and passes them to Raft in
 * batches. So a busy cluster writes and sends a few large pieces instead of many small ones. Without a leader,
 * proposals wait for the next one, up to a limit. They also wait while this leader has too many unapplied entries, and
 * while earlier ones may have to be proposed again.
 *
 * <p>All methods except {@link #add(Proposal)} must be called on the loop of the consensus.
 */
final class ProposalIntake {
    /** A follower forwards proposals in messages of about this size, because each needs a network buffer. */
    static final int MESSAGE_BYTES = 1 << 20;

    /** The most forwarded proposals that may wait here. */
    private static final int PASSED_ON_MAX = 4096;

    /** The most proposals of this member, and their most bytes, that may wait for a leader. */
    private static final int STRANDED_MAX = 50_000;

    private static final long STRANDED_BYTES_MAX = 64L << 20;

    /** How often a forwarded membership change is tried, once a tick, while another change is in progress. */
    private static final int ATTEMPTS_MAX = 20;

    private final long memberId;
    private final Raft raft;
    private final long passedOnBytesMax;
    private final LongPredicate acceptsBound;

    /** The memory of the forwarded proposals that have arrived or were stranded since they were last given to Raft. */
    private long passedOnBytes;

    private long strandedForOthersBytes;

    private final ConcurrentLinkedQueue<Proposal> incoming = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean due = new AtomicBoolean();
    private final ArrayDeque<Message.Propose> passedOn = new ArrayDeque<>();

    /** Proposals that no leader could take yet, oldest first. */
    private final ArrayDeque<Proposal> stranded = new ArrayDeque<>();

    /**
     * Proposals that others sent to this member while it was the leader. If it no longer is, it forwards them to the
     * next leader, unless they are bound to a term: their origins propose those again.
     */
    private final ArrayDeque<Message.Propose> strandedForOthers = new ArrayDeque<>();

    /** Forwarded membership changes that arrived before this leader has applied the previous change. */
    private final ArrayDeque<Postponed> postponed = new ArrayDeque<>();

    private record Postponed(Message.Propose message, int attempts) {}

    ProposalIntake(long memberId, Raft raft, long passedOnBytesMax, LongPredicate acceptsBound) {
        this.acceptsBound = acceptsBound;
        this.passedOnBytesMax = passedOnBytesMax;
        this.memberId = memberId;
        this.raft = raft;
    }

    /**
     * Adds a proposal of this member; any thread. Returns whether the caller must schedule {@link #give}: only the
     * first call after each run returns true.
     */
    boolean add(Proposal proposal) {
        incoming.add(proposal);
        return !due.get() && due.compareAndSet(false, true);
    }

    /** Adds a proposal that another member has forwarded. Drops it if too many wait. */
    void add(Message.Propose message) {
        // Writes must not keep a membership change out.
        int factor = isPlain(message) ? 1 : 2;
        if (passedOn.size() < factor * PASSED_ON_MAX
                && passedOnBytes + strandedForOthersBytes < factor * passedOnBytesMax) {
            passedOn.add(message);
            passedOnBytes += Entry.heapBytes(message.entries());
        }
    }

    /** Adds proposals that an election has lost, ahead of all that wait. */
    void addLost(List<? extends Proposal> lost) {
        for (int i = lost.size() - 1; 0 <= i; i--) {
            stranded.addFirst(lost.get(i));
        }
        due.set(true);
    }

    private static boolean isPlain(Message.Propose message) {
        return message.entries().stream().allMatch(entry -> entry.type() == EntryType.NORMAL);
    }

    /** Drops the waiting proposals that have timed out: the memory budget no longer counts them. */
    void dropUnwanted() {
        incoming.removeIf(proposal -> proposal instanceof Proposal.Tracked && dropIfUnwanted(proposal));
    }

    /** A write must not take effect after its client has given up, and may have written something newer. */
    private static boolean dropIfUnwanted(Proposal proposal) {
        boolean unwanted = !proposal.isWanted();
        if (unwanted) {
            proposal.dropped(ErrorCode.TIMEOUT);
        }
        return unwanted;
    }

    /** Returns whether new proposals have arrived since the last {@link #give}. */
    boolean isDue() {
        return due.get() || !passedOn.isEmpty();
    }

    /** Returns whether proposals wait for a leader or for a retry. */
    boolean isStranded() {
        return !stranded.isEmpty() || !strandedForOthers.isEmpty() || !postponed.isEmpty();
    }

    /** Passes all proposals to Raft. */
    void give() {
        // Clear before reading the queue: later proposals are either seen below or schedule the next run.
        due.set(false);
        if (raft.softState().leader() != 0) {
            strandedForOthers.descendingIterator().forEachRemaining(passedOn::addFirst);
            strandedForOthers.clear();
            strandedForOthersBytes = 0;
        }
        passedOnBytes = 0;
        long term = raft.hardState().term();
        var own = new ArrayList<Proposal>();
        for (var proposal = stranded.poll(); proposal != null; proposal = stranded.poll()) {
            own.add(proposal);
        }
        for (var proposal = incoming.poll(); proposal != null; proposal = incoming.poll()) {
            own.add(proposal);
        }
        own.removeIf(ProposalIntake::dropIfUnwanted);
        holdBack(own, term);
        var others = takePassedOn(term);
        long leader = raft.softState().leader();
        if (leader != 0 && leader != memberId) {
            forward(own);
        } else if (!own.isEmpty() || !others.isEmpty()) {
            give(own, others);
        }
    }

    /** Keeps the order of the writes across an election. An alarm does not wait for that. */
    private void holdBack(List<Proposal> own, long term) {
        for (var proposal : own) {
            if (proposal instanceof Proposal.Tracked first) {
                if (first.proposals().isUndecidedBefore(term)) {
                    strand(own.stream()
                            .filter(Proposal.Tracked.class::isInstance)
                            .toList());
                    own.removeIf(Proposal.Tracked.class::isInstance);
                }
                return;
            }
        }
    }

    private void forward(List<Proposal> own) {
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < own.size(); i++) {
            bytes += own.get(i).data().length();
            if (MESSAGE_BYTES <= bytes || i + 1 == own.size()) {
                give(own.subList(from, i + 1), List.of());
                from = i + 1;
                bytes = 0;
            }
        }
    }

    /**
     * Returns the forwarded proposals that can be part of the batch. Passes the others to Raft one by one, except those
     * that are bound to a term which this member does not lead.
     */
    private List<Message.Propose> takePassedOn(long term) {
        var plain = new ArrayList<Message.Propose>(passedOn.size());
        boolean leading = raft.softState().role() == RaftRole.LEADER;
        for (int i = postponed.size(); 0 < i; i--) {
            var again = postponed.remove();
            step(again.message(), again.attempts() + 1, leading);
        }
        for (var message = passedOn.poll(); message != null; message = passedOn.poll()) {
            if (message.term() != 0 && !(leading && message.term() == term)) {
                continue;
            }
            if (leading && isPlain(message)) {
                plain.add(message);
            } else {
                step(message, 1, leading);
            }
        }
        return plain;
    }

    private void step(Message.Propose message, int attempt, boolean leading) {
        // Pass it on as a proposal of this member: Raft then returns a rejection, instead of appending an empty entry.
        var outcome = raft.step(
                leading ? new Message.Propose(memberId, memberId, message.term(), message.entries()) : message);
        if (isForAnotherLeader(outcome)) {
            strand(message);
        } else if (outcome == Outcome.CONF_CHANGE_REFUSED && attempt < ATTEMPTS_MAX) {
            postponed.add(new Postponed(message, attempt));
        }
    }

    /**
     * Passes on as many proposals as Raft accepts. Those of this member come first: their budget is only a part of
     * Raft's limit, so they cannot keep the others out.
     */
    private void give(List<Proposal> allOwn, List<Message.Propose> allOthers) {
        var own = allOwn;
        var others = allOthers;
        int piece = own.size() + others.size();
        while (!own.isEmpty() || !others.isEmpty()) {
            int ofOwn = Math.min(piece, own.size());
            int ofOthers = Math.min(piece - ofOwn, others.size());
            var outcome = propose(own.subList(0, ofOwn), others.subList(0, ofOthers));
            if (outcome == Outcome.ACCEPTED) {
                own = own.subList(ofOwn, own.size());
                others = others.subList(ofOthers, others.size());
            } else if (outcome == Outcome.TOO_MUCH_UNCOMMITTED && 1 < piece) {
                piece /= 2;
            } else if (outcome == Outcome.TOO_MUCH_UNCOMMITTED || isForAnotherLeader(outcome)) {
                strand(own);
                others.forEach(this::strand);
                return;
            } else {
                own.forEach(proposal -> proposal.dropped(ErrorCode.PROPOSAL_DROPPED));
                return;
            }
        }
    }

    private Outcome propose(List<Proposal> own, List<Message.Propose> others) {
        var entries = new ArrayList<Entry>(own.size());
        own.forEach(proposal -> entries.add(Entry.normal(0, 0, proposal.data())));
        others.forEach(message -> entries.addAll(message.entries()));
        long term = raft.hardState().term();
        long leader = raft.softState().leader();
        boolean bound = leader == memberId || (leader != 0 && acceptsBound.test(leader));
        var outcome = raft.step(new Message.Propose(memberId, memberId, bound ? term : 0, entries));
        if (outcome == Outcome.ACCEPTED) {
            own.forEach(proposal -> proposal.proposed(term, bound));
        }
        return outcome;
    }

    private static boolean isForAnotherLeader(Outcome outcome) {
        return outcome == Outcome.NO_LEADER || outcome == Outcome.LEADER_TRANSFER;
    }

    /** Keeps the oldest proposals, up to the limits. */
    private void strand(List<Proposal> own) {
        long bytes = 0;
        for (var proposal : own) {
            bytes += proposal.data().length();
            if (stranded.size() < STRANDED_MAX && bytes <= STRANDED_BYTES_MAX) {
                stranded.add(proposal);
            } else {
                proposal.dropped(ErrorCode.TOO_MANY_REQUESTS);
            }
        }
    }

    private void strand(Message.Propose message) {
        if (strandedForOthers.size() < PASSED_ON_MAX) {
            strandedForOthers.add(message);
            strandedForOthersBytes += Entry.heapBytes(message.entries());
        }
    }
}
