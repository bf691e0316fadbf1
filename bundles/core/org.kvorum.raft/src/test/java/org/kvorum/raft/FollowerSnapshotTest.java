// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.raft.Node.config;
import static org.kvorum.raft.Node.snapshot;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Message.AppendAccepted;
import org.kvorum.raft.Message.InstallSnapshot;

class FollowerSnapshotTest {
    private final Raft raft = new Node(config().withApplied(2)).raft;

    private Outcome receive(long term, Snapshot snapshot) {
        return raft.step(new InstallSnapshot(1, 2, term, snapshot));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 2, 1, IGNORED, 2, 4",
        "2, 2, 2, IGNORED, 2, 4",
        "3, 4, 1, IGNORED, 3, 4",
        "3, 4, 7, IGNORED, 2, 4",
        "9, 5, 7, IGNORED, 2, 4",
        "3, 5, 1, ACCEPTED, 3, 3",
        "9, 5, 1, ACCEPTED, 9, 9"
    })
    void replacesTheLogOnlyIfNeeded(long index, long term, long learner, Outcome outcome, long commit, long last) {
        var members = ConfState.of(List.of(2L), List.of(learner));
        assertThat(receive(5, new Snapshot(index, term, members, Bytes.EMPTY))).isEqualTo(outcome);
        var ready = raft.ready();
        assertThat(ready.messagesAfterAppend()).containsExactly(new AppendAccepted(2, 1, 5, commit));
        assertThat(ready.snapshot().isPresent()).isEqualTo(outcome == Outcome.ACCEPTED);
        assertThat(raft.status().confState()).isEqualTo(outcome == Outcome.ACCEPTED ? members : Node.MEMBERS);
        assertThat(raft.status().lastIndex()).isEqualTo(last);
        assertThat(raft.softState().leader()).isEqualTo(2);
    }

    @Test
    void invalidSnapshotsFail() {
        assertThatThrownBy(() -> receive(5, snapshot(2, 3))).isInstanceOf(DivergedLogError.class);
        var invalid = new Snapshot(3, 4, ConfState.of(List.of(2L), List.of(2L)), Bytes.EMPTY);
        assertThatThrownBy(() -> receive(5, invalid)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void noCampaignUntilTheLatestSnapshotIsSaved() {
        receive(5, snapshot(8, 5));
        var first = raft.ready();
        receive(5, snapshot(9, 5));
        var second = raft.ready();
        receive(6, snapshot(9, 5));
        raft.appended(first);
        assertThat(raft.campaign()).isEqualTo(Outcome.NOT_A_VOTER);
        raft.appended(second);
        assertThat(raft.campaign()).isEqualTo(Outcome.ACCEPTED);
    }

    /** The state machine still has the voters 1 to 3. */
    @Test
    void votesAreCountedInTheMembershipOfTheSnapshot() {
        var node = new Node();
        var five = ConfState.of(List.of(1L, 2L, 3L, 4L, 5L), List.of());
        node.step(new InstallSnapshot(1, 2, 5, new Snapshot(9, 5, five, Bytes.EMPTY)));
        assertThat(node.leading().role()).isEqualTo(RaftRole.CANDIDATE);
        node.step(new Message.VoteResponse(1, 5, 6, false, true));
        assertThat(node.role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    void jointConfigurationIsRefused() {
        var joint = new ConfState(List.of(1L, 2L), List.of(), List.of(2L, 3L), List.of(), false);
        assertThatThrownBy(() -> receive(5, new Snapshot(9, 5, joint, Bytes.EMPTY)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
