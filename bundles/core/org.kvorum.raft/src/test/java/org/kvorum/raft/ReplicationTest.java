// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.raft.Node.config;
import static org.kvorum.raft.Node.entry;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Message.Append;
import org.kvorum.raft.Message.AppendAccepted;
import org.kvorum.raft.Message.AppendRejected;
import org.kvorum.raft.Message.HeartbeatResponse;

/**
 * The replication to member 2. Each row has events, and then the result: mode, match, next, unanswered appends, and the
 * messages after the last event. An append is shown as its previous index, "+", and the number of entries.
 */
class ReplicationTest {
    /** Entry 5 was sent. */
    @ParameterizedTest
    @CsvSource({
        "propose,                                  PROBE 0 5 0",
        "alive,                                    PROBE 0 5 0 4+0",
        "alive; propose,                           PROBE 0 5 0",
        "unreachable; arrived; propose,            PROBE 0 5 0",
        "accept 0,                                 REPLICATE 0 3 2 0+1 1+1",
        "accept 5,                                 REPLICATE 5 6 0 5+0",
        "reject 3 1 0,                             PROBE 0 5 0",
        "reject 4 1 0,                             PROBE 0 2 0 1+1",
        "reject 4 4 0,                             PROBE 0 4 0 3+1",
        "reject 4 4 2,                             PROBE 0 3 0 2+1",
        "reject 4 1 2,                             PROBE 0 2 0 1+1",
        "reject 4 3 4,                             PROBE 0 4 0 3+1",
        "reject 4 4 1,                             PROBE 0 1 0 0+1",
        "accept 2; unreachable; accept 1,          PROBE 2 3 0",
        "accept 2; unreachable; reject 2 0 0,      PROBE 2 3 0",
        "accept 2; unreachable; reject 4 0 0,      PROBE 2 3 0",
        "accept 5; unreachable; alive,             PROBE 5 6 0 5+0",
        "accept 5; unreachable; alive; propose,    PROBE 5 6 0 5+1",
        "accept 5; unreachable; accept 5,          REPLICATE 5 6 0",
        "accept 5; propose; unreachable; accept 5, REPLICATE 5 7 1 5+1",
        "other 5; accept 5,                        REPLICATE 5 6 0 5+0",
        "other 5; alive; accept 5,                 REPLICATE 5 6 0 5+0",
        "other 5; alive; accept 4,                 REPLICATE 4 6 1 4+1",
        "other 5; alive; tick; accept 4,           REPLICATE 4 6 1 4+1"
    })
    void probe(String events, String expected) {
        assertThat(run(new Node(config().withFlow(1, 2, 0)), events)).isEqualTo(expected);
    }

    /** The entries 2 and 3 fill the window. */
    @ParameterizedTest
    @CsvSource({
        "propose,                                  REPLICATE 1 4 2",
        "accept 0,                                 REPLICATE 1 4 2",
        "accept 1; other 5,                        REPLICATE 1 4 2",
        "accept 2,                                 REPLICATE 2 5 2 3+1",
        "accept 2; propose,                        REPLICATE 2 5 2",
        "accept 4,                                 REPLICATE 4 6 1 4+1",
        "alive,                                    REPLICATE 1 4 2 3+0",
        "alive; propose,                           REPLICATE 1 4 2",
        "accept 5; alive,                          REPLICATE 5 6 0",
        "reject 1 0 0,                             REPLICATE 1 4 2",
        "reject 3 2 0,                             PROBE 1 2 0 1+1",
        "unreachable,                              PROBE 1 2 0",
        "failed,                                   REPLICATE 1 4 2",
        "demote; promote,                          REPLICATE 1 4 2",
        "remove; promote,                          PROBE 0 5 0 4+1",
        "accept 4; other 5; accept 5,              REPLICATE 5 6 0",
        "accept 4; other 5; tick; accept 5,        REPLICATE 5 6 0 5+0",
        "accept 4; other 5; unreachable; accept 5, REPLICATE 5 6 0 5+0",
        "transfer; accept 4,                       REPLICATE 4 6 1 4+1",
        "transfer; accept 5,                       REPLICATE 5 6 0 5+0 TimeoutNow"
    })
    void pipeline(String events, String expected) {
        assertThat(run(new Node(config().withFlow(1, 2, 0)), "accept 1; " + events))
                .isEqualTo(expected);
    }

    /** The log has a snapshot at 5, and begins at 4. */
    @ParameterizedTest
    @CsvSource({
        "reject 4 3 0,                      PROBE 0 4 0 3+1",
        "reject 4 2 0,                      SNAPSHOT 0 6 0 InstallSnapshot",
        "accept 1; alive,                   SNAPSHOT 1 6 0",
        "accept 1; unreachable,             SNAPSHOT 1 6 0",
        "accept 1; accept 2,                SNAPSHOT 2 6 0",
        "accept 1; accept 3,                REPLICATE 3 6 2 3+1 4+1",
        "accept 1; accept 5,                REPLICATE 5 6 0",
        "accept 1; reject 4 0 0,            SNAPSHOT 1 6 0",
        "accept 1; reject 5 0 0,            SNAPSHOT 1 2 0",
        "accept 1; reject 5 0 0; accept 2,  SNAPSHOT 2 3 0",
        "accept 1; reject 5 0 0; accept 5,  REPLICATE 5 6 0 5+0",
        "accept 1; reject 5 0 0; arrived,   PROBE 1 6 0",
        "accept 1; arrived; propose,        PROBE 1 6 0",
        "accept 1; arrived; propose; alive, PROBE 1 6 0 5+1",
        "accept 1; failed; propose,         PROBE 1 2 0",
        "accept 1; failed; alive,           SNAPSHOT 1 6 0 InstallSnapshot"
    })
    void snapshotTransfer(String events, String expected) {
        assertThat(run(new Node(config().withFlow(1, 2, 0)), "other 5; compact; " + events))
                .isEqualTo(expected);
    }

    @Test
    void silentMemberGetsNoSnapshot() {
        assertThat(run(new Node(), "accept 1; other 5; unreachable; compact; tick; propose"))
                .isEqualTo("PROBE 1 2 0");
    }

    @ParameterizedTest
    @CsvSource({"16, REPLICATE 1 4 2 2+1", "17, REPLICATE 1 5 3 3+1"})
    void windowCountsPayload(long bytes, String expected) {
        assertThat(run(new Node(config().withFlow(1, 9, bytes)), "accept 0; accept 1"))
                .isEqualTo(expected);
    }

    @Test
    void partialAcceptanceEndsTheWait() {
        assertThat(run(new Node(config().withFlow(99, 1, 0)), "accept 0; accept 1; propose"))
                .isEqualTo("REPLICATE 1 6 1 5+0");
    }

    @Test
    void commitBeyondTheSentEntriesNeedsNoAppend() {
        var node = new Node(config().withFlow(99, 1, 0));
        assertThat(run(node, "accept 0; other 5; alive; propose; other 6; accept 1"))
                .isEqualTo("REPLICATE 1 6 1");
    }

    @Test
    void evictedEntriesAreFetchedOnceForAProbe() {
        var node = new Node(config(), 1);
        assertThat(run(node, "reject 4 1 0")).isEqualTo("PROBE 0 2 0 1+0");
        assertThat(node.log.wanted()).isEqualTo(2);
        node.log.lend(2, List.of(entry(2, 2)), node.raft::entriesFetched);
        assertThat(node.flush()).containsExactly(new Append(2, 1, 6, 1, 2, List.of(entry(2, 2)), 0));
        perform(node, "alive");
        assertThat(node.log.wanted()).isZero();
    }

    @Test
    void ownWritesCountInAnyMode() {
        var node = new Node().leading();
        node.raft.reportUnreachable(1);
        perform(node, "propose");
        perform(node, "accept", "6");
        assertThat(node.log.committed()).isEqualTo(5);
        node.flush();
        assertThat(node.log.committed()).isEqualTo(6);
        assertThat(node.raft.status().peers())
                .containsEntry(1L, new PeerStatus(6, 7, PeerStatus.Mode.PROBE, true, false, 0));
    }

    private static String run(Node node, String events) {
        var sent = node.leading().flush();
        for (var event : events.split("; ", -1)) {
            perform(node, event.split(" ", -1));
            sent = node.flush();
        }
        var peer = Objects.requireNonNull(node.raft.status().peers().get(2L));
        var result =
                new StringBuilder(peer.mode() + " " + peer.match() + " " + peer.next() + " " + peer.inflightMessages());
        sent.stream()
                .filter(message -> message.to() == 2)
                .forEach(message -> result.append(' ').append(show(message)));
        return result.toString();
    }

    private static String show(Message message) {
        return message instanceof Append append
                ? append.previousIndex() + "+" + append.entries().size()
                : message.getClass().getSimpleName();
    }

    private static void perform(Node node, String... event) {
        long[] n = List.of(event).stream().skip(1).mapToLong(Long::parseLong).toArray();
        switch (event[0]) {
            case "accept" -> respond(node, new AppendAccepted(1, 2, 6, n[0]));
            case "other" -> respond(node, new AppendAccepted(1, 3, 6, n[0]));
            case "reject" -> respond(node, new AppendRejected(1, 2, 6, n[0], n[1], n[2]));
            case "alive" -> respond(node, new HeartbeatResponse(1, 2, 6, Bytes.EMPTY));
            case "unreachable" -> node.raft.reportUnreachable(2);
            case "arrived", "failed" -> node.raft.reportSnapshot(2, event[0].equals("arrived"));
            case "propose" -> node.raft.propose(List.of(Bytes.EMPTY));
            case "transfer" -> node.raft.transferLeadership(2);
            case "tick" -> node.tick(10);
            case "demote" -> node.change(ConfChangeType.ADD_LEARNER_NODE, 2);
            case "promote" -> node.change(ConfChangeType.ADD_NODE, 2);
            case "remove" -> node.change(ConfChangeType.REMOVE_NODE, 2);
            case "compact" -> {
                node.log.createSnapshot(5, Node.MEMBERS, Bytes.EMPTY);
                node.log.compact(3);
            }
            default -> throw new IllegalArgumentException(event[0]);
        }
    }

    private static void respond(Node node, Message response) {
        assertThat(node.raft.step(response)).isEqualTo(Outcome.ACCEPTED);
        assertThat(node.raft.status().peers().get(response.from())).returns(true, PeerStatus::recentlyActive);
    }
}
