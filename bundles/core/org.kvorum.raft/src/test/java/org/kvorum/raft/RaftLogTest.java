// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.bytes.Bytes;

class RaftLogTest {
    private static final ConfState MEMBERS = ConfState.of(List.of(1L), List.of());

    private final RaftLog log = new RaftLog();

    @BeforeEach
    void fiveEntries() {
        for (int i = 1; i <= 5; i++) {
            log.loadEntries(List.of(entry(1, i)));
        }
    }

    private static Entry entry(long term, long index) {
        return Entry.normal(term, index, Bytes.bigEndian(index));
    }

    @Test
    void largeEntryCountsAsARegion() {
        var limited = new RaftLog(4 << 20);
        var data = Bytes.wrap(new byte[530_000]);
        for (int index = 1; index <= 10; index++) {
            limited.loadEntries(List.of(Entry.normal(1, index, data)));
        }
        assertThat(limited.firstInMemory()).isEqualTo(7);
    }

    @Test
    void newLogBeginsAtOne() {
        var empty = new RaftLog();
        assertThat(empty.firstIndex()).isEqualTo(1);
        assertThat(empty.lastIndex()).isZero();
        assertThat(empty.term(0)).isZero();
        assertThat(empty.snapshot().isEmpty()).isTrue();
    }

    @Test
    void loadingReplacesFromTheFirstIndexOn() {
        log.loadEntries(List.of(entry(2, 4)));
        assertThat(log.durableIndex()).isEqualTo(4);
        assertThat(log.term(4)).isEqualTo(2);
        assertThat(log.term(3)).isEqualTo(1);
    }

    @Test
    void loadingLeavesNoGap() {
        assertThatThrownBy(() -> log.loadEntries(List.of(entry(1, 7)))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void loadingIgnoresCompactedEntries() {
        log.createSnapshot(3, MEMBERS, Bytes.EMPTY);
        log.compact(3);
        log.loadEntries(List.of(entry(1, 2), entry(1, 3), entry(2, 4)));
        assertThat(log.firstIndex()).isEqualTo(4);
        assertThat(log.durableIndex()).isEqualTo(4);
        log.loadEntries(List.of(entry(1, 1)));
        assertThat(log.durableIndex()).isEqualTo(4);
    }

    @Test
    void entriesStopAtTheLimitButGiveAtLeastOne() {
        int size = RaftCodec.entrySize(entry(1, 1));
        assertThat(log.entries(2, 6, 3L * size)).extracting(Entry::index).containsExactly(2L, 3L, 4L);
        assertThat(log.entries(2, 6, 3L * size - 1)).extracting(Entry::index).containsExactly(2L, 3L);
        assertThat(log.entries(2, 6, 0)).extracting(Entry::index).containsExactly(2L);
        assertThat(log.entries(2, 4, Long.MAX_VALUE)).hasSize(2);
    }

    @Test
    void compactionKeepsTheTermOfTheLastEntryItDrops() {
        log.createSnapshot(3, MEMBERS, Bytes.utf8("state"));
        log.compact(2);
        assertThat(log.firstIndex()).isEqualTo(3);
        assertThat(log.term(2)).isEqualTo(1);
        log.compact(1);
        assertThat(log.firstIndex()).isEqualTo(3);
        assertThatThrownBy(() -> log.compact(4)).isInstanceOf(IllegalArgumentException.class);
        assertThat(log.snapshot()).isEqualTo(new Snapshot(3, 1, MEMBERS, Bytes.utf8("state")));
    }

    @Test
    void snapshotsGoForwardAndNotBeyondTheEnd() {
        log.createSnapshot(3, MEMBERS, Bytes.EMPTY);
        assertThatThrownBy(() -> log.createSnapshot(3, MEMBERS, Bytes.EMPTY))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> log.createSnapshot(6, MEMBERS, Bytes.EMPTY))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void loadedSnapshotReplacesEverything() {
        log.loadSnapshot(new Snapshot(9, 4, MEMBERS, Bytes.EMPTY));
        assertThat(log.firstIndex()).isEqualTo(10);
        assertThat(log.durableIndex()).isEqualTo(9);
        assertThat(log.term(9)).isEqualTo(4);
        assertThat(log.initialMembership()).isEqualTo(MEMBERS);
        log.loadSnapshot(new Snapshot(8, 4, ConfState.EMPTY, Bytes.EMPTY));
        assertThat(log.firstIndex()).isEqualTo(10);
    }

    @Test
    void divergenceIsFoundInMemoryAndOnDisk() {
        var small = new Node(Node.config().withApplied(2), 1).log;
        var other = Bytes.utf8("other");
        for (var entry : List.of(entry(3, 2), Entry.normal(4, 3, other), Entry.normal(4, 4, other))) {
            assertThatThrownBy(() -> small.append(entry)).isInstanceOf(DivergedLogError.class);
        }
        log.append(Entry.normal(1, 5, other));
        assertThat(log.entries(5, 6, 0)).as("term 1 is not compared").containsExactly(entry(1, 5));
        assertThatThrownBy(() -> log.commitTo(6)).isInstanceOf(LostEntriesError.class);
    }

    @Test
    void onlyTheNewestChecksumsAreCompared() {
        var small = new RaftLog(0);
        for (int index = 1; index <= RaftLog.CHECKSUMS_MAX + 1; index++) {
            small.loadEntries(List.of(entry(2, index)));
        }
        small.append(Entry.normal(2, 1, Bytes.utf8("other")));
        assertThatThrownBy(() -> small.append(Entry.normal(2, 2, Bytes.utf8("other"))))
                .isInstanceOf(DivergedLogError.class);
    }

    @Test
    void oldestRequestThatIsStillEvictedIsWanted() {
        var small = new Node(Node.config(), 1).log;
        assertThat(List.of(3L, 2L, 1L, 3L))
                .allMatch(index -> small.entries(index, 5, 99).isEmpty());
        assertThat(small.wanted()).isEqualTo(3);
        assertThat(small.evictedBytesAfter(2)).isEqualTo(entry(4, 3).heapBytes());
        small.append(entry(5, 3));
        assertThat(small.wanted()).isEqualTo(2);
        small.lend(2, List.of(), () -> {});
        assertThat(small.wanted()).isOne();
    }

    @Test
    void readStaysWithinLentEntriesUnlessTheyReachTheDurableIndex() {
        assertThat(readLent(entry(2, 1))).isEmpty();
        assertThat(readLent(entry(4, 3))).isEmpty();
        assertThat(readLent(entry(2, 1), entry(2, 2), entry(4, 3))).containsExactly(2L, 3L);
        assertThat(readLent(entry(2, 2), entry(3, 3), entry(4, 4))).containsExactly(2L);
        assertThat(readLent(entry(2, 2), entry(4, 3), entry(4, 4))).containsExactly(2L, 3L, 4L, 5L);
    }

    private static List<Long> readLent(Entry... lent) {
        var small = new Node(Node.config(), 1).log;
        small.append(entry(5, 5));
        List<Long> read = new ArrayList<>();
        small.lend(
                lent[0].index(),
                List.of(lent),
                () -> small.entries(2, 6, 99).forEach(entry -> read.add(entry.index())));
        assertThat(small.fetch(2)).isFalse();
        return read;
    }

    @Test
    void dequeBehavesLikeAList() {
        var random = new Random(7);
        var deque = new EntryDeque(1);
        List<Entry> model = new ArrayList<>();
        long first = 1;
        for (int i = 0; i < 20_000; i++) {
            long end = first + model.size();
            switch (random.nextInt(6)) {
                case 0 -> {
                    long cut = first + random.nextInt(model.size() + 1);
                    deque.truncateFrom(cut);
                    model.subList((int) (cut - first), model.size()).clear();
                }
                case 1 -> {
                    long cut = first + random.nextInt(model.size() + 1);
                    deque.dropBefore(cut);
                    model.subList(0, (int) (cut - first)).clear();
                    first = cut;
                }
                default -> {
                    List<Entry> added = new ArrayList<>();
                    for (int n = random.nextInt(60); 0 < n; n--) {
                        added.add(entry(i, end + added.size()));
                    }
                    added.forEach(deque::add);
                    model.addAll(added);
                }
            }
            assertThat(deque.firstIndex()).isEqualTo(first);
            assertThat(deque.endIndex()).isEqualTo(first + model.size());
            if (!model.isEmpty()) {
                int position = random.nextInt(model.size());
                assertThat(deque.get(first + position)).isSameAs(model.get(position));
            }
            if (i % 500 == 0) {
                assertThat(model).allMatch(entry -> deque.get(entry.index()).equals(entry));
            }
        }
    }

    @Test
    void snapshotThatIsLoadedAgainKeepsLaterEntries() {
        log.loadSnapshot(log.createSnapshot(3, MEMBERS, Bytes.EMPTY));
        assertThat(log.lastIndex()).isEqualTo(5);
    }

    @Test
    void emptyReadWantsNothing() {
        var small = new Node(Node.config(), 1).log;
        assertThat(small.entries(2, 2, 99)).isEmpty();
        assertThat(small.wanted()).isZero();
    }

    @Test
    void evictedSizeIsRoundedUpToAMegabyte() {
        int half = 1 << 19;
        var data =
                Bytes.wrap(new byte[half - (int) Entry.normal(2, 1, Bytes.EMPTY).heapBytes()]);
        var small = new RaftLog(0);
        for (int index = 1; index <= 6; index++) {
            small.loadEntries(List.of(Entry.normal(2, index, data)));
        }
        assertThat(List.of(0L, 1L, 2L, 3L, 4L, 5L, 6L))
                .map(index -> small.evictedBytesAfter(index) / half)
                .containsExactly(6L, 6L, 4L, 4L, 2L, 2L, 0L);
    }

    @Test
    void replacedEvictedEntryHasItsNewTerm() {
        var small = new Node(Node.config(), 0).log;
        small.loadEntries(List.of(entry(4, 2)));
        assertThat(small.term(1)).isEqualTo(2);
        assertThat(small.term(2)).isEqualTo(4);
    }

    @Test
    void snapshotReplacesTheTermsOfEvictedEntries() {
        var small = new Node(Node.config(), 0).log;
        small.loadSnapshot(Node.snapshot(1, 3));
        small.loadEntries(List.of(entry(4, 2)));
        assertThat(small.term(2)).isEqualTo(4);
    }

    @Test
    void ownSnapshotMustBeDurable() {
        log.append(entry(1, 6));
        log.submit(1);
        assertThatThrownBy(() -> log.createSnapshot(6, MEMBERS, Bytes.EMPTY))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entryThatIsReplacedWhileItIsLentIsNotRead(boolean bySnapshot) {
        var small = new Node(Node.config(), 0).log;
        small.lend(2, List.of(entry(2, 2), entry(4, 3)), () -> {
            if (bySnapshot) {
                small.install(Node.snapshot(2, 3));
            }
            small.append(entry(5, 3));
            small.written(small.submit(5), Optional.empty(), 5);
            assertThat(small.fetch(3)).isFalse();
        });
    }

    /** The checksums are a ring, in which the truncated entries have overwritten those of the first entries. */
    @Test
    void truncationLeavesNoWrongChecksum() {
        var small = new RaftLog(0);
        for (int index = 1; index <= RaftLog.CHECKSUMS_MAX + 5; index++) {
            small.loadEntries(List.of(entry(2, index)));
        }
        small.loadEntries(List.of(entry(3, RaftLog.CHECKSUMS_MAX)));
        assertThat(small.evictedChecksum(3)).isZero();
        small.loadEntries(List.of(entry(4, 3)));
        assertThat(small.evictedChecksum(3)).isEqualTo(entry(4, 3).checksum());
    }

    @Test
    void checksumIgnoresTheDataOfTheFirstTerm() {
        assertThat(entry(1, 1).checksum()).isZero();
        assertThat(entry(2, 1).checksum()).isNotZero();
    }
}
