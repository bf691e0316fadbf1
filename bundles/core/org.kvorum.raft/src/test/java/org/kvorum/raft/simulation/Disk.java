// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.simulation;

import java.util.ArrayList;
import java.util.Collection;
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

    /** The Readies that are written but not synced. The next fsync covers them, and a crash may lose them. */
    private final List<Ready> unsynced = new ArrayList<>();

    void found(BootstrapEntries bootstrap) {
        append(bootstrap.entries());
        hardState = bootstrap.hardState();
    }

    /** Writes the Ready, and syncs only if it asks for that. */
    void write(Ready ready) {
        unsynced.add(ready);
        if (ready.mustSync()) {
            unsynced.forEach(this::persist);
            unsynced.clear();
        }
    }

    /**
     * Simulates a power failure. Of the unsynced Readies and those that are still being written, any first part
     * survives. It may end within the entries of a Ready.
     */
    void crash(Collection<Ready> writing, RandomGenerator random) {
        unsynced.addAll(writing);
        int survivors = random.nextInt(unsynced.size() + 1);
        unsynced.subList(0, survivors).forEach(this::persist);
        if (survivors < unsynced.size()) {
            persistPartly(unsynced.get(survivors), random);
        }
        unsynced.clear();
    }

    private void persist(Ready ready) {
        ready.snapshot().ifPresent(this::install);
        append(ready.entries());
        ready.hardState().ifPresent(state -> hardState = state);
    }

    private void persistPartly(Ready ready, RandomGenerator random) {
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

    /** Returns whether the entry is synced, or a snapshot that includes its index. */
    boolean has(Entry entry) {
        return entry.index() <= base.index()
                || (entry.index() <= lastIndex()
                        && entries.get((int) (entry.index() - base.index() - 1)).equals(entry));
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
