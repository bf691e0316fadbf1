// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Message;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.RaftRole;

/** The rules of docs/internals/raft.md that the Raft loop enforces, and not Raft itself. */
final class LoopRulesTest {
    private static final List<Entry> FIRST = List.of(Entry.normal(5, 1, Bytes.utf8("first")));

    @Test
    void soleVoterReadsLocallyOnlyAsALeaderThatHasCommittedInItsTerm() {
        var member = new DrivenLoop(1, 1L);
        member.receive(new Message.Append(1, 2, 5, 0, 0, FIRST, 1));
        assertThat(member.loop.view()).isEqualTo(new ConsensusView(5, 2, RaftRole.FOLLOWER, 1, false));
        member.loop.suspect(2);
        member.run();
        member.completeWrites();
        assertThat(member.loop.view()).isEqualTo(new ConsensusView(6, 1, RaftRole.LEADER, 1, false));
        member.completeWrites();
        assertThat(member.loop.view()).isEqualTo(new ConsensusView(6, 1, RaftRole.LEADER, 2, true));
        assertThat(member.publishedCommit).as("published before it is applied").isEqualTo(2);
    }

    @Test
    void leaderOfSeveralVotersDoesNotReadLocally() {
        var member = new DrivenLoop(1, 1L, 2L);
        member.lead(5);
        member.receive(new Message.AppendAccepted(1, 2, 5, 1));
        assertThat(member.loop.view()).isEqualTo(new ConsensusView(5, 1, RaftRole.LEADER, 1, false));
    }

    @Test
    void voteAndAcceptanceWaitForTheDisk() {
        var member = new DrivenLoop(1, 1L, 2L, 3L);
        member.loop.receive(new Message.VoteRequest(1, 2, 5, 0, 0, false, false));
        member.run();
        assertThat(member.sent).isEmpty();
        member.completeWrites();
        assertThat(member.sent).containsExactly(new Message.VoteResponse(2, 1, 5, false, true));

        member.sent.clear();
        member.loop.receive(new Message.Append(1, 2, 5, 0, 0, FIRST, 0));
        member.run();
        // This one has nothing to write, but must not be acknowledged before the append.
        member.loop.receive(new Message.Heartbeat(1, 2, 5, 0, Bytes.EMPTY));
        member.run();
        assertThat(member.sent).containsExactly(new Message.HeartbeatResponse(2, 1, 5, Bytes.EMPTY));
        assertThat(member.unwritten).hasSize(2);
        member.completeWrites();
        assertThat(member.sent).endsWith(new Message.AppendAccepted(2, 1, 5, 1));
    }

    /** Member 1 leads. After it is gone, member 2 has the first turn, and member 3 the second. */
    @ParameterizedTest
    @CsvSource({
        "1, false, 99,  0, FOLLOWER",
        "1, false, 101, 0, PRE_CANDIDATE",
        "1, true,  500, 0, FOLLOWER",
        "2, false, 500, 1, FOLLOWER"
    })
    void followerCampaignsInItsTurnWhenTheLeaderIsGone(
            long gone, boolean declines, int millis, long leader, RaftRole role) {
        var member = new DrivenLoop(3, 1L, 2L, 3L);
        member.follow(1, 5);
        member.loop.setIneligible(declines);
        member.loop.suspect(gone);
        member.simulation.runFor(Duration.ofMillis(millis));
        assertThat(member.loop.view()).isEqualTo(new ConsensusView(5, leader, role, 0, false));
    }

    @Test
    void raftLearnsAMembershipChangeBeforeItsIndex() {
        var log = new RaftLog();
        log.loadMembership(ConfState.of(List.of(1L), List.of()));
        log.loadEntries(FIRST);
        log.loadHardState(new HardState(5, 0, 1));
        var raft = new Raft(RaftConfig.of(1, new Random(1)), log);
        var applied = new AppliedIndex(raft, index -> {});
        var change = new ConfChange(0, ConfChangeType.ADD_NODE, 2, Bytes.EMPTY);
        var report = applied.reportConfChange(Optional.of(change), members -> {});
        applied.report(1);
        applied.deliver();
        assertThat(raft.status().applied()).isZero();
        report.run();
        applied.deliver();
        assertThat(raft.status().applied()).isOne();
        assertThat(raft.isSoleVoter()).isFalse();
    }
}
