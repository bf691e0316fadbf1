// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.StorageException;

/** Compares the estimated memory of the index with the real heap usage. */
final class IndexBytesTest {
    enum Load {
        SHORT_KEYS_IN_ORDER(200_000, 1, 12, true),
        SHORT_KEYS_AT_RANDOM(200_000, 1, 12, false),
        LONG_KEYS(10_000, 1, 2_000, false),
        KEYS_WRITTEN_TWICE(100_000, 2, 30, false),
        MANY_REVISIONS(1_000, 700, 30, false);

        private final int keys;
        private final int revisions;
        private final int length;
        private final boolean ordered;

        Load(int keys, int revisions, int length, boolean ordered) {
            this.keys = keys;
            this.revisions = revisions;
            this.length = length;
            this.ordered = ordered;
        }

        private KeyTree tree() {
            var tree = new KeyTree();
            long main = 1;
            for (int round = 0; round < revisions; round++) {
                var random = new Random(1);
                for (int i = 0; i < keys; i++) {
                    var key = Bytes.utf8(("%012d".formatted(ordered ? i : random.nextInt(Integer.MAX_VALUE))
                            + "k".repeat(length - 12)));
                    var prior = tree.root().find(key);
                    tree.add(
                            prior,
                            prior == null
                                    ? KeyState.of(key.toByteArray(), ++main, 0, false, 0, main, 1)
                                    : prior.last().put(++main, 0, false, 0));
                    if (i % 100 == 0) {
                        tree.freeze();
                    }
                }
            }
            return tree;
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void estimateIsNearWhatTheHeapHolds(Load load) {
        long before = liveBytes();
        var tree = load.tree();
        long taken = liveBytes() - before;
        assertThat(tree.bytes()).isCloseTo(taken, Percentage.withPercentage(15));
    }

    @Test
    void compactionAndDeletionGiveBackAllThatWasCounted() {
        var bench = new Bench();
        bench.store.publish();
        for (int round = 0; round < 5; round++) {
            for (int i = 0; i < 300; i++) {
                bench.store.put(Bench.putOf("key" + i, "value"));
            }
        }
        bench.store.publish();
        assertThat(bench.store.indexBytes()).isGreaterThan(300 * 5 * 8);
        var keys = new ArrayList<Bytes>();
        for (int i = 0; i < 300; i++) {
            keys.add(Bench.bytes("key" + i));
        }
        bench.store.deleteKeys(keys);
        bench.store.put(Bench.putOf("last", "value"));
        bench.store.compact(bench.store.revision() + 2);
        do {
            bench.store.publish();
            bench.loop.runAll();
        } while (bench.store.isCompactingIndex());
        assertThat(bench.store.indexBytes()).isCloseTo(66 + KvStore.TOMBSTONE_BYTES, within(20L));
    }

    @Test
    void noDeletionNeedsMoreThanWasCharged() {
        for (int puts = 1; puts <= 2 * KeyHistory.CHUNK + 1; puts++) {
            var bench = new Bench();
            for (int generation = 0; generation < 3; generation++) {
                for (int i = 0; i < puts; i++) {
                    bench.store.put(Bench.putOf("key", "value"));
                }
                bench.store.publish();
                long charged = bench.store.indexBytes();
                bench.store.deleteKeys(List.of(Bench.bytes("key")));
                bench.store.publish();
                assertThat(bench.store.indexBytes()).isLessThanOrEqualTo(charged);
                try (var view = bench.backend.view()) {
                    assertThat(Restorer.restore(view, charged).tree().bytes()).isEqualTo(bench.store.indexBytes());
                }
            }
        }
    }

    @Test
    void aLongKeyIsChargedForItsCopiesOnlyIfTheEngineMakesThem() {
        var bench = new Bench();
        var key = "k".repeat(100_000);
        bench.store.put(Bench.putOf(key, ""));
        bench.store.publish();
        assertThat(bench.store.indexBytes()).isBetween(110_000L, 111_000L);
        assertThat(bench.store.batchBytes(0)).isZero();
        assertThat(bench.store.batchBytes(128)).isBetween(330_000L, 332_000L);
        bench.store.deleteKeys(List.of(Bench.bytes(key)));
        bench.store.publish();
        assertThat(bench.store.indexBytes()).isBetween(110_000L, 111_000L);
        assertThat(bench.store.batchBytes(128)).isZero();
    }

    /** Slow clients may keep many of them for a while. */
    @Test
    void aLargeResponseNeedsLittleHeapForEachKey() {
        int keys = 50_000;
        int responses = 20;
        var bench = new Bench();
        for (int i = 0; i < 2 * keys; i++) {
            bench.store.put(Bench.putOf("key" + i % keys, "value"));
        }
        bench.store.publish();
        var kept = new ArrayList<RangeResult>();
        long before = liveBytes();
        for (int i = 0; i < responses; i++) {
            kept.add(bench.store.range(Bench.rangeOf("k", "l")));
        }
        assertThat((double) (liveBytes() - before) / keys / responses).isBetween(4.0, 16.0);
        assertThat(kept)
                .allSatisfy(rows -> assertThat(((RangeResult.Rows) rows).kvs())
                        .isInstanceOf(StoredPairs.class)
                        .hasSize(keys));
    }

    @Test
    void startCountsWholeRegionsButNoGaps() {
        var bench = new Bench();
        bench.store.put(Bench.putOf("a".repeat(520_000), ""));
        bench.store.put(Bench.putOf("b".repeat(530_000), ""));
        bench.store.publish();
        var unused = bench.backend.commit();
        try (var view = bench.backend.view()) {
            assertThat(Restorer.restore(view, 1_600_000).tree().bytes()).isGreaterThan(2_000_000);
            assertThatThrownBy(() -> Restorer.restore(view, 1_500_000))
                    .hasMessageContaining("does not fit into the heap");
        }
    }

    @Test
    void refusesToReadAnIndexThatDoesNotFit() {
        var bench = new Bench();
        for (int i = 0; i < 1_000; i++) {
            bench.store.put(Bench.putOf("key" + i, "value"));
        }
        bench.store.publish();
        var unused = bench.backend.commit();
        try (var view = bench.backend.view()) {
            long bytes = bench.store.indexBytes() - 1_000 * KvStore.TOMBSTONE_BYTES;
            assertThat(Restorer.restore(view, bytes).tree().bytes()).isEqualTo(bytes);
            assertThatThrownBy(() -> Restorer.restore(view, bytes - 1))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("does not fit into the heap");
        }
    }

    @Test
    void aSuccessorMustFitBesideTheCurrentIndexAndLeases() {
        var bench = new Bench();
        bench.put("key", "value");
        long tree = bench.store.indexBytes() - KvStore.TOMBSTONE_BYTES;
        try (var view = bench.backend.view()) {
            bench.leases.allocatedBytes = Long.MAX_VALUE - 2 * tree;
            assertThat(bench.store.prepare(view)).isNotNull();
            bench.leases.allocatedBytes++;
            assertThatThrownBy(() -> bench.store.prepare(view)).hasMessageContaining("restart the member");
        }
    }

    private static long liveBytes() {
        var runtime = Runtime.getRuntime();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            System.gc();
            least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
        }
        return least;
    }
}
