// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.FailPoints;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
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

/** The Raft loop of one member, in virtual time. The test plays its disk and its peers, and may start its ticks. */
final class DrivenLoop implements ConsensusOutput {
    static final Duration TICK = Duration.ofMillis(100);

    final Simulation simulation = new Simulation(1);
    final Environment environment = simulation.newEnvironment("member");
    final EventLoop events = environment.newEventLoop("raft", failure -> {
        throw new AssertionError(failure);
    });
    final RaftLog log = new RaftLog();
    final List<Message> sent = new ArrayList<>();
    final List<Ready> unwritten = new ArrayList<>();
    final List<ReadState> reads = new ArrayList<>();
    final ConsensusLoop loop;

    /** The commit index that other threads saw when committed entries were last passed on. */
    long publishedCommit;

    private final long id;

    DrivenLoop(long id, Long... voters) {
        this.id = id;
        log.loadMembership(ConfState.of(List.of(voters), List.of()));
        loop = ConsensusLoops.of(
                id, events, new Raft(RaftConfig.of(id, new Random(1)), log), log, TICK, FailPoints.NONE);
        loop.attach(this);
    }

    /** Runs the tasks of the loop. No write completes. */
    void run() {
        simulation.runFor(Duration.ZERO);
    }

    /** Completes the writes that have begun, but not those that follow from them. */
    void completeWrites() {
        var written = List.copyOf(unwritten);
        unwritten.clear();
        loop.appended(written);
        run();
    }

    void settle() {
        run();
        while (!unwritten.isEmpty()) {
            completeWrites();
        }
    }

    void receive(Message message) {
        loop.receive(message);
        settle();
    }

    void follow(long leader, long term) {
        receive(new Message.Heartbeat(id, leader, term, 0, Bytes.EMPTY));
    }

    /** Wins the term, which must be at least 2, with the vote of member 2. */
    void lead(long term) {
        receive(new Message.TimeoutNow(id, 2, term - 1));
        receive(new Message.VoteResponse(id, 2, term, false, true));
    }

    /** Returns the data of the entries that are not empty. */
    List<Bytes> appended() {
        return log.entries(1, log.durableIndex() + 1, Long.MAX_VALUE).stream()
                .map(Entry::data)
                .filter(data -> !data.isEmpty())
                .toList();
    }

    /** Only member 3 runs a program that does not know bound proposals. */
    @Override
    public boolean acceptsBoundProposals(long leader) {
        return leader != 3 && leader != id;
    }

    @Override
    public void write(Ready ready) {
        unwritten.add(ready);
    }

    @Override
    public void flush() {}

    @Override
    public void apply(List<Entry> entries) {
        publishedCommit = loop.view().commit();
    }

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
