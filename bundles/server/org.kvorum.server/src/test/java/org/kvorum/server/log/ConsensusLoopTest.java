// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.FailPoints;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.InlineEventLoop;
import org.kvorum.env.sim.Simulation;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.Message;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.ReadState;
import org.kvorum.raft.Ready;
import org.kvorum.raft.Snapshot;
import org.kvorum.raft.SoftState;

/** How the loop passes on the progress of the applier. */
final class ConsensusLoopTest implements ConsensusOutput {
    private static final int MANY = 1200;

    private final RaftLog log = new RaftLog();
    private ConsensusLoop loop;
    private long committed;

    @BeforeEach
    void lead() {
        log.loadMembership(ConfState.of(List.of(1L), List.of()));
        var raft = new Raft(RaftConfig.of(1, new Random(1)), log);
        loop = ConsensusLoops.of(1, new InlineEventLoop(), raft, log, Duration.ofMillis(100), FailPoints.NONE);
        loop.attach(this);
        loop.start(Duration.ZERO);
        for (int i = 0; i < MANY; i++) {
            loop.proposeAsLeader(loop.view().term(), Bytes.utf8("entry"));
        }
        assertThat(committed).isGreaterThan(MANY);
    }

    @Test
    void removesAppliedEntries() {
        loop.applied(committed);
        assertThat(loop.status()).isCompleted();

        assertThat(loop.entries(1, MANY).join()).isEmpty();
        assertThat(log.snapshot().index()).isEqualTo(committed);
    }

    @Test
    void removesAppliedEntriesThatTheNewestSnapshotContains() {
        loop.applied(committed);
        // Raft learns the applied index with its next input, and the snapshot is recorded before that.
        loop.snapshotTaken(
                new Snapshot(committed, loop.view().term(), ConfState.EMPTY, Bytes.EMPTY),
                0,
                () -> Long.MAX_VALUE,
                id -> true);
        assertThat(loop.entries(1, MANY).join()).hasSize(MANY);
        assertThat(loop.status()).isCompleted();

        assertThat(loop.entries(1, MANY).join()).isEmpty();
    }

    @Test
    void aChangeOfTheMembersRightAfterASnapshotIsNotLost() {
        var simulation = new Simulation(1);
        var behind = new RaftLog();
        behind.loadMembership(ConfState.of(List.of(1L, 2L), List.of()));
        loop = ConsensusLoops.of(
                1,
                simulation.newEnvironment("follower").newEventLoop("raft", failure -> {}),
                new Raft(RaftConfig.of(1, new Random(1)), behind),
                behind,
                Duration.ofMillis(100),
                FailPoints.NONE);
        loop.attach(this);
        var members = ConfState.of(List.of(1L, 2L, 3L), List.of());
        var addition = new ConfChange(7, ConfChangeType.ADD_NODE, 4, Bytes.EMPTY);
        loop.receive(new Message.InstallSnapshot(1, 2, 1, new Snapshot(10, 1, members, Bytes.EMPTY)));
        loop.receive(new Message.Append(
                1, 2, 1, 10, 1, List.of(new Entry(1, 11, EntryType.CONF_CHANGE, RaftCodec.encode(addition))), 11));
        simulation.runFor(Duration.ZERO);

        // The applier does all this before the loop runs again.
        loop.applied(10);
        loop.confChangeApplied(Optional.of(addition), configuration -> {});
        loop.applied(11);
        var status = loop.status();
        simulation.runFor(Duration.ZERO);

        assertThat(status.join().confState().voters()).containsExactly(1L, 2L, 3L, 4L);
    }

    @Override
    public void write(Ready ready) {
        loop.appended(List.of(ready));
    }

    @Override
    public void flush() {}

    @Override
    public void apply(List<Entry> entries) {
        committed = entries.get(entries.size() - 1).index();
    }

    @Override
    public void install(Snapshot snapshot) {}

    @Override
    public void send(List<Message> messages) {}

    @Override
    public void read(List<ReadState> reads) {}

    @Override
    public void changed(SoftState state) {}
}
