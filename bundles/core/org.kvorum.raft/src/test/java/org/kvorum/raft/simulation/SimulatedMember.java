// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.simulation;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.BootstrapEntries;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.Message;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.RaftRole;
import org.kvorum.raft.RaftStatus;
import org.kvorum.raft.Ready;
import org.kvorum.raft.Snapshot;

/** A member with its driver. Disk writes and applying entries take time, and the process may crash at any time. */
final class SimulatedMember {
    private final long id;
    private final RaftConfig config;
    private final RandomGenerator random;
    private final Invariants invariants;
    private final Consumer<Message> network;
    private final Disk disk = new Disk();

    private boolean running;
    private RaftLog log = new RaftLog();
    private Raft raft;
    private StateMachine state = new StateMachine();
    private final ArrayDeque<Ready> writing = new ArrayDeque<>();
    private final ArrayDeque<Object> applying = new ArrayDeque<>();

    /** The log according to all Readies, including parts that are not durable yet. */
    private final TreeMap<Long, Entry> view = new TreeMap<>();

    /** Evicted entries on their way from the disk. They may be obsolete when they arrive. */
    private List<Entry> fetching = List.of();

    private long viewBaseIndex;
    private long viewBaseTerm;
    private long commit;
    private final Map<Bytes, Long> reads = new HashMap<>();
    private int snapshotsInstalled;
    private int readsAnswered;

    SimulatedMember(RaftConfig config, RandomGenerator random, Invariants invariants, Consumer<Message> network) {
        this.id = config.id();
        this.config = config;
        this.random = random;
        this.invariants = invariants;
        this.network = network;
        this.raft = new Raft(config, log);
        invariants.watch(id, disk);
    }

    /** Makes this member one of the initial members of the cluster; this is on disk before the run starts. */
    void found(List<ConfChange> initialMembers) {
        disk.found(BootstrapEntries.of(initialMembers));
    }

    // ------------------------------------------------------------ life cycle

    void start() {
        running = true;
        invariants.voted(id, disk.hardState());
        state = disk.restartState();
        log = disk.restartLog(state, random.nextBoolean() ? Long.MAX_VALUE : 1 + random.nextInt(1000));
        fetching = List.of();
        raft = new Raft(config.withApplied(state.applied()), log);
        view.clear();
        viewBaseIndex = disk.base().index();
        viewBaseTerm = disk.base().term();
        disk.entries().forEach(entry -> view.put(entry.index(), entry));
        commit = raft.status().hardState().commit();
        settle();
    }

    /** Crashes. An acknowledged write is lost unless it was synced, and a pending one may be on disk. */
    void crash() {
        running = false;
        disk.crash(writing, random);
        writing.clear();
        applying.clear();
        reads.clear();
    }

    // ------------------------------------------------------------ events

    void act(Consumer<Raft> call) {
        call.accept(raft);
        settle();
    }

    void read(Bytes context) {
        reads.put(context, invariants.lastCommitted());
        act(consensus -> consensus.readIndex(context));
    }

    /** Begins or ends a read of evicted entries; returns whether there was one. */
    private boolean fetch() {
        var read = fetching;
        long wanted = log.wanted();
        if (!read.isEmpty()) {
            fetching = List.of();
            log.lend(read.get(0).index(), read, () -> act(Raft::entriesFetched));
        } else if (wanted != 0) {
            fetching = disk.entries().stream()
                    .filter(entry -> wanted <= entry.index())
                    .limit(1 + random.nextInt(8))
                    .toList();
        }
        return !read.isEmpty() || !fetching.isEmpty();
    }

    boolean finishWrite() {
        boolean fetched = fetch();
        var ready = writing.poll();
        if (ready == null) {
            return fetched;
        }
        disk.write(ready);
        invariants.voted(id, disk.hardState());
        raft.appended(ready);
        ready.messagesAfterAppend().forEach(this::send);
        ready.snapshot().ifPresent(applying::add);
        settle();
        return true;
    }

    boolean finishApply() {
        var next = applying.poll();
        if (next == null) {
            return false;
        }
        if (next instanceof Snapshot snapshot) {
            state.restore(snapshot);
            snapshotsInstalled++;
        } else if (next instanceof Entry entry) {
            apply(entry);
        }
        invariants.applied(state);
        raft.applied(state.applied());
        settle();
        return true;
    }

    private void apply(Entry entry) {
        state.apply(entry);
        if (entry.type() == EntryType.CONF_CHANGE) {
            state.changed(raft.applyConfChange(RaftCodec.decodeConfChange(entry.data())));
        }
    }

    void checkpoint() {
        if (disk.restartState().applied() <= state.applied()) {
            disk.checkpoint(state);
        }
    }

    void compact() {
        // An installed snapshot may be newer than the state, if it is not applied yet.
        if (log.snapshot().index() < state.applied() && state.applied() <= disk.lastIndex()) {
            disk.checkpoint(state);
            var snapshot = state.snapshot();
            log.createSnapshot(snapshot.index(), snapshot.confState(), snapshot.data());
            log.compact(snapshot.index());
            disk.compact(snapshot);
        }
    }

    // ------------------------------------------------------------ driver

    private void settle() {
        while (raft.hasReady()) {
            var ready = raft.ready();
            ready.snapshot().ifPresent(this::restoreView);
            ready.entries().forEach(this::appendView);
            ready.messages().forEach(this::send);
            ready.readStates().forEach(read -> {
                var committedBefore = reads.remove(read.context());
                if (committedBefore != null) {
                    readsAnswered++;
                    invariants.read(committedBefore, read.index());
                }
            });
            for (var entry : ready.committedEntries()) {
                invariants.committed(entry, raft.status().hardState().term());
                if (disk.lastIndex() < entry.index()) {
                    throw new AssertionError("to be applied before it is durable: " + entry);
                }
            }
            applying.addAll(ready.committedEntries());
            writing.add(ready);
        }
        long before = commit;
        commit = raft.status().hardState().commit();
        for (long index = before + 1; index <= commit; index++) {
            var entry = view.get(index);
            if (entry != null) {
                invariants.committed(entry, raft.status().hardState().term());
            }
        }
        invariants.progressed(this, before);
        var newest = view.get(commit);
        if (before < commit && newest != null && raft.softState().role() == RaftRole.LEADER) {
            invariants.leaderCommitted(newest, raft.status());
        }
    }

    private void restoreView(Snapshot snapshot) {
        view.clear();
        viewBaseIndex = snapshot.index();
        viewBaseTerm = snapshot.term();
    }

    private void appendView(Entry entry) {
        view.tailMap(entry.index(), true).clear();
        invariants.appended(viewTerm(entry.index() - 1), entry);
        if (entry.type() == EntryType.CONF_CHANGE && raft.softState().role() == RaftRole.LEADER) {
            invariants.changeAppended(
                    entry, view.tailMap(state.applied(), false).values());
        }
        view.put(entry.index(), entry);
    }

    private void send(Message message) {
        invariants.sent(message);
        if (message instanceof Message.InstallSnapshot install) {
            // The driver must send the current state, with the membership of that state.
            var current = state.snapshot();
            network.accept(
                    current.index() < install.snapshot().index()
                            ? message
                            : new Message.InstallSnapshot(install.to(), install.from(), install.term(), current));
        } else {
            network.accept(message);
        }
    }

    // ------------------------------------------------------------ inspection

    /** Returns the term at the index: 0 after the end of the log, and the correct term for compacted entries. */
    long viewTerm(long index) {
        if (index == viewBaseIndex) {
            return viewBaseTerm;
        }
        var entry = view.get(index);
        return entry == null ? 0 : entry.term();
    }

    long id() {
        return id;
    }

    boolean isRunning() {
        return running;
    }

    RaftStatus status() {
        return raft.status();
    }

    StateMachine state() {
        return state;
    }

    int snapshotsInstalled() {
        return snapshotsInstalled;
    }

    int readsAnswered() {
        return readsAnswered;
    }

    Collection<Entry> viewAfter(long index) {
        return Collections.unmodifiableCollection(view.tailMap(index, false).values());
    }

    Iterable<Entry> viewEntries() {
        return Collections.unmodifiableCollection(view.values());
    }
}
