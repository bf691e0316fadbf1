// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;

/** The interface to the driver: what a Ready contains, and when. */
class RaftTest {
    private final RaftLog log = new RaftLog();

    private Raft loneVoter() {
        log.loadMembership(ConfState.of(List.of(1L), List.of()));
        return new Raft(RaftConfig.of(1, new Random(1)), log);
    }

    private void finish(Raft raft) {
        for (int round = 0; raft.hasReady(); round++) {
            assertThat(round).as("rounds of work").isLessThan(100);
            save(raft, raft.ready());
        }
    }

    private void save(Raft raft, Ready ready) {
        raft.appended(ready);
        for (var entry : ready.committedEntries()) {
            raft.applied(entry.index());
        }
    }

    private static List<Bytes> payloads(int count) {
        List<Bytes> payloads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            payloads.add(Bytes.utf8("p" + i));
        }
        return payloads;
    }

    @Test
    void newMemberHasNothingToDo() {
        assertThat(new Raft(RaftConfig.of(1, new Random(1)), log).hasReady()).isFalse();
    }

    @Test
    void singleVoterLeadsAfterOneSyncWithoutAnyTick() {
        var raft = loneVoter();
        assertThat(raft.campaign()).isEqualTo(Outcome.ACCEPTED);

        var election = raft.ready();
        assertThat(election.hardState()).contains(new HardState(1, 1, 0));
        assertThat(election.mustSync()).isTrue();
        assertThat(raft.softState().role()).isEqualTo(RaftRole.CANDIDATE);
        assertThat(raft.hasReady()).isFalse();

        save(raft, election);
        assertThat(raft.softState()).isEqualTo(new SoftState(1, RaftRole.LEADER));
    }

    @Test
    void candidateNeedsItsOwnDurableVote() {
        log.loadMembership(ConfState.of(List.of(1L, 2L, 3L), List.of()));
        var raft = new Raft(RaftConfig.of(1, new Random(1)).withElections(false, true), log);
        raft.campaign();
        var election = raft.ready();
        raft.step(new Message.VoteResponse(1, 2, 1, false, true));
        raft.step(new Message.VoteResponse(1, 3, 1, false, true));
        assertThat(raft.softState().role()).isEqualTo(RaftRole.CANDIDATE);

        save(raft, election);
        assertThat(raft.softState()).isEqualTo(new SoftState(1, RaftRole.LEADER));
    }

    @Test
    void thousandProposalsAreOneReadyWithOneBatch() {
        var raft = loneVoter();
        raft.campaign();
        finish(raft);

        assertThat(raft.propose(payloads(1000))).isEqualTo(Outcome.ACCEPTED);
        var ready = raft.ready();
        assertThat(ready.entries()).hasSize(1000);
        assertThat(ready.entries().get(0)).isEqualTo(Entry.normal(1, 2, Bytes.utf8("p0")));
        assertThat(ready.committedEntries()).isEmpty();
        assertThat(raft.hasReady()).isFalse();

        save(raft, ready);
        var committed = raft.ready();
        assertThat(committed.committedEntries()).isEqualTo(ready.entries());
        assertThat(committed.mustSync()).isFalse();
        assertThat(committed.hardState()).contains(new HardState(1, 1, 1001));
    }

    @Test
    void nothingIsCommittedBeforeItIsDurable() {
        var raft = loneVoter();
        raft.campaign();
        finish(raft);
        raft.propose(payloads(1));
        var first = raft.ready();
        raft.propose(payloads(1));
        var second = raft.ready();
        assertThat(raft.status().hardState().commit()).isEqualTo(1);

        raft.appended(first);
        assertThat(raft.status().hardState().commit()).isEqualTo(2);
        raft.appended(second);
        assertThat(raft.status().hardState().commit()).isEqualTo(3);
    }

    @Test
    void onlyARepeatedConfirmationCanWait() {
        log.loadMembership(ConfState.of(List.of(1L, 2L), List.of()));
        var raft = new Raft(RaftConfig.of(2, new Random(1)), log);
        raft.step(new Message.Append(2, 1, 1, 0, 0, List.of(Entry.normal(1, 1, Bytes.utf8("a"))), 0));
        var write = raft.ready();
        assertThat(write.canWait()).isFalse();
        save(raft, write);

        raft.step(new Message.Append(2, 1, 1, 1, 1, List.of(), 1));
        var commit = raft.ready();
        assertThat(commit.hardState()).contains(new HardState(1, 0, 1));
        assertThat(commit.messagesAfterAppend()).isEqualTo(write.messagesAfterAppend());
        assertThat(commit.canWait()).isTrue();

        raft.step(new Message.Append(2, 1, 1, 5, 1, List.of(), 1));
        assertThat(raft.ready().canWait()).as("a rejection").isFalse();
    }

    @Test
    void acknowledgementsMustComeInOrder() {
        var raft = loneVoter();
        raft.campaign();
        finish(raft);
        raft.propose(payloads(1));
        var skipped = raft.ready();
        raft.propose(payloads(1));
        var second = raft.ready();
        assertThat(skipped.entries()).hasSize(1);
        assertThatThrownBy(() -> raft.appended(second)).isInstanceOf(AssertionError.class);
    }

    @Test
    void bootstrappedClusterAppliesItsMembersFirst() {
        var bootstrap = BootstrapEntries.of(List.of(
                new ConfChange(0, ConfChangeType.ADD_NODE, 1, Bytes.utf8("one")),
                new ConfChange(0, ConfChangeType.ADD_NODE, 2, Bytes.utf8("two"))));
        assertThat(bootstrap.entries()).extracting(Entry::index).containsExactly(1L, 2L);
        assertThat(bootstrap.hardState()).isEqualTo(new HardState(1, 0, 2));
        log.loadEntries(bootstrap.entries());
        log.loadHardState(bootstrap.hardState());
        var raft = new Raft(RaftConfig.of(1, new Random(1)), log);
        assertThat(raft.campaign()).isNotEqualTo(Outcome.ACCEPTED);

        var members = raft.ready().committedEntries();
        assertThat(members).isEqualTo(bootstrap.entries());
        for (var entry : members) {
            raft.applyConfChange(RaftCodec.decodeConfChange(entry.data()));
            raft.applied(entry.index());
        }
        assertThat(raft.status().confState()).isEqualTo(ConfState.of(List.of(1L, 2L), List.of()));
        assertThat(raft.campaign()).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void uncommittedProposalsAreLimitedByBytesWithANamedOutcome() {
        log.loadMembership(ConfState.of(List.of(1L), List.of()));
        var raft = new Raft(RaftConfig.of(1, new Random(1)).withBacklog(10, 1 << 20), log);
        raft.campaign();
        finish(raft);
        var large = List.of(Bytes.wrap(new byte[100]));
        assertThat(raft.propose(large))
                .as("the first one is accepted regardless of its size")
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(raft.propose(payloads(1))).isEqualTo(Outcome.TOO_MUCH_UNCOMMITTED);
        assertThat(raft.propose(List.of(Bytes.EMPTY)))
                .as("an empty one is always accepted")
                .isEqualTo(Outcome.ACCEPTED);
        finish(raft);
        assertThat(raft.propose(payloads(1))).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void entriesToApplyAreLimitedByBytes() {
        log.loadMembership(ConfState.of(List.of(1L), List.of()));
        var raft = new Raft(RaftConfig.of(1, new Random(1)).withBacklog(0, 15), log);
        raft.campaign();
        finish(raft);
        raft.propose(payloads(3));
        var entries = raft.ready();
        raft.appended(entries);

        var first = raft.ready();
        assertThat(first.committedEntries()).extracting(Entry::index).containsExactly(2L);
        raft.appended(first);
        assertThat(raft.hasReady())
                .as("no more until the first ones are applied")
                .isFalse();
        raft.applied(2);
        assertThat(raft.ready().committedEntries()).extracting(Entry::index).containsExactly(3L);
    }

    @Test
    void restartedMemberContinuesWhereItStopped() {
        log.loadMembership(ConfState.of(List.of(1L, 2L), List.of()));
        log.loadEntries(List.of(
                Entry.normal(1, 1, Bytes.EMPTY), Entry.normal(1, 2, Bytes.utf8("a")), Entry.normal(2, 3, Bytes.EMPTY)));
        log.loadHardState(new HardState(2, 2, 2));
        var raft = new Raft(RaftConfig.of(1, new Random(1)).withApplied(1), log);
        assertThat(raft.status().hardState()).isEqualTo(new HardState(2, 2, 2));
        var ready = raft.ready();
        assertThat(ready.committedEntries()).containsExactly(Entry.normal(1, 2, Bytes.utf8("a")));
        assertThat(ready.hardState()).isEmpty();
        assertThat(ready.entries()).isEmpty();
        assertThat(ready.hasAppend()).isFalse();
    }

    @Test
    void logShorterThanItsCommitIndexIsCorrupt() {
        log.loadHardState(new HardState(2, 2, 5));
        assertThatThrownBy(() -> new Raft(RaftConfig.of(1, new Random(1)), log))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("commit 5 beyond the last entry 0");
    }

    @Test
    void memberThatIsNoVoterDoesNotCampaign() {
        log.loadMembership(ConfState.of(List.of(2L), List.of(1L)));
        var raft = new Raft(RaftConfig.of(1, new Random(1)), log);
        assertThat(raft.campaign()).isEqualTo(Outcome.NOT_A_VOTER);
        assertThat(raft.propose(payloads(1))).isEqualTo(Outcome.NO_LEADER);
        assertThat(raft.readIndex(Bytes.utf8("r"))).isEqualTo(Outcome.NO_LEADER);
        assertThat(raft.transferLeadership(2)).isEqualTo(Outcome.NO_LEADER);
    }

    @Test
    void singleVoterAnswersReadsImmediatelyAfterACommitInItsTerm() {
        log.loadMembership(ConfState.of(List.of(1L), List.of()));
        // After a crash, the entry is still there, but not the information that it was committed and acknowledged.
        log.loadEntries(List.of(Entry.normal(1, 1, Bytes.utf8("acknowledged"))));
        log.loadHardState(new HardState(1, 1, 0));
        var raft = new Raft(RaftConfig.of(1, new Random(1)), log);
        raft.campaign();
        save(raft, raft.ready());
        assertThat(raft.readIndex(Bytes.utf8("early"))).isEqualTo(Outcome.ACCEPTED);
        var own = raft.ready();
        assertThat(own.readStates()).isEmpty();
        raft.appended(own);
        assertThat(raft.ready().readStates()).containsExactly(new ReadState(2, Bytes.utf8("early")));

        raft.readIndex(Bytes.utf8("late"));
        assertThat(raft.ready().readStates()).containsExactly(new ReadState(2, Bytes.utf8("late")));
    }

    @Test
    void onlyOneVoterAloneIsTheSoleVoter() {
        assertThat(loneVoter().isSoleVoter()).isTrue();
        assertThat(new Raft(RaftConfig.of(2, new Random(1)), log).isSoleVoter()).isFalse();
        assertThat(new Node().raft.isSoleVoter()).isFalse();
    }

    @Test
    void loadedSnapshotCountsAsApplied() {
        log.loadSnapshot(Node.snapshot(9, 4));
        assertThat(new Raft(Node.config(), log).status().applied()).isEqualTo(9);
    }

    @Test
    void appliedIndexIsAwaitedWithoutALeaderAndWhileEntriesWait() {
        var node = new Node(Node.config().withBacklog(0, 1));
        assertThat(node.raft.awaitsApplied()).isTrue();
        assertThat(node.following().raft.awaitsApplied()).isFalse();
        node.step(new Message.Heartbeat(1, 2, 5, 2, Bytes.EMPTY));
        assertThat(node.raft.awaitsApplied()).isTrue();
    }

    @Test
    void uncommittedEntryCannotBeApplied() {
        assertThatThrownBy(() -> new Node().raft.applied(1)).hasMessageContaining("beyond the commit index");
    }

    @Test
    void commitIndexIsSavedAlthoughNothingCanBeApplied() {
        var node = new Node(Node.config().withBacklog(0, 1));
        node.step(new Message.Heartbeat(1, 2, 5, 1, Bytes.EMPTY));
        node.log.commitTo(2);
        assertThat(node.raft.hasReady()).isTrue();
    }

    @Test
    void emptyBatchIsNotForwarded() {
        assertThat(new Node().following().raft.propose(List.of())).isEqualTo(Outcome.IGNORED);
    }

    @Test
    void statusCountsEvictedEntries() {
        assertThat(new Node(Node.config(), 0).raft.status().firstIndex()).isOne();
    }
}
