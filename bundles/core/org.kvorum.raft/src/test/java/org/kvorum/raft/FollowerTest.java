// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.raft.Node.entry;
import static org.kvorum.raft.Node.snapshot;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Message.Append;
import org.kvorum.raft.Message.AppendAccepted;
import org.kvorum.raft.Message.AppendRejected;
import org.kvorum.raft.Message.Heartbeat;
import org.kvorum.raft.Message.InstallSnapshot;
import org.kvorum.raft.Message.Propose;
import org.kvorum.raft.Message.TransferLeader;
import org.kvorum.raft.Message.VoteRequest;

class FollowerTest {
    private final Node node = new Node();
    private final Raft raft = node.raft;

    /** Entry 6 of term 5 is committed, and the append repeats entry 5. */
    @ParameterizedTest
    @CsvSource({"5, 5, 5", "5, 6, 6", "6, 5, 6"})
    void oldAppendConfirmsTheCommitIndexUnlessItsSenderShouldKnowIt(long term, long commit, long confirmed) {
        node.step(new Append(1, 2, 5, 4, 4, List.of(entry(5, 5), entry(5, 6)), 6));
        assertThat(node.step(new Append(1, 2, term, 4, 4, List.of(entry(5, 5)), commit)))
                .containsExactly(new AppendAccepted(2, 1, term, confirmed));
    }

    @Test
    void appendMustAgreeWithCommittedEntries() {
        node.log.commitTo(4);
        assertThatThrownBy(() -> raft.step(new Append(1, 2, 5, 4, 3, List.of(), 4)))
                .isInstanceOf(DivergedLogError.class);
        assertThatThrownBy(() -> raft.step(new Append(1, 2, 5, 2, 2, List.of(entry(3, 3)), 4)))
                .isInstanceOf(DivergedLogError.class);
    }

    @Test
    void boundProposalOfAnotherMemberIsNotForwarded() {
        var entries = List.of(entry(0, 0));
        node.following();
        assertThat(raft.step(new Propose(1, 3, 5, entries))).isEqualTo(Outcome.IGNORED);
        assertThat(raft.step(new Propose(1, 3, 0, entries))).isEqualTo(Outcome.ACCEPTED);
        assertThat(node.step(new Propose(1, 1, 5, entries)))
                .containsExactly(new Propose(2, 3, 0, entries), new Propose(2, 1, 5, entries));
    }

    @Test
    void changeBeforeAnInstalledSnapshotAffectsOnlyTheStateMachine() {
        node.step(new InstallSnapshot(1, 2, 5, snapshot(9, 5)));
        raft.applied(2);
        node.change(ConfChangeType.REMOVE_NODE, 3);
        assertThat(raft.status().confState()).isEqualTo(Node.MEMBERS);
        assertThat(raft.awaitsApplied()).isTrue();
        raft.applied(9);
        assertThat(raft.awaitsApplied()).isFalse();
        node.change(ConfChangeType.REMOVE_NODE, 4);
        assertThat(raft.status().confState()).isEqualTo(ConfState.of(List.of(1L, 2L, 3L), List.of()));
    }

    @Test
    void leaderIsProtectedForExactlyOneElectionTimeout() {
        // A learner does not campaign meanwhile.
        node.change(ConfChangeType.ADD_LEARNER_NODE, 1);
        var request = new VoteRequest(1, 3, 6, 4, 4, true, false);
        node.following().tick(9);
        assertThat(raft.step(request)).isEqualTo(Outcome.IGNORED);
        node.tick(1);
        assertThat(raft.step(request)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void heartbeatCommits() {
        raft.step(new Heartbeat(1, 2, 5, 2, Bytes.EMPTY));
        assertThat(raft.ready().committedEntries()).containsExactly(entry(2, 1), entry(2, 2));
    }

    /** The entries 3 and 4 may differ from the leader's. */
    @Test
    void entriesAfterAnAppendAreNeitherAcceptedNorCommitted() {
        assertThat(node.step(new Append(1, 2, 5, 1, 2, List.of(entry(2, 2)), 4)))
                .containsExactly(new AppendAccepted(2, 1, 5, 2));
        assertThat(raft.hardState().commit()).isEqualTo(2);
        assertThat(node.log.lastIndex()).isEqualTo(4);
    }

    @Test
    void rejectedAppendCommitsNothing() {
        assertThat(node.step(new Append(1, 2, 5, 4, 3, List.of(), 4)))
                .containsExactly(new AppendRejected(2, 1, 5, 4, 2, 2));
        assertThat(raft.hardState().commit()).isZero();
    }

    @Test
    void heartbeatRevealsLostEntries() {
        assertThatThrownBy(() -> raft.step(new Heartbeat(1, 2, 5, 5, Bytes.EMPTY)))
                .isInstanceOf(LostEntriesError.class);
    }

    @Test
    void changeBetweenTwoInstalledSnapshotsAffectsOnlyTheStateMachine() {
        var latest = ConfState.of(List.of(1L, 2L), List.of());
        node.step(new InstallSnapshot(1, 2, 5, snapshot(9, 5)));
        node.step(new InstallSnapshot(1, 2, 5, new Snapshot(19, 5, latest, Bytes.EMPTY)));
        raft.applied(2);
        node.change(ConfChangeType.REMOVE_NODE, 3);
        raft.applied(9);
        assertThat(raft.applyConfChange(new ConfChange(0, ConfChangeType.REMOVE_NODE, 4, Bytes.EMPTY)))
                .isEqualTo(ConfState.of(List.of(1L, 2L, 3L), List.of()));
        assertThat(raft.status().confState()).isEqualTo(latest);
    }

    /** Entry 6 of term 5 is committed, and entry 7 is not. The append begins after entry 4. */
    @ParameterizedTest
    @CsvSource({"5, 6, 1, 6", "5, 5, 1, 5", "5, 5, 3, 6", "6, 5, 1, 6"})
    void oldAppendConfirmsNoUncommittedEntry(long term, long commit, int count, long confirmed) {
        var entries = List.of(entry(5, 5), entry(5, 6), entry(5, 7));
        node.step(new Append(1, 2, 5, 4, 4, entries, 6));
        assertThat(node.step(new Append(1, 2, term, 4, 4, entries.subList(0, count), commit)))
                .containsExactly(new AppendAccepted(2, 1, term, confirmed));
    }

    @Test
    void oldAppendConfirmsTheCommitIndexOfAnEarlierTerm() {
        node.step(new Append(1, 2, 5, 4, 4, List.of(entry(5, 5)), 4));
        assertThat(node.step(new Append(1, 2, 5, 1, 2, List.of(), 0))).containsExactly(new AppendAccepted(2, 1, 5, 4));
    }

    @Test
    void hintIncludesEntriesThatAreBeingWritten() {
        raft.step(new Append(1, 2, 5, 4, 4, List.of(entry(5, 5)), 0));
        assertThat(node.step(new Append(1, 2, 5, 9, 5, List.of(), 0))).endsWith(new AppendRejected(2, 1, 5, 9, 5, 5));
    }

    @Test
    void transferRequestIsForwardedInTheCurrentTerm() {
        node.following().raft.transferLeadership(3);
        assertThat(node.flush()).containsExactly(new TransferLeader(2, 3, 5));
    }
}
