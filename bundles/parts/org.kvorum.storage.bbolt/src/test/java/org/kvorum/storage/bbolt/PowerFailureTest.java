// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.DiskStep;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.env.sim.PowerFailure;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/**
 * Cuts the power at random steps of a disk that loses and tears unsynced writes. Afterwards, the store has exactly the
 * batches that were acknowledged, and perhaps the one that was being written. Views are open all the time, so that
 * pages become free at different times.
 */
@Tag("full")
final class PowerFailureTest {
    private static final StoreOptions OPTIONS = new StoreOptions(Path.of("/data/snap"), 1 << 20, true);
    private static final List<Bucket> BUCKETS = List.of(Bucket.KEY, Bucket.META, Bucket.LEASE);

    private final MemoryDisk disk = new MemoryDisk();

    @ParameterizedTest
    @ValueSource(longs = {5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void storeHasAllAcknowledgedBatchesInMoreCases(long seed) throws IOException {
        storeHasAllAcknowledgedBatches(seed);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void storeHasAllAcknowledgedBatches(long seed) throws IOException {
        var random = new SplittableRandom(seed);
        var expected = new Model();
        int survived = 0;
        disk.createDirectories(OPTIONS.directory());
        disk.syncDirectory(Path.of("/data"));
        disk.syncDirectory(Path.of("/"));
        for (int life = 0; life < 25; life++) {
            disk.cutPowerAfter(random.nextInt(1, 1 << random.nextInt(2, 9)));
            var next = expected;
            try {
                var store = new BboltEngine().on(disk).open(OPTIONS);
                assertThat(records(store).equals(expected.records())).isTrue();
                survived++;
                while (true) {
                    var batch = new WriteBatch();
                    next = changed(expected, batch, random);
                    writeOrReclaim(store, batch, random);
                    expected = next;
                    if (random.nextInt(8) == 0) {
                        store.close();
                        store = new BboltEngine().on(disk).open(OPTIONS);
                    }
                }
            } catch (StorageException | PowerFailure e) {
                assertThat(disk.isPowerOff())
                        .as("fails only without power: %s", e)
                        .isTrue();
            }
            disk.crash(new java.util.Random(random.nextLong()));
            try (var store = new BboltEngine().on(disk).open(OPTIONS)) {
                expected = oneOf(expected, next, store);
                checkEveryPage();
            }
        }
        assertThat(survived).isGreaterThan(5);
    }

    /** The next process finds the data of the failed sync in the page cache, and then the power fails. */
    @Test
    void storeKeepsTheStateThatItHasOpenedAfterAFailedSync() throws IOException {
        var random = new SplittableRandom(1);
        var expected = new Model();
        disk.createDirectories(OPTIONS.directory());
        disk.syncDirectory(Path.of("/data"));
        disk.syncDirectory(Path.of("/"));
        for (int life = 0; life < 40; life++) {
            var next = expected;
            var syncsLeft = new AtomicInteger(random.nextInt(8));
            try (var store = new BboltEngine().on(disk).open(OPTIONS)) {
                disk.setHook((step, path) -> {
                    if (step == DiskStep.SYNC && syncsLeft.getAndDecrement() == 0) {
                        disk.failSync(path, random);
                        throw new IOException("Input/output error");
                    }
                });
                while (true) {
                    var batch = new WriteBatch();
                    next = changed(expected, batch, random);
                    writeOrReclaim(store, batch, random);
                    expected = next;
                }
            } catch (StorageException e) {
                assertThat(syncsLeft).hasNegativeValue();
            }
            var restarted = new BboltEngine().on(disk).open(OPTIONS);
            expected = oneOf(expected, next, restarted);
            disk.cutPowerAfter(random.nextInt(4));
            var batch = new WriteBatch();
            next = changed(expected, batch, random);
            try {
                restarted.write(batch);
                expected = next;
            } catch (StorageException | PowerFailure e) {
                assertThat(disk.isPowerOff()).isTrue();
            }
            disk.crash(random);
            try (var store = new BboltEngine().on(disk).open(OPTIONS)) {
                expected = oneOf(expected, next, store);
            }
        }
    }

    private static Model oneOf(Model before, Model after, Store store) {
        var found = records(store);
        var model = found.equals(after.records()) ? after : before;
        // assertThat would print all records
        assertThat(found.equals(model.records())).isTrue();
        return model;
    }

    private static void writeOrReclaim(Store store, WriteBatch batch, SplittableRandom random) {
        try (StoreView old = store.view()) {
            store.write(batch);
            if (random.nextInt(4) == 0) {
                old.get(Bucket.KEY, Bytes.bigEndian(1));
                store.reclaim();
            }
        }
        if (random.nextInt(4) == 0) {
            store.reclaim();
        }
    }

    /** Returns the records with the changes of a random batch. */
    private static Model changed(Model model, WriteBatch batch, SplittableRandom random) {
        var changed = new Model();
        model.buckets().forEach((name, content) -> changed.buckets().put(name, new TreeMap<>(content)));
        int valueBytesMax = random.nextInt(8) == 0 ? 30_000 : 300;
        for (int i = random.nextInt(1, 120); i > 0; i--) {
            var bucket = BUCKETS.get(random.nextInt(BUCKETS.size()));
            var key = Bytes.bigEndian(random.nextInt(400));
            if (random.nextInt(3) == 0) {
                batch.delete(bucket, key);
                changed.content(bucket).remove(key);
            } else {
                var value = new byte[random.nextInt(valueBytesMax)];
                random.nextBytes(value);
                batch.put(bucket, key, Bytes.wrap(value));
                changed.put(bucket.name(), key, Bytes.wrap(value));
            }
        }
        return changed;
    }

    private void checkEveryPage() throws IOException {
        var file = OPTIONS.directory().resolve(BboltEngine.FILE);
        try (var source = disk.openForReading(file)) {
            var pages = PageFile.open(source, file);
            assertThat(new TreeReader(pages, (bucket, key, value) -> {})
                            .read()
                            .used()
                            .length())
                    .isLessThanOrEqualTo((int) pages.meta().end());
        }
    }

    private static List<String> records(Store store) {
        var found = new Model();
        try (var view = store.view()) {
            for (var bucket : BUCKETS) {
                try (var cursor = view.cursor(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
                    while (cursor.next()) {
                        found.put(bucket.name(), cursor.key(), cursor.value());
                    }
                }
            }
        }
        return found.records();
    }
}
