// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Message;
import org.kvorum.server.cluster.PeerHistory.State;

/**
 * Member 1 compares with member 2. Each letter is an entry, and each dot a compacted one. From the first question mark
 * on, the entries are not committed, and the digest begins after the last one.
 */
final class PeerHistoryTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            abc/abc              | ACCEPTED | 0
            abc/etcd             | ACCEPTED | 0
            ab/.bc               | BEHIND   | 1
            abc/ab               | BEHIND   | 2
            ab/abc abc/abcd      | ACCEPTED | 0
            ab/abc abx/abc       | DIVERGED | 0
            ab/abcd ab/ab        | ACCEPTED | 0
            ab/..cd              | UNKNOWN  | 1
            ..cd/ab              | UNKNOWN  | 2
            ab/..cd abcd/.....f  | UNKNOWN  | 1
            ab/..cd ...d/..cde   | ACCEPTED | 0
            abc/axc              | DIVERGED | 0
            ab/..??ef            | UNKNOWN  | 0
            ab/...?ef            | UNKNOWN  | 1
            abc/axc abc/abc      | ACCEPTED | 0
            abc/abc abc/ax       | DIVERGED | 0
            """)
    void followsTheComparisons(String comparisons, State state, long behind) {
        var history = PeerHistory.UNCHECKED;
        for (var pair : comparisons.split(" ", -1)) {
            var logs = pair.split("/", -1);
            history = history.after(log(1, logs[0]), log(2, logs[1]));
        }
        assertThat(history.state()).isEqualTo(state);
        assertThat(history.behind()).isEqualTo(behind);
    }

    /**
     * Member 1 is behind. The columns: heartbeats of 1 and of 2; a vote request, and one after long without a leader.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UNCHECKED | [false, false, false, false]
            ACCEPTED  | [true, true, true, true]
            BEHIND    | [false, true, true, true]
            UNKNOWN   | [false, true, false, true]
            DIVERGED  | [false, false, false, false]
            """)
    void passesMessages(State state, String expected) {
        var history = new PeerHistory(state, 1, 9);
        var vote = new Message.VoteRequest(1, 2, 3, 9, 2, true, false);
        assertThat(List.of(
                        history.passes(new Message.Heartbeat(2, 1, 2, 0, Bytes.EMPTY), true),
                        history.passes(new Message.Heartbeat(1, 2, 2, 0, Bytes.EMPTY), false),
                        history.passes(vote, false),
                        history.passes(vote, true)))
                .hasToString(expected);
    }

    private static LogDigest log(long member, String text) {
        var entries = IntStream.range(Math.max(text.lastIndexOf('.'), text.lastIndexOf('?')) + 1, text.length())
                .mapToObj(at -> Entry.normal(2, at + 1L, Bytes.utf8(text.substring(at, at + 1))))
                .toList();
        int commit = text.contains("?") ? text.indexOf('?') : text.length();
        return text.equals("etcd") ? LogDigest.NONE : LogDigest.of(7, member, commit, entries);
    }
}
