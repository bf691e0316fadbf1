// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Message.Heartbeat;
import org.kvorum.raft.Message.TimeoutNow;
import org.kvorum.raft.Message.VoteResponse;

/** Member 1 of the voters 1 to 3 and the learner 4. It starts in term 5, with entries of the terms 2, 2, 4, 4. */
final class Node {
    static final ConfState MEMBERS = ConfState.of(List.of(1L, 2L, 3L), List.of(4L));

    final RaftLog log;
    final Raft raft;

    Node() {
        this(config(), Long.MAX_VALUE);
    }

    Node(RaftConfig config) {
        this(config, Long.MAX_VALUE);
    }

    Node(RaftConfig config, long budget) {
        log = new RaftLog(budget);
        log.loadEntries(List.of(entry(2, 1), entry(2, 2), entry(4, 3), entry(4, 4)));
        log.loadHardState(new HardState(5, 0, 0));
        log.loadMembership(MEMBERS);
        raft = new Raft(config, log);
    }

    static RaftConfig config() {
        return RaftConfig.of(1, new Random(1));
    }

    /** Returns an entry with 8 bytes of data, and an encoded size of 16 if the numbers are small. */
    static Entry entry(long term, long index) {
        return Entry.normal(term, index, Bytes.bigEndian(index));
    }

    static Snapshot snapshot(long index, long term) {
        return new Snapshot(index, term, MEMBERS, Bytes.EMPTY);
    }

    /** Makes it a follower of member 2. */
    Node following() {
        step(new Heartbeat(1, 2, 5, 0, Bytes.EMPTY));
        return this;
    }

    /** Makes it the leader of term 6, which has probed the others with its empty entry 5. */
    Node leading() {
        step(new TimeoutNow(1, 2, 5));
        step(new VoteResponse(1, 2, 6, false, true));
        return this;
    }

    void tick(int ticks) {
        for (int i = 0; i < ticks; i++) {
            raft.tick();
        }
    }

    void change(ConfChangeType type, long id) {
        raft.applyConfChange(new ConfChange(0, type, id, Bytes.EMPTY));
    }

    RaftRole role() {
        return raft.softState().role();
    }

    List<Message> step(Message message) {
        raft.step(message);
        return flush();
    }

    /** Saves all Readies, and returns their messages. Applies nothing. */
    List<Message> flush() {
        List<Message> sent = new ArrayList<>();
        for (int round = 0; raft.hasReady(); round++) {
            assertThat(round).as("rounds of work").isLessThan(100);
            var ready = raft.ready();
            raft.appended(ready);
            sent.addAll(ready.messages());
            sent.addAll(ready.messagesAfterAppend());
        }
        return sent;
    }
}
