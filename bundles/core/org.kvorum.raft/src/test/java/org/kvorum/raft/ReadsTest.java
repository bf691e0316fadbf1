// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Message.AppendAccepted;
import org.kvorum.raft.Message.Heartbeat;
import org.kvorum.raft.Message.HeartbeatResponse;
import org.kvorum.raft.Message.ReadIndex;
import org.kvorum.raft.Message.ReadIndexResponse;

/** What confirms a linearizable read, and which index it gets. */
class ReadsTest {
    private final Node node = new Node();
    private final Raft raft = node.raft;

    private void lead() {
        node.leading().step(new AppendAccepted(1, 2, 6, 5));
    }

    /** Begins a read at the leader; returns the context of the heartbeats that it causes. */
    private Bytes read(String name) {
        raft.readIndex(Bytes.utf8(name));
        return ((Heartbeat) raft.ready().messages().get(0)).context();
    }

    private List<ReadState> respond(long from, Bytes context) {
        raft.step(new HeartbeatResponse(1, from, 6, context));
        return raft.ready().readStates();
    }

    private static ReadState state(long index, String name) {
        return new ReadState(index, Bytes.utf8(name));
    }

    /** The follower may have voted for a new leader between that heartbeat and the read. */
    @Test
    void heartbeatFromBeforeAReadDoesNotConfirmIt() {
        lead();
        var first = read("first");
        assertThat(respond(2, Bytes.EMPTY)).isEmpty();
        var second = read("second");
        assertThat(respond(2, first)).containsExactly(state(5, "first"));
        assertThat(respond(2, first)).isEmpty();
        assertThat(respond(3, first)).isEmpty();
        assertThat(respond(3, second)).containsExactly(state(5, "second"));
        var third = read("third");
        assertThat(respond(2, second)).isEmpty();
        assertThat(respond(2, third)).containsExactly(state(5, "third"));
    }

    @Test
    void contextThatWasNeverSentConfirmsNothing() {
        lead();
        read("read");
        assertThat(respond(2, Bytes.bigEndian(Long.reverseBytes(2)))).isEmpty();
    }

    @Test
    void eachVoterCountsOnceWithItsNewestResponse() {
        lead();
        node.change(ConfChangeType.ADD_NODE, 4);
        node.flush();
        var first = read("first");
        var second = read("second");
        assertThat(respond(2, second)).isEmpty();
        assertThat(respond(2, first)).isEmpty();
        assertThat(respond(3, first)).containsExactly(state(5, "first"));
        assertThat(respond(4, second)).containsExactly(state(5, "second"));
    }

    /** Member 4 is a learner, and 9 is not a member. A removed leader does not count itself. */
    @ParameterizedTest
    @CsvSource({"2, 0, true", "4, 0, false", "9, 0, false", "2, 1, false"})
    void requestConfirmsItselfOnlyIfSenderAndLeaderAreAQuorum(long from, long removed, boolean confirmed) {
        lead();
        node.change(ConfChangeType.REMOVE_NODE, removed);
        var response = new ReadIndexResponse(from, 1, 6, 5, Bytes.EMPTY);
        assertThat(node.step(new ReadIndex(1, from, Bytes.EMPTY)).contains(response))
                .isEqualTo(confirmed);
    }

    @Test
    void responseOfALearnerConfirmsNothing() {
        lead();
        assertThat(respond(4, read("read"))).isEmpty();
    }

    /** Entry 6 is committed without the leader's disk, and entry 7 is not committed. */
    @Test
    void readGetsTheCommitIndex() {
        lead();
        raft.propose(List.of(Bytes.EMPTY, Bytes.EMPTY));
        raft.step(new AppendAccepted(1, 2, 6, 6));
        raft.step(new AppendAccepted(1, 3, 6, 6));
        raft.step(new ReadIndex(1, 2, Bytes.EMPTY));
        assertThat(raft.ready().messages()).contains(new ReadIndexResponse(2, 1, 6, 6, Bytes.EMPTY));
        assertThat(respond(2, read("own"))).containsExactly(state(6, "own"));
    }

    /** The follower's entries up to that index may differ from the leader's, so it must not commit them. */
    @Test
    void followerPassesOnTheIndexOfTheLeader() {
        node.following();
        raft.step(new ReadIndexResponse(1, 2, 5, 9, Bytes.utf8("read")));
        assertThat(raft.ready().readStates()).containsExactly(state(9, "read"));
        assertThat(raft.hardState().commit()).isZero();
    }

    @Test
    void forwardedRequestKeepsItsSender() {
        assertThat(node.following().step(new ReadIndex(1, 3, Bytes.EMPTY)))
                .containsExactly(new ReadIndex(2, 3, Bytes.EMPTY));
    }

    @Test
    void requestWithoutASenderIsLocal() {
        lead();
        raft.step(new ReadIndex(1, 0, Bytes.utf8("read")));
        var heartbeat = (Heartbeat) raft.ready().messages().get(0);
        assertThat(respond(2, heartbeat.context())).containsExactly(state(5, "read"));
    }
}
