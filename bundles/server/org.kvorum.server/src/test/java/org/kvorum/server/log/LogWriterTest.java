// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.wal.Wal;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.Simulation;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Message;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.Ready;
import org.kvorum.raft.Snapshot;
import org.slf4j.helpers.NOPLogger;

/** The loop of the log does no work that can wait. */
final class LogWriterTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final List<String> calls = new ArrayList<>();
    private final List<HardState> savedStates = new ArrayList<>();
    private final RaftLog log = new RaftLog();
    private final Simulation background = new Simulation(1);
    private long savedCommit;
    private int stepsToReclaim = 3;
    private final Raft raft;
    private final LogWriter writer;

    LogWriterTest() {
        log.loadMembership(ConfState.of(List.of(1L), List.of()));
        raft = new Raft(RaftConfig.of(1, new Random(1)), log);
        writer = new LogWriter(
                recorder(EventLoop.class),
                background.newEnvironment("member").newEventLoop("background", failure -> {}),
                recorder(Wal.class),
                () -> 0,
                new SlowDisk(NOPLogger.NOP_LOGGER, () -> 0, Duration.ZERO, Metrics.none()),
                readies -> readies.forEach(this::acknowledge),
                failure -> calls.add(failure.toString()),
                FailPoints.NONE,
                () -> null);
    }

    private <T> T recorder(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (it, method, arguments) -> {
                    if (method.getName().equals("execute")) {
                        tasks.add((Runnable) arguments[0]);
                    } else if (method.getName().equals("schedule")) {
                        timers.add((Runnable) arguments[1]);
                    } else if (method.getName().equals("inLoop")) {
                        return true;
                    } else {
                        calls.add(method.getName());
                    }
                    if (method.getName().equals("append") && arguments[1] instanceof HardState state) {
                        savedCommit = state.commit();
                        savedStates.add(state);
                    }
                    if (method.getName().equals("reclaim")) {
                        return --stepsToReclaim > 0;
                    }
                    return method.getReturnType() == int.class ? 0 : null;
                }));
    }

    private void acknowledge(Ready ready) {
        raft.appended(ready);
    }

    /** Writes the output of Raft and runs the loop; returns the calls of the log. */
    private List<String> step() {
        while (raft.hasReady()) {
            writer.write(raft.ready());
        }
        return run();
    }

    private List<String> run() {
        calls.clear();
        for (var task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
        return List.copyOf(calls);
    }

    private void commitAnEntry() {
        raft.campaign();
        step();
        step();
        assertThat(raft.propose(List.of(Bytes.utf8("a")))).isNotNull();
        assertThat(step()).containsSubsequence("append", "sync");
        assertThat(raft.hasReady()).as("a new commit index").isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommitIndexIsSyncedSoonUnlessAnEntryFollows(boolean follows) {
        commitAnEntry();
        step();
        writer.flush();
        assertThat(run()).containsExactly("append");
        if (follows) {
            raft.propose(List.of(Bytes.utf8("b")));
            step();
        }
        tasks.addAll(timers);
        assertThat(run()).isEqualTo(follows ? List.of() : List.of("sync"));
    }

    @Test
    void aCommitIndexWaitsForTheNextEntry() {
        commitAnEntry();
        assertThat(step()).isEmpty();

        var unused = raft.propose(List.of(Bytes.utf8("b")));
        assertThat(step()).containsExactly("append", "sync");
        assertThat(savedCommit).isEqualTo(2);
    }

    @Test
    void aCommitIndexIsWrittenByAFlush() {
        commitAnEntry();
        step();

        writer.flush();
        assertThat(run()).containsExactly("append");
        writer.flush();
        assertThat(run()).isEmpty();
    }

    @Test
    void aCommitIndexIsWrittenBeforeASnapshot() {
        commitAnEntry();
        step();

        writer.saveSnapshot(new Snapshot(2, 1, ConfState.of(List.of(1L), List.of()), Bytes.EMPTY), 0, () -> {});
        assertThat(run()).startsWith("append", "saveSnapshot");
    }

    @Test
    void anotherLoopFreesTheSpaceOfDeletedSegmentsWithPauses() {
        writer.saveSnapshot(new Snapshot(2, 1, ConfState.of(List.of(1L), List.of()), Bytes.EMPTY), 0, () -> {});
        assertThat(run()).endsWith("purge");

        background.runFor(Duration.ZERO);
        assertThat(calls).endsWith("purge", "reclaim");

        background.runFor(Duration.ofMinutes(1));
        assertThat(calls).endsWith("purge", "reclaim", "reclaim", "reclaim");
    }

    @Test
    void aVoteIsSyncedAlthoughTheLastReadyOfItsBatchNeedsNoSync() {
        raft.step(new Message.VoteRequest(1, 2, 5, 0, 0, false, false));
        writer.write(raft.ready());
        raft.step(new Message.Heartbeat(1, 2, 5, 0, Bytes.EMPTY));
        assertThat(step()).endsWith("append", "sync");
    }

    /** Otherwise a write that is cut within these entries leaves a log with a gap. */
    @Test
    void aSnapshotIsCommittedBeforeTheEntriesThatFollowIt() {
        var snapshot = new Snapshot(9, 5, ConfState.of(List.of(1L, 2L), List.of()), Bytes.EMPTY);
        raft.step(new Message.InstallSnapshot(1, 2, 5, snapshot));
        raft.step(new Message.Append(1, 2, 5, 9, 5, List.of(Entry.normal(5, 10, Bytes.EMPTY)), 10));
        assertThat(step()).containsSequence("saveSnapshot", "append", "append", "sync");
        assertThat(savedStates).containsExactly(new HardState(5, 0, 9), new HardState(5, 0, 10));
    }

    /** Otherwise the WAL would sync within the batch. */
    @Test
    void theHardStateFollowsAllEntriesOfItsBatch() {
        raft.step(new Message.Append(1, 2, 5, 0, 0, List.of(Entry.normal(5, 1, Bytes.EMPTY)), 1));
        writer.write(raft.ready());
        raft.step(new Message.Append(1, 2, 5, 1, 5, List.of(Entry.normal(5, 2, Bytes.EMPTY)), 2));
        step();
        assertThat(savedStates).containsExactly(new HardState(5, 0, 2));
    }
}
