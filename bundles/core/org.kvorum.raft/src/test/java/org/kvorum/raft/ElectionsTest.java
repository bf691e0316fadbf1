// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.raft.Node.config;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Message.Append;
import org.kvorum.raft.Message.InstallSnapshot;
import org.kvorum.raft.Message.TimeoutNow;
import org.kvorum.raft.Message.VoteRequest;
import org.kvorum.raft.Message.VoteResponse;

class ElectionsTest {
    private final Node node = new Node();

    private boolean grants(long from, long term, boolean preVote) {
        var sent = node.step(new VoteRequest(1, from, term, 4, 4, preVote, false));
        return ((VoteResponse) sent.get(sent.size() - 1)).granted();
    }

    @ParameterizedTest
    @CsvSource({"4, 4, true", "3, 4, false", "5, 4, true", "9, 3, false", "1, 5, true"})
    void evenALearnerVotesForAnUpToDateLog(long index, long term, boolean granted) {
        node.change(ConfChangeType.ADD_LEARNER_NODE, 1);
        assertThat(node.step(new VoteRequest(1, 2, 6, index, term, true, false)))
                .containsExactly(new VoteResponse(2, 1, granted ? 6 : 5, true, granted));
        assertThat(node.raft.hardState()).isEqualTo(new HardState(5, 0, 0));
        assertThat(node.raft.step(new VoteRequest(1, 2, 6, index, term, false, false)))
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(node.raft.ready().messagesAfterAppend()).containsExactly(new VoteResponse(2, 1, 6, false, granted));
        assertThat(node.raft.hardState()).isEqualTo(new HardState(6, granted ? 2 : 0, 0));
        assertThat(node.raft.campaign()).isEqualTo(Outcome.NOT_A_VOTER);
    }

    @Test
    void aLeaderOrAVoteBindsForOneTerm() {
        node.following();
        assertThat(grants(2, 5, false)).isFalse();
        node.raft.forgetLeader();
        assertThat(grants(2, 5, false)).isTrue();
        assertThat(grants(3, 5, false)).isFalse();
        assertThat(grants(3, 5, true)).isFalse();
        assertThat(grants(3, 6, true)).isTrue();
        node.following();
        assertThat(grants(2, 5, false)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"false, FOLLOWER", "true, PRE_CANDIDATE"})
    void onlyARealGrantRestartsTheTimer(boolean preVote, RaftRole role) {
        for (int i = 0; i < 3; i++) {
            assertThat(grants(2, 5, preVote)).isTrue();
            node.tick(9);
        }
        assertThat(node.role()).isEqualTo(role);
    }

    @ParameterizedTest
    @CsvSource({
        "3, false, false, FOLLOWER",
        "4, false, false, PRE_CANDIDATE",
        "4, true, false, FOLLOWER",
        "4, false, true, FOLLOWER"
    })
    void refusalsEndTheWaitOfADecliningMember(int refusals, boolean preVote, boolean voted, RaftRole role) {
        node.raft.declineLeadership(true);
        assertThat(grants(3, 5, !voted)).isTrue();
        for (int i = 0; i < refusals; i++) {
            node.step(new VoteRequest(1, 2, 5, 0, 0, preVote, false));
        }
        node.tick(20);
        assertThat(node.role()).isEqualTo(role);
    }

    @ParameterizedTest
    @CsvSource({"true, 5", "false, 6"})
    void candidateAsksTheOtherVoters(boolean preVote, long term) {
        var raft = new Node(config().withElections(preVote, true)).raft;
        assertThat(raft.campaign()).isEqualTo(Outcome.ACCEPTED);
        var ready = raft.ready();
        assertThat(ready.messages())
                .containsExactly(
                        new VoteRequest(2, 1, 6, 4, 4, preVote, false), new VoteRequest(3, 1, 6, 4, 4, preVote, false));
        assertThat(ready.toSelf()).containsExactly(new VoteResponse(1, 1, 6, preVote, true));
        assertThat(raft.hardState().term()).isEqualTo(term);
    }

    @Test
    void leaderDoesNotCampaign() {
        assertThat(node.leading().raft.campaign()).isEqualTo(Outcome.IGNORED);
    }

    @ParameterizedTest
    @CsvSource({"4, 0, ACCEPTED", "5, 0, CONF_CHANGE_NOT_APPLIED", "5, 4, CONF_CHANGE_NOT_APPLIED", "5, 5, ACCEPTED"})
    void committedChangeMustBeApplied(long commit, long applied, Outcome outcome) {
        node.step(new Append(1, 2, 5, 4, 4, List.of(new Entry(5, 5, EntryType.CONF_CHANGE, Bytes.EMPTY)), commit));
        node.raft.applied(applied);
        assertThat(node.raft.campaign()).isEqualTo(outcome);
    }

    /** The write was cut before its hard state. */
    @ParameterizedTest
    @CsvSource({"1, 0, ACCEPTED", "2, 2, CONF_CHANGE_NOT_APPLIED", "3, 4, CONF_CHANGE_NOT_APPLIED"})
    void changeInTheSavedLogCommitsThePreviousOne(int changes, long commit, Outcome outcome) {
        var log = new RaftLog();
        for (long index = 1; index < 2L * changes; index += 2) {
            log.loadEntries(List.of(Node.entry(4, index), change(4, index + 1)));
        }
        log.loadHardState(new HardState(3, 2, 0));
        log.loadMembership(Node.MEMBERS);
        var raft = new Raft(config(), log);

        var first = raft.ready();
        assertThat(first.hardState()).contains(new HardState(4, 0, commit));
        assertThat(first.mustSync()).isTrue();
        assertThat(raft.campaign()).isEqualTo(outcome);
    }

    /** An etcd leader may have restarted without the commit index. */
    @Test
    void changeInAnAppendCommitsThePreviousOneUnlessThatIsReplaced() {
        node.step(new Append(1, 2, 5, 4, 4, List.of(change(5, 5)), 0));
        node.step(new Append(1, 3, 6, 4, 4, List.of(Node.entry(6, 5), change(6, 6)), 0));
        assertThat(node.raft.hardState().commit()).isZero();
        node.step(new Append(1, 3, 6, 6, 6, List.of(Node.entry(6, 7), change(6, 8)), 0));
        assertThat(node.raft.hardState().commit()).isEqualTo(6);
        node.step(new Append(1, 2, 7, 7, 6, List.of(Node.entry(7, 8)), 0));
        node.step(new Append(1, 2, 7, 8, 7, List.of(change(7, 9)), 0));
        assertThat(node.raft.hardState().commit()).isEqualTo(6);
    }

    private static Entry change(long term, long index) {
        return new Entry(term, index, EntryType.CONF_CHANGE, Bytes.EMPTY);
    }

    @Test
    void evictedEntryMayBeAChange() {
        var small = new Node(config(), 1);
        small.log.commitTo(4);
        assertThat(small.raft.campaign()).isEqualTo(Outcome.CONF_CHANGE_NOT_APPLIED);
        assertThat(small.log.wanted()).isZero();
        small.raft.applied(3);
        assertThat(small.raft.campaign()).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void onlyAFollowerThatRefusesATransfereeCompetes() {
        var plain = config().withElections(false, false);
        assertThat(roleAfter(new Node(plain).following(), 3, true)).isEqualTo(RaftRole.PRE_CANDIDATE);
        node.raft.declineLeadership(true);
        assertThat(List.of(
                        roleAfter(new Node(plain).following(), 3, false),
                        roleAfter(new Node().following(), 4, true),
                        roleAfter(new Node().leading(), 3, true),
                        roleAfter(new Node(), 3, true),
                        roleAfter(node.following(), 3, true)))
                .containsOnly(RaftRole.FOLLOWER);
    }

    private static RaftRole roleAfter(Node voter, long lastIndex, boolean transfer) {
        voter.step(new VoteRequest(1, 3, 7, lastIndex, 4, false, transfer));
        return voter.role();
    }

    @Test
    void lateWinnerHasAWholeTimeoutToReachAQuorum() {
        node.step(new TimeoutNow(1, 2, 5));
        node.tick(9);
        node.step(new VoteResponse(1, 2, 6, false, true));
        node.tick(9);
        assertThat(node.role()).isEqualTo(RaftRole.LEADER);
        node.tick(1);
        assertThat(node.role()).isEqualTo(RaftRole.FOLLOWER);
    }

    @Test
    void voteBindsAlsoInATransferAndAfterTheLeaderIsForgotten() {
        assertThat(grants(2, 5, false)).isTrue();
        node.following().raft.forgetLeader();
        assertThat(node.step(new VoteRequest(1, 3, 5, 4, 4, false, true)))
                .containsExactly(new VoteResponse(3, 1, 5, false, false));
    }

    /** The acceptance of these entries is sent when they are written, also after a vote in a later term. */
    @ParameterizedTest
    @CsvSource({"9, 4, false", "5, 5, false", "6, 5, true"})
    void entriesThatAreBeingWrittenCountInAVote(long index, long term, boolean granted) {
        node.raft.step(new Append(1, 2, 5, 4, 4, List.of(Node.entry(5, 5), Node.entry(5, 6)), 0));
        assertThat(node.step(new VoteRequest(1, 3, 6, index, term, false, true)))
                .contains(new VoteResponse(3, 1, 6, false, granted));
    }

    @Test
    void transfereeCampaignsOnlyIfAnyCandidateCould() {
        var timeoutNow = new TimeoutNow(1, 2, 5);
        node.step(new Append(1, 2, 5, 4, 4, List.of(new Entry(5, 5, EntryType.CONF_CHANGE, Bytes.EMPTY)), 5));
        assertThat(node.raft.step(timeoutNow)).isEqualTo(Outcome.CONF_CHANGE_NOT_APPLIED);

        var learner = new Node();
        learner.change(ConfChangeType.ADD_LEARNER_NODE, 1);
        assertThat(learner.raft.step(timeoutNow)).isEqualTo(Outcome.NOT_A_VOTER);

        var restoring = new Node().raft;
        restoring.step(new InstallSnapshot(1, 2, 5, Node.snapshot(9, 5)));
        assertThat(restoring.step(timeoutNow)).isEqualTo(Outcome.NOT_A_VOTER);
    }

    @Test
    void preVoteCountsOnlyTheFirstResponseOfEachVoterToIt() {
        node.raft.campaign();
        node.flush();
        node.step(new VoteResponse(1, 2, 5, false, true));
        node.step(new VoteResponse(1, 4, 6, true, true));
        node.step(new VoteResponse(1, 3, 5, true, false));
        node.step(new VoteResponse(1, 3, 6, true, true));
        assertThat(node.role()).isEqualTo(RaftRole.PRE_CANDIDATE);
        node.step(new VoteResponse(1, 2, 6, true, true));
        assertThat(node.role()).isEqualTo(RaftRole.CANDIDATE);
    }

    @Test
    void candidateOffersEntriesThatAreBeingWritten() {
        node.raft.step(new Append(1, 2, 5, 4, 4, List.of(Node.entry(5, 5)), 0));
        assertThat(node.step(new TimeoutNow(1, 2, 5))).contains(new VoteRequest(3, 1, 6, 5, 5, false, true));
    }

    @Test
    void leaderRestartsTheWaitOfADecliningMember() {
        node.raft.declineLeadership(true);
        for (int i = 0; i < 4; i++) {
            node.step(new VoteRequest(1, 2, 5, 0, 0, false, false));
        }
        node.following().tick(20);
        assertThat(node.role()).isEqualTo(RaftRole.FOLLOWER);
    }
}
