// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.kvorum.raft.BootstrapEntries;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.Ready;
import org.kvorum.raft.Snapshot;

/** The data that survives a crash: the synced part of the log, and the last checkpoint of the state machine. */
final class Disk {
    private HardState hardState = HardState.EMPTY;
    private Snapshot base = Snapshot.EMPTY;
    private final List<Entry> entries = new ArrayList<>();
    private StateMachine checkpoint = new StateMachine();

    void found(BootstrapEntries bootstrap) {
        append(bootstrap.entries());
        hardState = bootstrap.hardState();
    }

    void write(Ready ready) {
        ready.snapshot().ifPresent(this::install);
        append(ready.entries());
        ready.hardState().ifPresent(state -> hardState = state);
    }

    /** Simulates a power failure during a write: only the first entries are on disk. */
    void writePartly(Ready ready, RandomGenerator random) {
        if (ready.snapshot().isEmpty() && !ready.entries().isEmpty()) {
            append(ready.entries().subList(0, random.nextInt(ready.entries().size() + 1)));
        }
    }

    private void install(Snapshot snapshot) {
        if (base.index() < snapshot.index()) {
            base = snapshot;
            entries.clear();
        }
    }

    private void append(List<Entry> appended) {
        for (var entry : appended) {
            if (base.index() < entry.index()) {
                int position = (int) (entry.index() - base.index() - 1);
                if (entries.size() < position) {
                    throw new AssertionError("gap on disk before " + entry);
                }
                entries.subList(position, entries.size()).clear();
                entries.add(entry);
            }
        }
    }

    void checkpoint(StateMachine state) {
        checkpoint = state.copy();
    }

    /** Deletes the entries up to the snapshot's index. */
    void compact(Snapshot snapshot) {
        int dropped = (int) (snapshot.index() - base.index());
        entries.subList(0, dropped).clear();
        base = snapshot;
    }

    long lastIndex() {
        return base.index() + entries.size();
    }

    HardState hardState() {
        return hardState;
    }

    StateMachine restartState() {
        var state = checkpoint.copy();
        if (state.applied() < base.index()) {
            state.restore(base);
        }
        return state;
    }

    RaftLog restartLog(StateMachine state, long bytesMax) {
        var log = new RaftLog(bytesMax);
        log.loadSnapshot(base);
        log.loadEntries(entries);
        log.loadHardState(hardState);
        log.loadMembership(state.members());
        return log;
    }

    List<Entry> entries() {
        return entries;
    }

    Snapshot base() {
        return base;
    }
}
