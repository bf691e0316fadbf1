// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.simulation;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftRole;
import org.kvorum.raft.RaftStatus;

/** Checks the rules that must always hold, using the complete history of all members. */
final class Invariants {
    private final Map<Long, Long> leaderOfTerm = new HashMap<>();
    private final Map<Position, Content> logs = new HashMap<>();
    private final Map<Ballot, Long> votes = new HashMap<>();
    private final TreeMap<Long, Committed> committed = new TreeMap<>();
    private final Map<Long, Long> stateAt = new HashMap<>();
    private final Map<Long, Disk> disks = new HashMap<>();

    private record Position(long index, long term) {}

    private record Content(Entry entry, long previousTerm) {}

    /** An entry, and the term in which a member first knew that it was committed. */
    private record Committed(Entry entry, long inTerm) {}

    private record Ballot(long voter, long term) {}

    void watch(long id, Disk disk) {
        disks.put(id, disk);
    }

    private Disk disk(long id) {
        return Objects.requireNonNull(disks.get(id));
    }

    /**
     * Log matching: if two entries have the same index and term, they are equal, and so are all entries before them.
     */
    void appended(long previousTerm, Entry entry) {
        var content = new Content(entry, previousTerm);
        var known = logs.putIfAbsent(new Position(entry.index(), entry.term()), content);
        check(known == null || known.equals(content), () -> content + " but also " + known);
    }

    /** State-machine safety: all members have the same committed entry at an index, and it never changes. */
    void committed(Entry entry, long inTerm) {
        var known = committed.putIfAbsent(entry.index(), new Committed(entry, inTerm));
        check(known == null || known.entry().equals(entry), () -> "committed " + entry + " but also " + known);
    }

    /** A leader commits only up to an entry of its own term that a quorum of the voters has synced. */
    void leaderCommitted(Entry entry, RaftStatus leader) {
        var voters = leader.confState().voters();
        long copies = voters.stream().filter(id -> disk(id).has(entry)).count();
        check(
                entry.term() == leader.hardState().term() && voters.size() < 2 * copies,
                () -> "committed " + entry + " with " + copies + " synced copies: " + leader);
    }

    /** A leader appends a membership change only after it has applied all earlier ones. */
    void changeAppended(Entry change, Collection<Entry> unapplied) {
        check(
                unapplied.stream().allMatch(entry -> entry.type() == EntryType.NORMAL),
                () -> "appended " + change + " before an earlier change was applied: " + unapplied);
    }

    /** Members with the same applied index have the same state. */
    void applied(StateMachine state) {
        var known = stateAt.putIfAbsent(state.applied(), state.hash());
        check(known == null || known == state.hash(), () -> "two states at " + state.applied());
    }

    /**
     * Election safety and leader completeness: a term has at most one leader, and it has all entries that were
     * committed in earlier terms. Its own vote is durable.
     */
    void leads(SimulatedMember member) {
        long term = member.status().hardState().term();
        var known = leaderOfTerm.putIfAbsent(term, member.id());
        check(known == null || known == member.id(), () -> "leaders " + member.id() + ", " + known + " in " + term);
        if (known == null) {
            var own = votes.get(new Ballot(member.id(), term));
            check(own != null && own == member.id(), () -> "leader of " + term + " but its durable vote is " + own);
            for (var earlier : committed.descendingMap().values()) {
                if (earlier.inTerm() < term) {
                    var entry = earlier.entry();
                    check(
                            member.viewTerm(entry.index()) == entry.term(),
                            () -> "leader of " + term + " lacks " + entry + " committed in " + earlier.inTerm() + ": "
                                    + member.status());
                    // Because of log matching, the entries before it need no check.
                    break;
                }
            }
        }
    }

    /**
     * A member votes for at most one candidate in a term, even after a restart, and sends the vote only after it is
     * durable. Likewise, it accepts an append only after the term and the entries are durable.
     */
    void sent(Message message) {
        if (message instanceof Message.VoteResponse vote && vote.granted() && !vote.preVote()) {
            var known = votes.get(new Ballot(vote.from(), vote.term()));
            check(known != null && known == vote.to(), () -> "vote " + vote + " but durable is " + known);
        } else if (message instanceof Message.AppendAccepted accepted) {
            var disk = disk(accepted.from());
            check(
                    accepted.term() <= disk.hardState().term() && accepted.index() <= disk.lastIndex(),
                    () -> accepted + " but durable are " + disk.hardState() + " and index " + disk.lastIndex());
        }
    }

    /** Records a durable vote. */
    void voted(long id, HardState state) {
        if (state.vote() != 0) {
            var known = votes.putIfAbsent(new Ballot(id, state.term()), state.vote());
            check(known == null || known == state.vote(), () -> "second vote " + state + " after " + known);
        }
    }

    /**
     * The commit index and the applied index of a running member never decrease, and only committed entries are
     * applied.
     */
    void progressed(SimulatedMember member, long commitBefore) {
        var status = member.status();
        check(commitBefore <= status.hardState().commit(), () -> "commit went back from " + commitBefore);
        check(status.applied() <= status.hardState().commit(), () -> "applied beyond the commit: " + status);
        if (status.softState().role() == RaftRole.LEADER) {
            leads(member);
        }
        if (status.softState().role() != RaftRole.FOLLOWER) {
            knowsVoters(member, status);
        }
    }

    /** Quorums that are two changes apart need not share a voter, so no leader or candidate may be that far behind. */
    private static void knowsVoters(SimulatedMember member, RaftStatus status) {
        var unapplied = member.viewAfter(status.applied()).stream()
                .filter(entry -> entry.type() != EntryType.NORMAL)
                .toList();
        check(unapplied.size() < 2, () -> "counts votes before it has applied " + unapplied + ": " + status);
    }

    /** Linearizability: a read sees everything that any member knew to be committed when the read started. */
    void read(long committedBefore, long index) {
        check(committedBefore <= index, () -> "read at " + index + " although " + committedBefore + " was committed");
    }

    long lastCommitted() {
        return committed.isEmpty() ? 0 : committed.lastKey();
    }

    List<Entry> committedEntries() {
        return committed.values().stream().map(Committed::entry).toList();
    }

    int terms() {
        return leaderOfTerm.size();
    }

    private static void check(boolean holds, java.util.function.Supplier<String> message) {
        if (!holds) {
            throw new AssertionError(message.get());
        }
    }
}
