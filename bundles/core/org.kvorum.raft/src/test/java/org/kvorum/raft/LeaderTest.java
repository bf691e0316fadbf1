// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.raft.Node.config;
import static org.kvorum.raft.Node.entry;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Message.Append;
import org.kvorum.raft.Message.AppendAccepted;
import org.kvorum.raft.Message.Heartbeat;
import org.kvorum.raft.Message.HeartbeatResponse;
import org.kvorum.raft.Message.Propose;
import org.kvorum.raft.Message.ReadIndex;
import org.kvorum.raft.Message.ReadIndexResponse;
import org.kvorum.raft.Message.TimeoutNow;

class LeaderTest {
    private static final ConfChange ADD = new ConfChange(0, ConfChangeType.ADD_NODE, 5, Bytes.EMPTY);

    private final Node node = new Node(config().withBacklog(10, 1000)).leading();
    private final Raft raft = node.raft;

    private void accept(long from, long index) {
        node.step(new AppendAccepted(1, from, 6, index));
    }

    private Outcome propose(int bytes) {
        return raft.propose(List.of(Bytes.wrap(new byte[bytes])));
    }

    /** Lets time pass in which member 2 responds; returns whether it was asked to campaign. */
    private boolean asksWithin(int ticks) {
        boolean asked = false;
        for (int i = 0; i < ticks; i++) {
            raft.tick();
            asked |= node.step(new HeartbeatResponse(1, 2, 6, Bytes.EMPTY)).contains(new TimeoutNow(2, 1, 6));
        }
        return asked;
    }

    @ParameterizedTest
    @CsvSource({"2, true, true", "3, true, false", "2, false, false"})
    void cutOffLeaderWaitsHalfATimeoutForAPreferredVoter(long preferred, boolean cutOff, boolean asked) {
        raft.preferSuccessors(Set.of(preferred), cutOff);
        raft.transferLeadership(2);
        assertThat(asksWithin(4)).isFalse();
        assertThat(asksWithin(1)).isEqualTo(asked);
    }

    /** Member 2 has the log up to entry 3. */
    @ParameterizedTest
    @CsvSource({
        "4, '', 0, 3",
        "3, '', 0, 2",
        "2, '', 0, 2",
        "2, '', 3, 3",
        "4, '', 2, 2",
        "2, 2,  2, 3",
        "2, 23, 3, 3",
        "2, 23, 0, 0"
    })
    void successorIsChosenByModeThenPreferenceThenLog(long matchOf3, String probed, long preferred, long successor) {
        accept(2, 3);
        accept(3, matchOf3);
        probed.chars().forEach(digit -> raft.reportUnreachable(digit - '0'));
        raft.preferSuccessors(Set.of(preferred), false);
        raft.declineLeadership(true);
        assertThat(raft.status().transferee()).isEqualTo(successor);
    }

    @Test
    void decliningLeaderAsksAsSoonAsItCanAndThenRests() {
        raft.declineLeadership(true);
        accept(2, 5);
        assertThat(asksWithin(1)).isTrue();
        assertThat(asksWithin(39)).isFalse();
        assertThat(asksWithin(1)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, 2, 3", "true, 3, 2", "false, 2, 2"})
    void decliningLeaderSkipsAnUnreachableTransferee(boolean declines, long unreachable, long transferee) {
        accept(2, 5);
        accept(3, 5);
        raft.transferLeadership(2);
        raft.declineLeadership(declines);
        raft.reportUnreachable(unreachable);
        assertThat(raft.status().transferee()).isEqualTo(transferee);
    }

    @Test
    void idleLogIsNotStuck() {
        accept(2, 5);
        assertThat(asksWithin(30)).isFalse();
    }

    @Test
    void transferSendsMissingEntriesAndEndsWithTheRemovalOfItsTarget() {
        accept(2, 4);
        raft.reportUnreachable(2);
        assertThat(raft.transferLeadership(2)).isEqualTo(Outcome.ACCEPTED);
        assertThat(node.flush()).containsExactly(new Append(2, 1, 6, 4, 4, node.log.entries(5, 6, 0), 0));
        node.change(ConfChangeType.REMOVE_NODE, 4);
        assertThat(propose(1)).isEqualTo(Outcome.LEADER_TRANSFER);
        node.change(ConfChangeType.REMOVE_NODE, 2);
        assertThat(propose(1)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void removedLeaderWaitsOneTimeoutForAnUpToDateVoter() {
        node.tick(5);
        node.change(ConfChangeType.REMOVE_NODE, 1);
        accept(2, 4);
        accept(3, 4);
        assertThat(propose(1)).isEqualTo(Outcome.NOT_A_VOTER);
        node.tick(9);
        assertThat(node.role()).isEqualTo(RaftRole.LEADER);
        node.tick(1);
        assertThat(node.role()).isEqualTo(RaftRole.FOLLOWER);
    }

    @Test
    void fullBacklogAdmitsOnlyAMembershipChange() {
        accept(2, 5);
        raft.applied(5);
        assertThat(List.of(propose(6), propose(4))).containsOnly(Outcome.ACCEPTED);
        assertThat(propose(1)).isEqualTo(Outcome.TOO_MUCH_UNCOMMITTED);
        assertThat(raft.step(new Propose(1, 2, List.of(entry(0, 0))))).isEqualTo(Outcome.TOO_MUCH_UNCOMMITTED);
        assertThat(raft.proposeConfChange(ADD)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void onlyOneChangeOfABatchCountsAndIsPendingUntilApplied() {
        accept(2, 5);
        raft.applied(4);
        var change = new Entry(0, 0, EntryType.CONF_CHANGE, RaftCodec.encode(ADD));
        var invalid = new Entry(0, 0, EntryType.CONF_CHANGE, Bytes.wrap(new byte[] {-1}));
        node.step(new Propose(1, 2, List.of(invalid, change, change)));
        assertThat(node.log.entries(6, 9, 999))
                .extracting(Entry::type)
                .containsExactly(EntryType.NORMAL, EntryType.CONF_CHANGE, EntryType.NORMAL);
        accept(2, 8);
        raft.applied(6);
        assertThat(raft.awaitsApplied()).isTrue();
        assertThat(raft.proposeConfChange(ADD)).isEqualTo(Outcome.CONF_CHANGE_REFUSED);
        raft.applied(7);
        assertThat(raft.awaitsApplied()).isFalse();
        assertThat(raft.proposeConfChange(ADD)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void earlyReadIsAnsweredOnce() {
        var response = new ReadIndexResponse(2, 1, 6, 5, Bytes.EMPTY);
        assertThat(node.step(new ReadIndex(1, 2, Bytes.EMPTY))).isEmpty();
        assertThat(node.step(new AppendAccepted(1, 2, 6, 5))).contains(response);
        propose(1);
        node.flush();
        assertThat(node.step(new AppendAccepted(1, 2, 6, 6))).hasOnlyElementsOfType(Append.class);
    }

    @Test
    void transferHasAWholeElectionTimeout() {
        node.tick(5);
        accept(3, 5);
        raft.transferLeadership(2);
        node.tick(9);
        assertThat(propose(1)).isEqualTo(Outcome.LEADER_TRANSFER);
        node.tick(1);
        assertThat(propose(1)).isEqualTo(Outcome.ACCEPTED);
    }

    /** Otherwise two changes could be in progress, and their quorums need not overlap. */
    @Test
    void newLeaderWaitsForAnUncommittedChangeOfItsPredecessor() {
        var heir = new Node();
        heir.step(new Append(1, 2, 5, 4, 4, List.of(new Entry(5, 5, EntryType.CONF_CHANGE, RaftCodec.encode(ADD))), 4));
        heir.raft.applied(4);
        heir.leading();
        var removal = new ConfChange(0, ConfChangeType.REMOVE_NODE, 3, Bytes.EMPTY);
        assertThat(heir.raft.proposeConfChange(removal)).isEqualTo(Outcome.CONF_CHANGE_REFUSED);
        heir.step(new AppendAccepted(1, 2, 6, 6));
        assertThat(heir.raft.proposeConfChange(removal)).isEqualTo(Outcome.CONF_CHANGE_REFUSED);
        heir.raft.applyConfChange(ADD);
        heir.raft.applied(5);
        assertThat(heir.raft.proposeConfChange(removal)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void lastVoterCannotBeRemoved() {
        accept(2, 5);
        raft.applied(5);
        node.change(ConfChangeType.REMOVE_NODE, 2);
        node.change(ConfChangeType.REMOVE_NODE, 3);
        assertThat(raft.proposeConfChange(new ConfChange(0, ConfChangeType.REMOVE_NODE, 1, Bytes.EMPTY)))
                .isEqualTo(Outcome.CONF_CHANGE_REFUSED);
    }

    @Test
    void learnerNeitherCommitsNorKeepsTheLeader() {
        accept(4, 5);
        assertThat(raft.hardState().commit()).isZero();
        node.tick(10);
        assertThat(raft.softState()).isEqualTo(new SoftState(0, RaftRole.FOLLOWER));
        assertThat(raft.hardState()).isEqualTo(new HardState(6, 1, 0));
    }

    @Test
    void demotedLeaderTransfersLeadership() {
        accept(2, 5);
        node.change(ConfChangeType.ADD_LEARNER_NODE, 1);
        assertThat(propose(1)).isEqualTo(Outcome.NOT_A_VOTER);
        assertThat(asksWithin(1)).isTrue();
        assertThat(node.role()).isEqualTo(RaftRole.FOLLOWER);
    }

    @Test
    void slowLogIsNotStuck() {
        var writes = new ArrayDeque<Ready>();
        for (long index = 6; index < 12; index++) {
            propose(0);
            writes.add(raft.ready());
            raft.step(new AppendAccepted(1, 2, 6, index));
            raft.step(new AppendAccepted(1, 3, 6, index));
        }
        for (var write : writes) {
            raft.appended(write);
            raft.step(new HeartbeatResponse(1, 2, 6, Bytes.EMPTY));
            node.tick(10);
            assertThat(raft.status().transferee()).isZero();
        }
    }

    /** The others cannot commit either, so none of them would be a better leader. */
    @Test
    void logIsNotStuckWhileNothingElseCommits() {
        accept(2, 5);
        propose(1);
        for (int i = 0; i < 30; i++) {
            raft.step(new HeartbeatResponse(1, 2, 6, Bytes.EMPTY));
            raft.tick();
            assertThat(raft.status().transferee()).isZero();
        }
    }

    @Test
    void refusedProposalIsNotAppended() {
        raft.transferLeadership(2);
        assertThat(propose(1)).isEqualTo(Outcome.LEADER_TRANSFER);
        assertThat(raft.step(new Propose(1, 2, List.of(entry(0, 0))))).isEqualTo(Outcome.LEADER_TRANSFER);
        assertThat(node.log.lastIndex()).isEqualTo(5);
    }

    @Test
    void backlogShrinksOnlyByWhatIsApplied() {
        accept(2, 5);
        raft.applied(5);
        propose(4);
        accept(2, 6);
        propose(6);
        raft.applied(6);
        assertThat(propose(5)).isEqualTo(Outcome.TOO_MUCH_UNCOMMITTED);
        assertThat(propose(4)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void onlyAVoterIsATransferee() {
        assertThat(raft.transferLeadership(4)).isEqualTo(Outcome.NOT_A_VOTER);
        assertThat(raft.transferLeadership(2)).isEqualTo(Outcome.ACCEPTED);
        assertThat(raft.transferLeadership(2)).isEqualTo(Outcome.IGNORED);
        node.change(ConfChangeType.ADD_LEARNER_NODE, 2);
        assertThat(raft.status().transferee()).isZero();
    }

    @Test
    void decliningLeaderKeepsItsTransfereeForATimeout() {
        accept(2, 5);
        accept(3, 5);
        raft.transferLeadership(3);
        raft.declineLeadership(true);
        assertThat(raft.status().transferee()).isEqualTo(3);
        node.tick(9);
        raft.reportUnreachable(4);
        assertThat(raft.status().transferee()).isEqualTo(3);
    }

    @Test
    void restOfADecliningLeaderBeginsWithItsLastRequest() {
        accept(2, 5);
        assertThat(asksWithin(20)).isFalse();
        raft.declineLeadership(true);
        assertThat(asksWithin(1)).isTrue();
        assertThat(asksWithin(38)).isFalse();
    }

    @Test
    void silentVoterIsNoSuccessor() {
        accept(2, 4);
        accept(3, 5);
        asksWithin(10);
        raft.declineLeadership(true);
        assertThat(raft.status().transferee()).isEqualTo(2);
    }

    @Test
    void receiverOfASnapshotIsNoSuccessor() {
        accept(3, 5);
        node.log.createSnapshot(5, Node.MEMBERS, Bytes.EMPTY);
        node.log.compact(5);
        accept(2, 1);
        raft.reportUnreachable(3);
        raft.preferSuccessors(Set.of(2L), false);
        raft.declineLeadership(true);
        assertThat(raft.status().transferee()).isZero();
    }

    @Test
    void eachTransferOfACutOffLeaderWaitsHalfATimeout() {
        raft.preferSuccessors(Set.of(2L), true);
        raft.transferLeadership(3);
        node.tick(4);
        raft.transferLeadership(2);
        assertThat(asksWithin(4)).isFalse();
        assertThat(asksWithin(1)).isTrue();
    }

    @Test
    void reportsAboutARemovedMemberAreIgnored() {
        node.change(ConfChangeType.REMOVE_NODE, 3);
        raft.reportSnapshot(3, true);
        raft.reportUnreachable(3);
        assertThat(raft.status().peers()).containsOnlyKeys(1L, 2L, 4L);
    }

    /** Entry 5 is committed. Member 2 also has entry 6, which is not on the leader's disk. Member 3 has less. */
    @Test
    void heartbeatCommitsOnlyWhatIsCommittedAndMatches() {
        accept(3, 2);
        accept(2, 5);
        propose(1);
        raft.step(new AppendAccepted(1, 2, 6, 6));
        raft.tick();
        assertThat(raft.ready().messages())
                .contains(new Heartbeat(2, 1, 6, 5, Bytes.EMPTY), new Heartbeat(3, 1, 6, 2, Bytes.EMPTY));
    }

    @Test
    void lostAppendIsNoticedBeforeTheOwnWriteEnds() {
        accept(2, 5);
        propose(1);
        raft.ready();
        raft.step(new HeartbeatResponse(1, 2, 6, Bytes.EMPTY));
        assertThat(raft.ready().messages()).containsExactly(new Append(2, 1, 6, 6, 6, List.of(), 5));
    }

    @Test
    void membershipChangeDoesNotDelayTheQuorumCheck() {
        node.tick(9);
        node.change(ConfChangeType.REMOVE_NODE, 4);
        node.tick(1);
        assertThat(node.role()).isEqualTo(RaftRole.FOLLOWER);
    }
}
