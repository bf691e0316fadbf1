// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.FailPoints;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.Simulation;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Message;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.ReadState;
import org.kvorum.raft.Ready;
import org.kvorum.raft.Snapshot;
import org.kvorum.raft.SoftState;

/** A member whose disk does not respond. */
final class StuckDiskTest implements ConsensusOutput {
    private static final Duration TICK = Duration.ofMillis(100);

    private final List<Message> sent = new ArrayList<>();
    private final Simulation simulation = new Simulation(1);

    private final List<Ready> written = new ArrayList<>();
    private final List<ReadState> reads = new ArrayList<>();

    private ConsensusLoop start(Long... voters) {
        var log = new RaftLog();
        log.loadMembership(ConfState.of(List.of(voters), List.of()));
        var loop = ConsensusLoops.of(
                1,
                simulation.newEnvironment("member").newEventLoop("raft", failure -> {}),
                new Raft(RaftConfig.of(1, new Random(1)), log),
                log,
                TICK,
                FailPoints.NONE);
        loop.attach(this);
        loop.start(Duration.ZERO);
        return loop;
    }

    private ConsensusLoop startAlone() {
        var loop = start(1L);
        while (!written.isEmpty() || !loop.view().decidesAlone()) {
            acknowledge(loop);
            simulation.runFor(TICK);
        }
        return loop;
    }

    private void acknowledge(ConsensusLoop loop) {
        var readies = List.copyOf(written);
        written.clear();
        loop.appended(readies);
        runTasks();
    }

    /** Runs what the loop has to do now, without a tick. */
    private void runTasks() {
        simulation.runFor(Duration.ZERO);
    }

    /** Otherwise, the health checks of a lone member would succeed, because it reads without the disk. */
    @Test
    void aloneAnswersNoLinearizableReads() {
        var loop = startAlone();
        loop.propose(new Proposal.Untracked(Bytes.utf8("put")));
        runTasks();
        for (int i = 0; i < 10; i++) {
            assertThat(loop.view().decidesAlone()).isTrue();
            simulation.runFor(TICK);
        }
        loop.readIndex(Bytes.utf8("read"));
        runTasks();
        assertThat(loop.view().decidesAlone()).isFalse();
        assertThat(reads).isEmpty();

        acknowledge(loop);
        loop.readIndex(Bytes.utf8("read again"));
        runTasks();
        assertThat(loop.view().decidesAlone()).isTrue();
        assertThat(reads).hasSize(1);
    }

    @Test
    void aloneCollectsProposalsDuringAWrite() {
        var loop = startAlone();
        proposeOneByOne(loop, 4);
        assertThat(entriesOfEachWrite()).containsExactly(1);

        acknowledge(loop);
        assertThat(entriesOfEachWrite()).containsExactly(3);
    }

    /** Otherwise, proposals that have timed out would fill the memory. */
    @Test
    void aloneStopsCollectingProposals() {
        var loop = startAlone();
        proposeOneByOne(loop, 4);

        simulation.runFor(TICK.multipliedBy(10));
        assertThat(entriesOfEachWrite()).containsExactly(1, 3);
    }

    private void proposeOneByOne(ConsensusLoop loop, int count) {
        for (int i = 0; i < count; i++) {
            loop.propose(new Proposal.Untracked(Bytes.utf8("put")));
            runTasks();
        }
    }

    private List<Integer> entriesOfEachWrite() {
        return written.stream()
                .map(ready -> ready.entries().size())
                .filter(entries -> entries > 0)
                .toList();
    }

    @Test
    void stillForwardsProposalsToTheLeader() {
        var loop = start(1L, 2L, 3L);
        loop.receive(new Message.Append(1, 2, 1, 0, 0, List.of(Entry.normal(1, 1, Bytes.utf8("entry"))), 0));
        runTasks();

        loop.propose(new Proposal.Untracked(Bytes.utf8("put")));
        runTasks();
        assertThat(sent).isEmpty();
        for (int i = 0; i < 10; i++) {
            loop.receive(new Message.Heartbeat(1, 2, 1, 0, Bytes.EMPTY));
            simulation.runFor(TICK);
        }

        assertThat(sent).anyMatch(Message.Propose.class::isInstance);
    }

    @Override
    public void write(Ready ready) {
        written.add(ready);
    }

    @Override
    public void flush() {}

    @Override
    public void apply(List<Entry> entries) {}

    @Override
    public void install(Snapshot snapshot) {}

    @Override
    public void send(List<Message> messages) {
        sent.addAll(messages);
    }

    @Override
    public void read(List<ReadState> answers) {
        reads.addAll(answers);
    }

    @Override
    public void changed(SoftState state) {}
}
