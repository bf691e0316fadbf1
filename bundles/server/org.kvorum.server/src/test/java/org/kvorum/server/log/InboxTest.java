// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Message;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.RaftLog;

final class InboxTest {
    @Test
    void limitsTheBytesThatWaitAndThatOneDrainAppends() {
        var log = new RaftLog();
        log.loadMembership(ConfState.of(List.of(1L, 2L), List.of()));
        var raft = new Raft(RaftConfig.of(1, new Random(1)), log);
        var inbox = new Inbox(100_000, () -> {});
        for (int i = 0; i < 20; i++) {
            assertThat(inbox.offer(appendAfter(i))).isEqualTo(i < 10);
        }
        assertThat(inbox.offer(new Message.Heartbeat(1, 2, 1, 0, Bytes.EMPTY))).isTrue();

        inbox.drain(new ProposalIntake(1, raft, 1, leader -> false), raft, 30_000);

        assertThat(raft.ready().entries()).hasSize(3);
        assertThat(inbox.offer(appendAfter(3))).isTrue();
    }

    private static Message appendAfter(long index) {
        var entry = Entry.normal(1, index + 1, Bytes.wrap(new byte[10_000]));
        return new Message.Append(1, 2, 1, index, Math.min(1, index), List.of(entry), 0);
    }

    @Test
    void heartbeatsPassWhileAppendsAreDropped() {
        var raft = new Raft(RaftConfig.of(1, new Random(1)), new RaftLog());
        var inbox = new Inbox(100_000, () -> {});
        inbox.offer(appendAfter(0));
        inbox.offer(new Message.Heartbeat(1, 2, 1, 0, Bytes.EMPTY));

        inbox.drain(new ProposalIntake(1, raft, 1, leader -> false), raft, 0);

        var ready = raft.ready();
        assertThat(ready.entries()).isEmpty();
        assertThat(ready.messages()).containsExactly(new Message.HeartbeatResponse(2, 1, 1, Bytes.EMPTY));
    }
}
