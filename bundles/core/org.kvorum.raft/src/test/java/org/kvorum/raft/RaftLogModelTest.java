// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.raft.Node.entry;
import static org.kvorum.raft.Node.snapshot;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;

/** Compares the log with a list, and with a disk that completes the writes late. */
class RaftLogModelTest {
    private static final int KEPT = 3;

    private final Random random = new Random(Long.getLong("kvorum.seed", 1));
    private final RaftLog log = new RaftLog(KEPT * entry(1, 1).retainedBytes());
    private final List<Entry> model = new ArrayList<>(List.of(entry(0, 0)));
    private final List<Entry> disk = new ArrayList<>(model);
    private final List<Entry> fresh = new ArrayList<>();
    private final ArrayDeque<RaftLog.Write> writes = new ArrayDeque<>();
    private Optional<Snapshot> received = Optional.empty();
    private long term = 2;
    private long entryTerm = 2;
    private int compacted;
    private int inMemory = 1;
    private int durable;
    private int commit;

    @Test
    void behavesLikeAList() {
        for (int step = 0; step < 5000; step++) {
            switch (random.nextInt(20)) {
                case 0 -> term++;
                case 1 -> append(++entryTerm, random.nextInt(commit, model.size()) + 1);
                case 2 -> install(commit + random.nextInt(1, 20));
                case 3 -> compact(random.nextInt(compacted, durable + 1));
                case 4, 5, 6, 7 -> submit();
                case 8, 9, 10, 11, 12 -> complete();
                default -> append(entryTerm, model.size());
            }
            inMemory = Math.max(inMemory, Math.max(compacted, durable - KEPT) + 1);
            compare();
        }
    }

    private static void put(List<Entry> list, Entry entry) {
        while (list.size() < entry.index()) {
            list.add(entry);
        }
        list.subList((int) entry.index(), list.size()).clear();
        list.add(entry);
    }

    private void append(long newTerm, int index) {
        var entry = entry(newTerm, index);
        log.append(entry);
        put(model, entry);
        fresh.removeIf(old -> index <= old.index());
        fresh.add(entry);
        durable = Math.min(durable, index - 1);
        inMemory = Math.min(inMemory, index);
        log.append(model.get(random.nextInt(compacted, model.size())));
    }

    private void install(int index) {
        received = Optional.of(snapshot(index, ++entryTerm));
        log.install(received.get());
        put(model, entry(entryTerm, index));
        fresh.clear();
        compacted = index;
        durable = index;
        commit = index;
        inMemory = index + 1;
    }

    private void compact(int index) {
        log.commitTo(index);
        if (commit < index) {
            commit = index;
            log.createSnapshot(index, Node.MEMBERS, Bytes.EMPTY);
        }
        compacted = random.nextInt(compacted, index + 1);
        log.compact(compacted);
    }

    private void submit() {
        assertThat(log.hasWrite()).isEqualTo(received.isPresent() || !fresh.isEmpty());
        var last = model.get(model.size() - 1);
        writes.add(log.submit(term));
        assertThat(writes.getLast()).isEqualTo(new RaftLog.Write(received, fresh, term, last.index(), last.term()));
        received = Optional.empty();
        fresh.clear();
    }

    private void complete() {
        var write = writes.poll();
        if (write != null) {
            var state = new HardState(write.term(), 0, 0);
            log.written(write, Optional.of(state), term);
            assertThat(log.savedHardState()).isEqualTo(state);
            write.entries().forEach(entry -> put(disk, entry));
            int last = (int) write.lastIndex();
            if (write.term() == term && last < model.size() && model.get(last).term() == write.lastTerm()) {
                durable = Math.max(durable, last);
            }
        }
    }

    private void compare() {
        assertThat(new long[] {log.firstIndex(), log.firstInMemory(), log.durableIndex(), log.committed()})
                .isEqualTo(new long[] {compacted + 1, inMemory, durable, commit});
        assertThat(log.entries(inMemory, log.lastIndex() + 1, Long.MAX_VALUE))
                .isEqualTo(model.subList(inMemory, model.size()));
        assertThat(log.isSnapshotPending())
                .isEqualTo(received.isPresent()
                        || writes.stream().anyMatch(write -> write.snapshot().isPresent()));
        int index = random.nextInt(compacted - 1, model.size() + 1);
        boolean known = compacted <= index && index < model.size();
        boolean evicted = compacted < index && index < inMemory;
        assertThat(log.term(index)).isEqualTo(known ? model.get(index).term() : 0);
        assertThat(log.matches(index, log.term(index))).isEqualTo(known);
        assertThat(log.evictedChecksum(index))
                .isEqualTo(evicted ? model.get(index).checksum() : 0);
        assertThat(0 < log.evictedBytesAfter(index)).isEqualTo(Math.max(index, compacted) + 1 < inMemory);
        if (compacted < index && index <= durable) {
            assertThat(disk.get(index)).isSameAs(model.get(index));
        }
    }
}
