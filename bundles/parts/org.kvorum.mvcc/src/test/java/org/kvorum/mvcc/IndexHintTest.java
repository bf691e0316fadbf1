// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.support.HintFiles;

/** An index from a hint must equal the one from all records, and a hint that is not proved must not be used. */
final class IndexHintTest {
    private static final Path DIRECTORY = Path.of("/hints");

    private final MemoryDisk disk = new MemoryDisk();
    private final BenchBackend backend = new BenchBackend();
    private Bench bench;
    private OptionalLong expected = OptionalLong.empty();

    IndexHintTest() throws IOException {
        disk.createDirectories(DIRECTORY);
        backend.hints = HintFiles.in(disk, DIRECTORY, 1);
        bench = new Bench(backend, 10, 1, 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 4, 5, 6, 7, 8})
    @Tag("full")
    void indexFromHintEqualsIndexFromRecordsInMoreCases(long seed) {
        indexFromHintEqualsIndexFromRecords(seed);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void indexFromHintEqualsIndexFromRecords(long seed) {
        var random = new SplittableRandom(seed);
        int used = 0;
        for (int life = 0; life < 60; life++) {
            for (int step = random.nextInt(150); step > 0; step--) {
                change(random);
                // so writes and compactions go on while a hint is saved
                if (random.nextInt(3) == 0) {
                    bench.loop.runOne();
                }
            }
            var hinted = restore();
            used += hinted.hint() == null ? 0 : 1;
            try (var view = backend.view()) {
                assertThat(text(hinted)).isEqualTo(text(Restorer.restore(view, Long.MAX_VALUE)));
            }
            bench = bench.reopened(1, 2);
        }
        assertThat(used).isGreaterThan(20);
    }

    private void change(SplittableRandom random) {
        // Long keys make several slices.
        int number = random.nextInt(random.nextBoolean() ? 3 : 60);
        var key = "key/" + number + "x".repeat(number % 2 * 9000);
        int dice = random.nextInt(100);
        if (dice < 2) {
            bench.compact(Math.max(1, bench.store.revision() - random.nextInt(100)));
        } else if (dice < 15) {
            bench.delete(key, dice == 2 ? "key/3" : "");
        } else if (dice < 20) {
            bench.txn(
                    List.of(),
                    List.of(Bench.op(Bench.putOf("other", "v")), Bench.op(Bench.putOf(key, "w"))),
                    List.of());
        } else {
            bench.put(Bench.putOf(key, "v".repeat(random.nextInt(300)), random.nextInt(3)));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "3, 1000", "4, 1000"})
    void hintOfARestoreEqualsIndexFromRecords(long seed, long bump) {
        var hints = backend.hints;
        backend.hints = Hints.NONE;
        bench = bench.reopened(1, 2);
        var random = new SplittableRandom(seed);
        for (int step = 0; step < 300; step++) {
            change(random);
        }
        var factory = new MvccStoreFactory();
        if (bump != 0) {
            factory.bumpRevision(backend, bump);
        }
        backend.hints = hints;

        factory.saveHint(backend, hints, 1);
        assertThat(disk.files()).as("the heap is too small").isEmpty();
        factory.saveHint(backend, hints, Long.MAX_VALUE);

        var hinted = restore();
        assertThat(hinted.readBytes()).isZero();
        try (var view = backend.view()) {
            assertThat(text(hinted)).isEqualTo(text(Restorer.restore(view, Long.MAX_VALUE)));
        }
    }

    @Test
    void startReadsOnlyRecordsAfterTheHint() {
        saveHint();
        long hinted = bench.store.revision();
        bench.put("later", "v");

        var restored = restore();

        assertThat(restored.hint()).extracting(IndexHint::revision).isEqualTo(hinted);
        assertThat(restored.readBytes()).isBetween(1L, 30L);
        assertThat(restored.revision()).isEqualTo(hinted + 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void hintIsUsedOnlyIfItAccountsForEveryRecord(long seed) {
        var random = new SplittableRandom(seed);
        int used = 0;
        for (int round = 0; round < 30; round++) {
            for (int step = 0; step < 40; step++) {
                change(random);
                bench.loop.runAll();
            }
            expected = OptionalLong.empty();
            if (restore().hint() != null) {
                used++;
                long records = records();
                for (long count = records - 1; count <= records + 1; count++) {
                    expected = OptionalLong.of(count);
                    assertThat(restore().hint() != null).isEqualTo(count == records);
                }
            }
        }
        assertThat(used).isGreaterThan(20);
    }

    private long records() {
        long count = 0;
        try (var view = backend.view();
                var cursor = view.cursor(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    @Test
    void hintFromBeforeACompactedDeletionIsNotUsed() throws IOException {
        saveHint();
        backend.hints = Hints.NONE;
        bench = bench.reopened();
        bench.delete("a", "");
        bench.compactFully(bench.put("b", "v"));
        backend.hints = HintFiles.in(disk, DIRECTORY, 1);

        assertThat(restore().hint()).isNull();
        assertThat(bench.reopened().store.keys()).isEqualTo(1);
    }

    @Test
    void hintOfAnotherHistoryWithTheSameRevisionIsNotUsed() {
        saveHint();
        var other = new BenchBackend();
        other.hints = backend.hints;
        var second = new Bench(other, 10);
        second.put("z", "v".repeat(1000));
        second.loop.runAll();

        assertThat(other.stamp.slice(0, 16)).isEqualTo(backend.stamp.slice(0, 16));
        assertThat(restore().hint()).isNull();
    }

    @Test
    void hintWithAnyFlippedBitOrMissingEndIsNotUsed() {
        saveHint();
        var file = disk.files().get(0);
        var whole = Objects.requireNonNull(disk.contentOf(file));
        for (int i = 0; i < whole.length; i++) {
            var flipped = whole.clone();
            flipped[i] ^= 4;
            for (var content : List.of(flipped, Arrays.copyOf(whole, i))) {
                disk.setContent(file, content);
                assertThat(restore().hint()).isNull();
            }
        }
        disk.setContent(file, whole);
        assertThat(restore().hint()).isNotNull();
    }

    @Test
    void fullDiskLeavesTheLastHintAndNoDraft() {
        saveHint();
        var saved = restore().hint();
        disk.setCapacity(disk.usedBytes());

        saveHint();

        assertThat(restore().hint()).isEqualTo(saved);
        assertThat(disk.files()).hasSize(1);
    }

    @Test
    void discardedHintsStayAway() throws IOException {
        saveHint();
        bench.put("a", "v".repeat(100_000));

        backend.hints.discard();
        bench.loop.runAll();

        assertThat(disk.files()).isEmpty();
    }

    private void saveHint() {
        bench.put("a", "v".repeat(1000));
        bench.loop.runAll();
    }

    private Restorer.Restored restore() {
        try (var view = backend.view()) {
            return Restorer.restore(view, Long.MAX_VALUE, backend.hints, backend.stamp, expected);
        }
    }

    /** Describes all that can be read: the changes that the last compaction keeps, the sizes, and the leases. */
    private static List<String> text(Restorer.Restored restored) {
        var lines = new ArrayList<String>();
        var root = restored.tree().root();
        lines.add(restored.revision() + " " + root.live + " " + root.liveBytes);
        root.walk(null, null, false, entry -> {
            var kept = entry.compacted(restored.compactRevision());
            if (kept != null) {
                lines.add(kept.keyBytes().hashCode() + " " + kept.last().valueBytes() + " "
                        + restored.attached().get(kept.keyBytes()));
                kept.forEachChange(
                        Long.MAX_VALUE,
                        change -> lines.add(change.mod() + " " + change.subAndMark() + " " + change.create() + " "
                                + change.version()));
            }
            return true;
        });
        return lines;
    }
}
