// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.raft.Node.config;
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
import org.kvorum.raft.Message.HeartbeatResponse;
import org.kvorum.raft.Message.InstallSnapshot;
import org.kvorum.raft.Message.Propose;
import org.kvorum.raft.Message.ReadIndex;
import org.kvorum.raft.Message.ReadIndexResponse;
import org.kvorum.raft.Message.TimeoutNow;
import org.kvorum.raft.Message.TransferLeader;
import org.kvorum.raft.Message.VoteRequest;
import org.kvorum.raft.Message.VoteResponse;

class TermRulesTest {
    private static Message message(String kind, long from, long term) {
        return switch (kind) {
            case "append" -> new Append(1, from, term, 4, 4, List.of(), 0);
            case "heartbeat" -> new Heartbeat(1, from, term, 0, Bytes.EMPTY);
            case "snapshot" -> new InstallSnapshot(1, from, term, snapshot(9, 4));
            case "preVote", "vote" -> new VoteRequest(1, from, term, 4, 4, kind.equals("preVote"), false);
            case "preGrant", "grant" -> new VoteResponse(1, from, term, kind.equals("preGrant"), true);
            case "preRefusal" -> new VoteResponse(1, from, term, true, false);
            case "accepted" -> new AppendAccepted(1, from, term, 4);
            case "rejected" -> new AppendRejected(1, from, term, 4, 0, 0);
            case "alive" -> new HeartbeatResponse(1, from, term, Bytes.EMPTY);
            case "readIndex" -> new ReadIndexResponse(1, from, term, 4, Bytes.EMPTY);
            case "propose" -> new Propose(1, from, term, List.of());
            case "transfer" -> new TransferLeader(1, from, term);
            case "timeoutNow" -> new TimeoutNow(1, from, term);
            default -> throw new IllegalArgumentException(kind);
        };
    }

    /** Returns the term and the leader afterwards, or "drop", or "reply" for a drop with a response. */
    private static String admit(Message message) {
        var consensus = new Consensus(config(), new Node().log);
        if (new TermRules(consensus).admit(message)) {
            assertThat(consensus.outbox().isEmpty()).isTrue();
            return consensus.term() + "/" + consensus.leader();
        }
        assertThat(consensus.term()).isEqualTo(5);
        return consensus.outbox().isEmpty() ? "drop" : "reply";
    }

    @ParameterizedTest
    @CsvSource({
        "append,     drop, reply, 6/2, 6/9",
        "heartbeat,  drop, reply, 6/2, 6/9",
        "snapshot,   drop, drop,  6/2, 6/9",
        "preVote,    drop, reply, 5/0, 5/0",
        "vote,       drop, drop,  6/0, 6/0",
        "preGrant,   drop, drop,  5/0, drop",
        "grant,      drop, drop,  6/0, drop",
        "preRefusal, drop, drop,  6/0, drop",
        "accepted,   drop, drop,  6/0, drop",
        "rejected,   drop, drop,  6/0, drop",
        "alive,      drop, drop,  6/0, drop",
        "readIndex,  drop, drop,  6/0, drop",
        "propose,    5/0,  drop,  6/0, 6/0",
        "transfer,   5/0,  drop,  6/0, 6/0",
        "timeoutNow, drop, drop,  6/0, 6/0"
    })
    void eachKindInEachTerm(String kind, String noTerm, String older, String newer, String nonMember) {
        assertThat(admit(message(kind, 2, 0))).isEqualTo(noTerm);
        assertThat(admit(message(kind, 2, 4))).isEqualTo(older);
        assertThat(admit(message(kind, 4, 5))).isEqualTo("5/0");
        assertThat(admit(message(kind, 2, 6))).isEqualTo(newer);
        assertThat(admit(message(kind, 9, 6))).isEqualTo(nonMember);
    }

    @Test
    void readsHaveNoTerm() {
        assertThat(admit(new ReadIndex(1, 2, Bytes.EMPTY))).isEqualTo("5/0");
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true", "false, false"})
    void outdatedSendersLearnTheTerm(boolean preVote, boolean checkQuorum) {
        var raft = new Node(config().withElections(preVote, checkQuorum)).raft;
        assertThat(raft.step(message("append", 2, 4))).isEqualTo(Outcome.IGNORED);
        assertThat(raft.ready().messagesAfterAppend())
                .isEqualTo(preVote || checkQuorum ? List.of(new AppendAccepted(2, 1, 5, 0)) : List.of());
        raft.step(message("preVote", 2, 4));
        assertThat(raft.ready().messagesAfterAppend()).containsExactly(new VoteResponse(2, 1, 5, true, false));
    }

    @ParameterizedTest
    @CsvSource({"vote", "preVote"})
    void leaderIsProtectedForOneElectionTimeout(String kind) {
        var request = message(kind, 3, 7);
        assertThat(new Node().leading().step(request)).isEmpty();
        assertThat(new Node(config().withElections(true, false)).following().step(request))
                .hasSize(1);
        var node = new Node().following();
        node.tick(9);
        assertThat(node.step(request)).isEmpty();
        assertThat(node.step(message(kind, 3, 5))).hasSize(1);
        node.tick(1);
        assertThat(node.step(request)).hasSize(1);
    }
}
