// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.raft.Node.entry;
import static org.kvorum.raft.Node.snapshot;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Message.Append;
import org.kvorum.raft.Message.AppendAccepted;
import org.kvorum.raft.Message.Heartbeat;
import org.kvorum.raft.Message.InstallSnapshot;
import org.kvorum.raft.Message.TimeoutNow;
import org.kvorum.raft.Message.VoteRequest;
import org.kvorum.raft.Message.VoteResponse;

/** What must be synced, and what must wait for that. */
class DurabilityTest {
    private final Node node = new Node();
    private final Raft raft = node.raft;

    /** Each event changes only what its name says. */
    @ParameterizedTest
    @CsvSource({
        "term,      true,  true,  false, 0",
        "vote,      true,  true,  false, 1",
        "entry,     true,  true,  false, 1",
        "snapshot,  true,  true,  false, 1",
        "commit,    false, true,  true,  0",
        "leader,    false, false, true,  0",
        "accepted,  false, true,  false, 1",
        "rejected,  false, true,  false, 1",
        "pre-vote,  false, true,  false, 0"
    })
    void readySaysWhatTheDiskMustDo(String event, boolean mustSync, boolean hasAppend, boolean canWait, int promises) {
        switch (event) {
            case "term" -> raft.step(new Heartbeat(1, 2, 6, 0, Bytes.EMPTY));
            case "vote" -> raft.step(new VoteRequest(1, 2, 5, 4, 4, false, false));
            case "entry" -> raft.step(new Append(1, 2, 5, 4, 4, List.of(entry(5, 5)), 0));
            case "snapshot" -> raft.step(new InstallSnapshot(1, 2, 5, snapshot(9, 5)));
            case "commit" -> raft.step(new Heartbeat(1, 2, 5, 2, Bytes.EMPTY));
            case "leader" -> raft.step(new Heartbeat(1, 2, 5, 0, Bytes.EMPTY));
            case "accepted" -> raft.step(new Append(1, 2, 5, 4, 4, List.of(), 0));
            case "rejected" -> raft.step(new Append(1, 2, 5, 9, 5, List.of(), 0));
            case "pre-vote" -> raft.campaign();
            default -> throw new IllegalArgumentException(event);
        }
        var ready = raft.ready();
        assertThat(ready.mustSync()).as("mustSync").isEqualTo(mustSync);
        assertThat(ready.hasAppend()).as("hasAppend").isEqualTo(hasAppend);
        assertThat(ready.canWait()).as("canWait").isEqualTo(canWait);
        assertThat(ready.messagesAfterAppend()).hasSize(promises);
    }

    @Test
    void voteInTheCurrentTermIsSaved() {
        raft.step(new VoteRequest(1, 2, 5, 4, 4, false, false));
        assertThat(raft.ready().hardState().map(HardState::vote)).contains(2L);
    }

    @Test
    void entryOfALeaderIsSynced() {
        node.leading().raft.propose(List.of(Bytes.EMPTY));
        var ready = raft.ready();
        assertThat(List.of(ready.mustSync(), ready.hasAppend(), !ready.canWait()))
                .containsOnly(true);
    }

    /** The last acceptance was for index 3, to member 2 in term 5. */
    @ParameterizedTest
    @CsvSource({"2, 5, 3, 4, true", "2, 5, 4, 4, false", "2, 5, 2, 2, false", "2, 6, 3, 4, false"})
    void acceptanceCanWaitOnlyIfItIsTheSameAgain(long leader, long term, long index, long ofTerm, boolean canWait) {
        node.step(new Append(1, 2, 5, 3, 4, List.of(), 0));
        node.step(new Heartbeat(1, leader, term, 0, Bytes.EMPTY));
        raft.step(new Append(1, leader, term, index, ofTerm, List.of(), 0));
        assertThat(raft.ready().canWait()).isEqualTo(canWait);
    }

    /** A later write, which is still running, may have replaced the entry and put it back. */
    @Test
    void entryFromAWriteOfAnEarlierTermIsNotAppliedYet() {
        raft.step(new Append(1, 2, 5, 4, 4, List.of(entry(5, 5)), 0));
        var earlier = raft.ready();
        raft.step(new Append(1, 3, 6, 5, 5, List.of(), 5));
        raft.appended(earlier);
        var later = raft.ready();
        assertThat(later.committedEntries()).map(Entry::index).containsExactly(1L, 2L, 3L, 4L);
        raft.appended(later);
        assertThat(raft.ready().committedEntries()).containsExactly(entry(5, 5));
    }

    @Test
    void leaderDoesNotCountItsUnwrittenEntries() {
        node.leading().step(new AppendAccepted(1, 2, 6, 5));
        raft.propose(List.of(Bytes.EMPTY));
        var first = raft.ready();
        raft.propose(List.of(Bytes.EMPTY));
        var second = raft.ready();
        raft.step(new AppendAccepted(1, 2, 6, 7));
        assertThat(raft.hardState().commit()).isEqualTo(5);
        raft.appended(first);
        assertThat(raft.hardState().commit()).isEqualTo(6);
        raft.appended(second);
        assertThat(raft.hardState().commit()).isEqualTo(7);
    }

    @Test
    void ownPreVoteIsNotTheOwnVote() {
        raft.campaign();
        var preVote = raft.ready();
        raft.step(new TimeoutNow(1, 2, 5));
        raft.step(new VoteResponse(1, 2, 6, true, true));
        raft.step(new VoteResponse(1, 3, 6, true, true));
        var vote = raft.ready();
        raft.appended(preVote);
        raft.step(new VoteResponse(1, 2, 6, false, true));
        raft.step(new VoteResponse(1, 3, 6, false, true));
        assertThat(node.role()).isEqualTo(RaftRole.CANDIDATE);
        raft.appended(vote);
        assertThat(node.role()).isEqualTo(RaftRole.LEADER);
    }
}
