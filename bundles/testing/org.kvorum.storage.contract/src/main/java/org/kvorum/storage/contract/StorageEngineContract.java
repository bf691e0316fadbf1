// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/**
 * The contract of {@link StorageEngine} as tests. Every engine must pass them: extend this class and return the engine
 * from {@link #engine()}. Durability tests run only for durable engines.
 *
 * <p>These tests cannot detect a missing fsync, because the operating system keeps the writes of a killed process.
 */
public abstract class StorageEngineContract {
    private static final long CACHE_BYTES = 32 << 20;
    private static final Bucket A = new Bucket("a");
    private static final Bucket B = new Bucket("b");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path temporary;

    /** Called by subclasses. */
    protected StorageEngineContract() {}

    /**
     * Returns the engine to test, either the same or a new one each time. For a durable engine, a second JVM also calls
     * this, without JUnit: it creates the subclass with its constructor without parameters, and runs no setup methods.
     */
    protected abstract StorageEngine engine();

    @Test
    void hasAName() {
        assertThat(engine().name()).matches("[a-z][a-z0-9-]*");
    }

    @Test
    void newStoreIsEmpty() {
        try (var store = open();
                var view = store.view()) {
            assertThat(view.get(A, key(1))).isNull();
            assertThat(all(view, A)).isEmpty();
        }
    }

    @Test
    void returnsWhatWasWritten() {
        try (var store = open()) {
            store.write(new WriteBatch().put(A, key(1), value("one")).put(A, key(2), value("two")));
            try (var view = store.view()) {
                assertThat(view.get(A, key(1))).isEqualTo(value("one"));
                assertThat(view.get(A, key(2))).isEqualTo(value("two"));
                assertThat(view.get(A, key(3))).isNull();
            }
        }
    }

    @Test
    void ordersKeysAsUnsignedBytes() {
        var keys = List.of(
                Bytes.of((byte) 0),
                Bytes.of((byte) 0, (byte) 0),
                Bytes.of((byte) 0, (byte) 0xff),
                Bytes.of((byte) 1),
                Bytes.of((byte) 0x7f),
                Bytes.of((byte) 0x7f, (byte) 0x80),
                Bytes.of((byte) 0x80),
                Bytes.of((byte) 0xff),
                Bytes.of((byte) 0xff, (byte) 0xff));
        var batch = new WriteBatch();
        for (int i = keys.size() - 1; i >= 0; i--) {
            batch.put(A, keys.get(i), key(i));
        }
        try (var store = open()) {
            store.write(batch);
            try (var view = store.view()) {
                assertThat(List.copyOf(all(view, A).keySet())).isEqualTo(keys);
            }
        }
    }

    @Test
    void laterWriteOfABatchWins() {
        try (var store = open()) {
            store.write(new WriteBatch()
                    .put(A, key(1), value("old"))
                    .put(A, key(1), value("new"))
                    .put(A, key(2), value("gone"))
                    .delete(A, key(2))
                    .put(A, key(3), value("gone"))
                    .delete(A, key(3))
                    .put(A, key(3), value("back")));
            try (var view = store.view()) {
                assertThat(all(view, A)).isEqualTo(Map.of(key(1), value("new"), key(3), value("back")));
            }
        }
    }

    @Test
    void emptyBatchIsHarmless() {
        try (var store = open()) {
            store.write(new WriteBatch());
            store.write(new WriteBatch().put(A, key(1), value("one")));
            store.write(new WriteBatch());
            try (var view = store.view()) {
                assertThat(all(view, A)).hasSize(1);
            }
        }
    }

    @Test
    void deletesRecordsAndToleratesMissingOnes() {
        try (var store = open()) {
            store.write(numbered(A, 0, 1000));
            var batch = new WriteBatch().delete(B, key(1)).delete(A, key(5000));
            for (int i = 0; i < 1000; i++) {
                if (i % 3 != 0) {
                    batch.delete(A, key(i));
                }
            }
            store.write(batch);
            try (var view = store.view()) {
                assertThat(all(view, A).keySet())
                        .containsExactlyElementsOf(IntStream.range(0, 1000)
                                .filter(i -> i % 3 == 0)
                                .mapToObj(StorageEngineContract::key)
                                .toList());
                assertThat(view.get(A, key(1))).isNull();
            }
        }
    }

    @Test
    void bucketMayBecomeEmptyAndFillAgain() {
        try (var store = open()) {
            store.write(numbered(A, 0, 200));
            var batch = new WriteBatch();
            for (int i = 0; i < 200; i++) {
                batch.delete(A, key(i));
            }
            store.write(batch);
            try (var view = store.view()) {
                assertThat(all(view, A)).isEmpty();
            }
            store.write(new WriteBatch().put(A, key(7), value("again")));
            try (var view = store.view()) {
                assertThat(all(view, A)).isEqualTo(Map.of(key(7), value("again")));
            }
        }
    }

    @Test
    void cursorKeepsToItsBounds() {
        var batch = new WriteBatch();
        for (int i = 0; i < 500; i++) {
            batch.put(A, key(2 * i), key(i));
        }
        try (var store = open()) {
            store.write(batch);
            try (var view = store.view()) {
                assertThat(range(view, A, key(10), key(16)).keySet()).containsExactly(key(10), key(12), key(14));
                assertThat(range(view, A, key(11), key(15)).keySet()).containsExactly(key(12), key(14));
                assertThat(range(view, A, key(11), key(12))).isEmpty();
                assertThat(range(view, A, key(12), key(12))).isEmpty();
                assertThat(range(view, A, key(14), key(12))).isEmpty();
                assertThat(range(view, A, key(998), Bytes.EMPTY).keySet()).containsExactly(key(998));
                assertThat(range(view, A, key(999), Bytes.EMPTY)).isEmpty();
                assertThat(range(view, A, Bytes.EMPTY, key(3)).keySet()).containsExactly(key(0), key(2));
                assertThat(range(view, A, Bytes.EMPTY, Bytes.EMPTY)).hasSize(500);
            }
        }
    }

    @Test
    void scanReturnsWhatACursorReturns() {
        var batch = new WriteBatch();
        for (int i = 0; i < 300; i++) {
            batch.put(A, key(i), Bytes.utf8(String.valueOf(i).repeat(i == 150 ? 100_000 : i % 7 * 1000)));
        }
        try (var store = open()) {
            store.write(batch);
            try (var view = store.view();
                    var scan = view.scan(A, key(5), key(290));
                    var other = view.scan(A, Bytes.EMPTY, Bytes.EMPTY)) {
                for (var record : range(view, A, key(5), key(290)).entrySet()) {
                    assertThat(scan.next() && other.next()).isTrue();
                    assertThat(scan.key().copy()).isEqualTo(record.getKey());
                    assertThat(scan.value().copy()).isEqualTo(record.getValue());
                }
                var kept = scan.value();
                assertThat(scan.next()).isFalse();
                assertThatThrownBy(kept::copy).isInstanceOf(IllegalStateException.class);
            }
        }
    }

    @Test
    void cursorStaysAtTheEnd() {
        try (var store = open()) {
            store.write(numbered(A, 0, 3));
            try (var view = store.view();
                    var cursor = view.cursor(A, key(1), key(2))) {
                assertThat(cursor.next()).isTrue();
                assertThat(cursor.key()).isEqualTo(key(1));
                assertThat(cursor.next()).isFalse();
                assertThat(cursor.next()).isFalse();
            }
        }
    }

    @Test
    void whatACursorReturnedOutlivesIt() {
        try (var store = open()) {
            store.write(numbered(A, 0, 100));
            var keys = new ArrayList<Bytes>();
            var values = new ArrayList<Bytes>();
            try (var view = store.view();
                    var cursor = view.cursor(A, Bytes.EMPTY, Bytes.EMPTY)) {
                while (cursor.next()) {
                    keys.add(cursor.key());
                    values.add(cursor.value());
                }
            }
            store.write(numbered(A, 0, 50));
            for (int i = 0; i < 100; i++) {
                assertThat(keys.get(i)).isEqualTo(key(i));
                assertThat(values.get(i)).isEqualTo(number(i));
            }
        }
    }

    @Test
    void viewNeverChanges() {
        try (var store = open()) {
            store.write(numbered(A, 0, 300));
            try (var before = store.view()) {
                var expected = all(before, A);
                for (int round = 0; round < 5; round++) {
                    var batch = new WriteBatch().put(B, key(round), value("new bucket"));
                    for (int i = 0; i < 400; i++) {
                        if (i % 5 == round) {
                            batch.delete(A, key(i));
                        } else {
                            batch.put(A, key(i), value("changed in round " + round));
                        }
                    }
                    store.write(batch);
                }
                assertThat(all(before, A)).isEqualTo(expected);
                assertThat(all(before, B)).isEmpty();
                assertThat(before.get(B, key(0))).isNull();
                assertThat(before.get(A, key(299))).isEqualTo(number(299));
                assertThat(before.get(A, key(399))).isNull();
                try (var after = store.view()) {
                    assertThat(after.get(B, key(4))).isEqualTo(value("new bucket"));
                    assertThat(after.get(A, key(299))).isNull();
                    assertThat(after.get(A, key(398))).isEqualTo(value("changed in round 4"));
                }
            }
        }
    }

    @Test
    void openCursorDoesNotNoticeWrites() {
        try (var store = open()) {
            store.write(numbered(A, 0, 1000));
            try (var view = store.view();
                    var cursor = view.cursor(A, Bytes.EMPTY, Bytes.EMPTY)) {
                for (int i = 0; i < 1000; i++) {
                    assertThat(cursor.next()).isTrue();
                    assertThat(cursor.key()).isEqualTo(key(i));
                    assertThat(cursor.value()).isEqualTo(number(i));
                    if (i % 100 == 0) {
                        var batch = new WriteBatch();
                        for (int j = i; j < i + 150; j++) {
                            batch.delete(A, key(j));
                        }
                        store.write(batch.put(A, key(5000 + i), value("later")));
                    }
                }
                assertThat(cursor.next()).isFalse();
            }
        }
    }

    @Test
    void keepsManyBucketsApart() {
        try (var store = open()) {
            var batch = new WriteBatch();
            for (int bucket = 0; bucket < 100; bucket++) {
                for (int i = 0; i < 20; i++) {
                    batch.put(new Bucket("bucket" + bucket), key(i), value(bucket + "/" + i));
                }
            }
            store.write(batch);
            store.write(new WriteBatch().delete(new Bucket("bucket7"), key(3)));
            try (var view = store.view()) {
                for (int bucket = 0; bucket < 100; bucket++) {
                    assertThat(all(view, new Bucket("bucket" + bucket))).hasSize(bucket == 7 ? 19 : 20);
                    assertThat(view.get(new Bucket("bucket" + bucket), key(5))).isEqualTo(value(bucket + "/5"));
                }
            }
        }
    }

    @Test
    void keepsEmptyBigAndWindowedByteStrings() {
        var random = new Random(1);
        var large = new byte[8 << 20];
        random.nextBytes(large);
        var window = Bytes.wrap(large, 1000, 5000);
        var longKey = Bytes.wrap(large, 0, 32_768);
        try (var store = open()) {
            store.write(new WriteBatch()
                    .put(A, key(1), Bytes.EMPTY)
                    .put(A, key(2), Bytes.wrap(large))
                    .put(A, key(3), window)
                    .put(A, longKey, value("long key"))
                    .put(B, window.slice(0, 20), window.slice(20, 40)));
            try (var view = store.view()) {
                assertThat(view.get(A, key(1))).isEqualTo(Bytes.EMPTY);
                assertThat(view.get(A, key(2))).isEqualTo(Bytes.wrap(large));
                assertThat(view.get(A, key(3))).isEqualTo(window);
                assertThat(view.get(A, longKey)).isEqualTo(value("long key"));
                assertThat(view.get(B, window.slice(0, 20))).isEqualTo(window.slice(20, 40));
                assertThat(all(view, A)).hasSize(4);
            }
        }
    }

    /** The operator sets the limit for requests. An accepted value is in the log, so the store must accept it too. */
    @Test
    void keepsValuesAsLargeAsRequestsMayBe() {
        var bytes = new byte[60_000_000];
        new Random(1).nextBytes(bytes);
        var options = options(temporary.resolve("large"));
        var store = engine().open(options);
        store.write(new WriteBatch().put(A, key(1), value("small")));
        store.write(new WriteBatch().put(A, key(2), Bytes.wrap(bytes)).put(A, key(3), value("small")));
        if (engine().durable()) {
            store.close();
            store = engine().open(options);
        }
        try (var view = store.view()) {
            assertThat(Bytes.wrap(bytes).equals(view.get(A, key(2)))).isTrue();
        }
        store.write(new WriteBatch().put(A, key(2), value("small, too")));
        try (var view = store.view()) {
            assertThat(all(view, A).values()).containsExactly(value("small"), value("small, too"), value("small"));
        }
        store.close();
    }

    /** Callers keep the values of {@link StoreView#get}, so an engine must not return a buffer that it uses again. */
    @Test
    void laterReadsDoNotChangeAValue() {
        var random = new Random(1);
        var model = new TreeMap<Bytes, Bytes>();
        var batch = new WriteBatch();
        for (int i = 0; i < 200; i++) {
            var bytes = new byte[i % 2 == 0 ? 1 : 50 * i];
            random.nextBytes(bytes);
            model.put(key(i), Bytes.wrap(bytes));
            batch.put(A, key(i), Bytes.wrap(bytes));
        }
        try (var store = engine().open(options(temporary.resolve("kept")))) {
            store.write(batch);
            var read = new TreeMap<Bytes, @Nullable Bytes>();
            try (var view = store.view()) {
                model.keySet().forEach(key -> read.put(key, view.get(A, key)));
            }
            assertThat(read).isEqualTo(model);
        }
    }

    @Test
    void valuesMayGrowAndShrink() {
        int mebibyte = 1 << 20;
        var sizes = List.of(10, mebibyte - 1, mebibyte, mebibyte + 1, 2 * mebibyte, 2 * mebibyte + 10);
        var random = new Random(1);
        var bytes = new byte[3 * mebibyte];
        random.nextBytes(bytes);
        var options = options(temporary.resolve("sizes"));
        var model = new TreeMap<Bytes, Bytes>();
        var store = engine().open(options);
        for (int step = 0; step < 10; step++) {
            var batch = new WriteBatch();
            for (int i = 0; i < 4; i++) {
                var key = key(random.nextInt(3));
                int size = sizes.get(random.nextInt(sizes.size()));
                if (random.nextInt(3) == 0) {
                    batch.delete(A, key);
                    model.remove(key);
                } else {
                    var value = Bytes.wrap(bytes, random.nextInt(bytes.length - size), size);
                    batch.put(A, key, value);
                    model.put(key, value);
                }
            }
            store.write(batch);
            if (engine().durable() && step % 3 == 0) {
                store.close();
                store = engine().open(options);
            }
            try (var view = store.view()) {
                // assertThat would print the large values
                assertThat(all(view, A).equals(model)).isTrue();
            }
        }
        store.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void behavesLikeASortedMap(long seed) {
        var random = new Random(seed);
        var buckets = List.of(A, B, Bucket.KEY);
        var model = new HashMap<Bucket, NavigableMap<Bytes, Bytes>>();
        buckets.forEach(bucket -> model.put(bucket, new TreeMap<>()));
        var views = new ArrayList<StoreView>();
        var expected = new ArrayList<Map<Bytes, Bytes>>();
        var options = options(temporary.resolve("model"));
        var store = engine().open(options);
        for (int step = 0; step < 60; step++) {
            var batch = new WriteBatch();
            int span = random.nextBoolean() ? 100 : 20_000;
            boolean deleting = random.nextInt(4) == 0;
            for (int i = random.nextInt(600); i >= 0; i--) {
                var bucket = buckets.get(random.nextInt(buckets.size()));
                var key = key(random.nextInt(span));
                if (random.nextInt(10) < (deleting ? 9 : 2)) {
                    batch.delete(bucket, key);
                    map(model, bucket).remove(key);
                } else {
                    var value = Bytes.wrap(new byte[random.nextInt(300)]);
                    batch.put(bucket, key, value);
                    map(model, bucket).put(key, value);
                }
            }
            store.write(batch);
            if (step % 10 == 5) {
                views.add(store.view());
                expected.add(new TreeMap<>(map(model, A)));
            }
            try (var view = store.view()) {
                for (var bucket : buckets) {
                    var map = map(model, bucket);
                    int from = random.nextInt(span);
                    int to = from + random.nextInt(span);
                    assertThat(range(view, bucket, key(from), key(to))).isEqualTo(map.subMap(key(from), key(to)));
                    var probe = key(random.nextInt(span));
                    assertThat(view.get(bucket, probe)).isEqualTo(map.get(probe));
                    int gap = 1 + random.nextInt(span / 10);
                    var probes = IntStream.iterate(from, i -> i < to, i -> i + 1 + random.nextInt(gap))
                            .mapToObj(StorageEngineContract::key)
                            .toList();
                    assertThat(values(view, bucket, probes))
                            .isEqualTo(probes.stream().map(map::get).toList());
                }
            }
            if (step % 20 == 19) {
                try (var view = store.view()) {
                    for (var bucket : buckets) {
                        assertThat(all(view, bucket)).isEqualTo(map(model, bucket));
                    }
                }
                for (int i = 0; i < views.size(); i++) {
                    assertThat(all(views.get(i), A)).isEqualTo(expected.get(i));
                    views.get(i).close();
                }
                views.clear();
                expected.clear();
                if (engine().durable()) {
                    store.close();
                    store = engine().open(options);
                }
            }
        }
        store.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 7, 256})
    void keysMayBeginWithOtherKeys(int differentBytes) {
        var random = new Random(differentBytes);
        for (int run = 0; run < 5; run++) {
            var options = options(temporary.resolve("prefixes" + run));
            var model = new TreeMap<Bytes, Bytes>();
            var store = engine().open(options);
            for (int step = 0; step < 10; step++) {
                var batch = new WriteBatch();
                for (int i = random.nextInt(1 << random.nextInt(1, 9)); i >= 0; i--) {
                    var key = keyOfFewBytes(random, differentBytes);
                    if (random.nextInt(3) == 0) {
                        batch.delete(A, key);
                        model.remove(key);
                    } else {
                        var value = number(random.nextInt());
                        batch.put(A, key, value);
                        model.put(key, value);
                    }
                }
                store.write(batch);
                if (engine().durable()) {
                    store.close();
                    store = engine().open(options);
                }
                try (var view = store.view()) {
                    assertThat(all(view, A)).isEqualTo(model);
                    for (int i = 0; i < 20; i++) {
                        var from = keyOfFewBytes(random, differentBytes);
                        var to = keyOfFewBytes(random, differentBytes);
                        assertThat(view.get(A, from)).isEqualTo(model.get(from));
                        assertThat(range(view, A, from, Bytes.EMPTY)).isEqualTo(model.tailMap(from));
                        assertThat(range(view, A, from, to))
                                .isEqualTo(from.compareTo(to) < 0 ? model.subMap(from, to) : Map.of());
                    }
                }
            }
            store.close();
        }
    }

    /** Returns a key of one to six bytes. With few different bytes, many keys are prefixes of others. */
    private static Bytes keyOfFewBytes(Random random, int differentBytes) {
        var key = new byte[1 + random.nextInt(6)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(differentBytes) * 255 / (differentBytes - 1));
        }
        return Bytes.wrap(key);
    }

    @Test
    void readersSeeWholeBatches() {
        try (var store = open()) {
            store.write(stamped(0));
            var stop = new AtomicBoolean();
            var shared = store.view();
            var readers = IntStream.range(0, 4)
                    .mapToObj(reader -> inThread(() -> {
                        do {
                            try (var view = store.view()) {
                                var stamp = view.get(A, key(0));
                                assertThat(view.get(B, key(reader))).isEqualTo(stamp);
                                assertThat(range(view, A, key(0), key(50)).values())
                                        .containsOnly(stamp)
                                        .hasSize(50);
                            }
                            assertThat(shared.get(A, key(reader))).isEqualTo(number(0));
                            assertThat(range(shared, B, key(0), key(50)).values())
                                    .containsOnly(number(0))
                                    .hasSize(50);
                        } while (!stop.get());
                    }))
                    .toList();
            for (int i = 1; i <= 100; i++) {
                store.write(stamped(i));
            }
            stop.set(true);
            readers.forEach(CompletableFuture::join);
            shared.close();
        }
    }

    @Test
    void keepsEverythingOverAReopening() {
        assumeTrue(engine().durable(), "the engine is not durable");
        var options = options(temporary.resolve("reopened"));
        for (int round = 0; round < 4; round++) {
            try (var store = engine().open(options)) {
                try (var view = store.view()) {
                    assertThat(all(view, A)).hasSize(round * 500);
                }
                store.write(numbered(A, round * 500, round * 500 + 500));
                store.write(new WriteBatch().put(B, key(0), number(round)));
            }
        }
        try (var store = engine().open(options);
                var view = store.view()) {
            assertThat(view.get(B, key(0))).isEqualTo(number(3));
            assertThat(view.get(A, key(1999))).isEqualTo(number(1999));
        }
    }

    @Test
    @Tag("process")
    void batchesSurviveAKillAtomically(@TempDir Path directory) throws IOException, InterruptedException {
        assumeTrue(engine().durable(), "the engine is not durable");
        KilledWriters.check(this, directory);
    }

    @Test
    void batchIsInTheFilesWhenWriteReturns() throws IOException {
        assumeTrue(engine().durable(), "the engine is not durable");
        var directory = temporary.resolve("killed");
        try (var store = engine().open(options(directory))) {
            for (int round = 1; round <= 5; round++) {
                store.write(numbered(A, (round - 1) * 300, round * 300).put(B, key(0), number(round)));
                // the files that a killed process would leave
                var copy = temporary.resolve("copy" + round);
                copy(directory, copy);
                try (var recovered = engine().open(options(copy));
                        var view = recovered.view()) {
                    assertThat(view.get(B, key(0))).isEqualTo(number(round));
                    assertThat(all(view, A)).hasSize(round * 300);
                    recovered.write(new WriteBatch().put(B, key(1), value("goes on")));
                }
            }
        }
    }

    @Test
    void refusesADirectoryThatIsInUse() {
        assumeTrue(engine().durable(), "the engine is not durable");
        var options = options(temporary.resolve("locked"));
        try (var store = engine().open(options)) {
            assertThatThrownBy(() -> engine().open(options))
                    .isInstanceOf(StorageException.class)
                    .isNotInstanceOf(CorruptStoreException.class)
                    .hasMessageContaining(options.directory().toString());
            store.write(numbered(A, 0, 10));
        }
        engine().open(options).close();
    }

    @Test
    void refusesADirectoryOfSomethingElse() throws IOException {
        assumeTrue(engine().durable(), "the engine is not durable");
        var directory = Files.createDirectory(temporary.resolve("foreign"));
        var file = Files.writeString(directory.resolve("db"), "something else");
        assertThatThrownBy(() -> engine().open(options(directory)))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(directory.toString());
        assertThat(directory).isDirectoryContaining(file::equals);
        assertThat(file).hasContent("something else");
    }

    @Test
    void refusesAFileInPlaceOfTheDirectory() throws IOException {
        assumeTrue(engine().durable(), "the engine is not durable");
        var file = Files.writeString(temporary.resolve("file"), "something else");
        assertThatThrownBy(() -> engine().open(options(file)))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(file.toString());
    }

    @Test
    void opensWithoutForcingToDisk() {
        assumeTrue(engine().durable(), "the engine is not durable");
        var options = new StoreOptions(temporary.resolve("unsafe"), CACHE_BYTES, false);
        try (var store = engine().open(options)) {
            store.write(numbered(A, 0, 100));
        }
        try (var store = engine().open(options);
                var view = store.view()) {
            assertThat(all(view, A)).hasSize(100);
        }
    }

    @Test
    void givesSpaceBackWhileReadersGoOn() {
        try (var store = open()) {
            var random = new Random(1);
            for (int i = 0; i < 100; i++) {
                var batch = new WriteBatch();
                for (int j = i * 400; j < i * 400 + 400; j++) {
                    var value = new byte[1024];
                    random.nextBytes(value);
                    batch.put(A, key(j), Bytes.wrap(value));
                }
                store.write(batch);
            }
            long full = store.diskBytes();
            var stop = new AtomicBoolean();
            var reader = inThread(() -> {
                do {
                    try (var view = store.view()) {
                        assertThat(range(view, A, key(36_000), key(36_100))).hasSize(100);
                    }
                } while (!stop.get());
            });
            for (int i = 0; i < 90; i++) {
                var batch = new WriteBatch();
                for (int j = i * 400; j < i * 400 + 400; j++) {
                    batch.delete(A, key(j));
                }
                store.write(batch);
            }
            int pieces = 0;
            while (store.reclaim()) {
                store.write(new WriteBatch().put(B, key(pieces), value("between pieces")));
                assertThat(++pieces).isLessThan(1000);
            }
            stop.set(true);
            reader.join();
            // after the reader has closed its last view, a few more steps free its space
            for (int i = 0; i < 1000 && full / 2 <= store.diskBytes(); i++) {
                store.reclaim();
            }
            assertThat(store.diskBytes()).isLessThan(full / 2);
            try (var view = store.view()) {
                assertThat(all(view, A)).hasSize(4000);
                assertThat(all(view, B)).hasSize(pieces);
            }
        }
    }

    /**
     * The free space is as large as the data, or smaller or larger, so a step may not find enough of it for everything
     * that it moves.
     */
    @ParameterizedTest
    @ValueSource(ints = {2_000, 5_000, 7_000, 8_000, 10_000, 13_000})
    void givesSpaceBackWhateverPartIsFree(int deleted) {
        int records = 15_000;
        try (var store = open()) {
            for (int i = 0; i < records; i += 1_000) {
                var batch = new WriteBatch();
                for (int j = i; j < i + 1_000; j++) {
                    batch.put(A, key(j), Bytes.wrap(new byte[300]));
                }
                store.write(batch);
            }
            for (int i = 0; i < deleted; i += 1_000) {
                var batch = new WriteBatch();
                for (int j = i; j < i + 1_000; j++) {
                    batch.delete(A, key(j));
                }
                store.write(batch);
            }
            int pieces = 0;
            while (store.reclaim()) {
                assertThat(++pieces).isLessThan(1000);
            }
            try (var view = store.view()) {
                assertThat(all(view, A)).hasSize(records - deleted);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "value", "large value"})
    void bitThatFlipsInAClosedStoreIsNeverServed(String place) throws IOException {
        assumeTrue(engine().durable(), "the engine is not durable");
        try (var store = open()) {
            writeMarked(store);
        }
        flip(place);

        assertThatThrownBy(() -> {
                    try (var store = open();
                            var view = store.view()) {
                        all(view, Bucket.KEY);
                    }
                })
                .isInstanceOf(CorruptStoreException.class);
    }

    /** The store has written and read the record, so it may have it in a cache. */
    @ParameterizedTest
    @ValueSource(strings = {"key", "value", "large value", "last value"})
    void bitThatFlipsInAnOpenStoreIsNeverServedAndIsFoundByAScrub(String place) throws IOException {
        assumeTrue(engine().durable(), "the engine is not durable");
        try (var store = open()) {
            var written = writeMarked(store);
            for (int i = 0; i < 3; i++) {
                assertThat(allOf(store)).isEqualTo(written);
            }
            scrub(store, () -> {});
            flip(place);

            assertThat(catchThrowable(() -> assertThat(allOf(store)).isEqualTo(written)))
                    .matches(thrown -> thrown == null || thrown instanceof CorruptStoreException);
            assertThatThrownBy(() -> scrub(store, () -> {})).isInstanceOf(CorruptStoreException.class);
        }
    }

    @Test
    void scrubWorksInSmallStepsAndFindsNothingBesideWritesAndReclaiming() {
        try (var store = open()) {
            assertThat(scrub(store, () -> {})).isOne();
            for (int i = 0; i < 5000; i += 500) {
                store.write(numbered(Bucket.KEY, i, i + 500));
            }
            var random = new Random(1);
            int steps = scrub(store, () -> {
                int first = random.nextInt(5000);
                store.write(numbered(Bucket.KEY, first, first + 50).delete(Bucket.KEY, key(random.nextInt(5000))));
                store.reclaim();
            });
            assertThat(steps).isGreaterThan(1);
        }
    }

    /** Scrubs the bucket of keys, and returns the number of steps. */
    private static int scrub(Store store, Runnable betweenSteps) {
        var position = Bytes.EMPTY;
        for (int steps = 1; ; steps++) {
            position = store.scrub(Bucket.KEY, position, 8 << 10).next();
            if (position.isEmpty()) {
                return steps;
            }
            assertThat(steps).isLessThan(1000);
            betweenSteps.run();
        }
    }

    private static Map<Bytes, Bytes> allOf(Store store) {
        try (var view = store.view()) {
            return all(view, Bucket.KEY);
        }
    }

    /** Writes several batches with records that {@link #flip} can find, and returns all records. */
    private static Map<Bytes, Bytes> writeMarked(Store store) {
        store.write(numbered(Bucket.KEY, 0, 2000)
                .put(Bucket.KEY, key(500).concat(value("[the key]")), value("v"))
                .put(Bucket.KEY, key(1000), value("[the value]"))
                .put(Bucket.KEY, key(1500), value("x".repeat(50_000) + "[the large value]")));
        // An engine may mistake corruption in its last batches for an incomplete write, when it opens the store.
        store.write(numbered(Bucket.KEY, 2000, 3000));
        store.write(numbered(Bucket.KEY, 3000, 4000));
        store.write(new WriteBatch().put(Bucket.KEY, key(4000), value("[the last value]")));
        return allOf(store);
    }

    /** Changes one bit in each copy of a marked record in the files. */
    private void flip(String place) throws IOException {
        var mark = "the " + place + "]";
        int copies = 0;
        try (var files = Files.walk(temporary.resolve("store"))) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var content = Files.readString(file, StandardCharsets.ISO_8859_1);
                for (int at = content.indexOf(mark); at >= 0; at = content.indexOf(mark, at + 1)) {
                    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                        channel.write(ByteBuffer.wrap(new byte[] {'t' ^ 1}), at);
                    }
                    copies++;
                }
            }
        }
        assumeTrue(copies > 0, "the engine compresses or encrypts its records");
    }

    private Store open() {
        return engine().open(options(temporary.resolve("store")));
    }

    static StoreOptions options(Path directory) {
        return new StoreOptions(directory, CACHE_BYTES, true);
    }

    private static Bytes key(int number) {
        return Bytes.wrap(
                new byte[] {(byte) (number >> 24), (byte) (number >> 16), (byte) (number >> 8), (byte) number});
    }

    private static Bytes number(int number) {
        return value("value of " + number);
    }

    private static Bytes value(String text) {
        return Bytes.utf8(text);
    }

    private static WriteBatch numbered(Bucket bucket, int from, int to) {
        var batch = new WriteBatch();
        for (int i = from; i < to; i++) {
            batch.put(bucket, key(i), number(i));
        }
        return batch;
    }

    private static WriteBatch stamped(int stamp) {
        var batch = new WriteBatch();
        for (int i = 0; i < 50; i++) {
            batch.put(A, key(i), number(stamp)).put(B, key(i), number(stamp));
        }
        return batch;
    }

    private static NavigableMap<Bytes, Bytes> map(Map<Bucket, NavigableMap<Bytes, Bytes>> model, Bucket bucket) {
        return model.computeIfAbsent(bucket, _ -> new TreeMap<>());
    }

    static Map<Bytes, Bytes> all(StoreView view, Bucket bucket) {
        return range(view, bucket, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** Returns the values of the keys, and checks that each key has exactly one. */
    private static List<@Nullable Bytes> values(StoreView view, Bucket bucket, List<Bytes> keys) {
        var values = new TreeMap<Integer, @Nullable Bytes>();
        view.getAll(bucket, keys, (index, value) -> {
            assertThat(values).doesNotContainKey(index);
            values.put(index, value == null ? null : Bytes.copyOf(value));
        });
        assertThat(values).hasSameSizeAs(keys);
        return new ArrayList<>(values.values());
    }

    /** Returns the records of the range, and checks that they are sorted. */
    private static Map<Bytes, Bytes> range(StoreView view, Bucket bucket, Bytes from, Bytes to) {
        var records = new TreeMap<Bytes, Bytes>();
        try (StoreCursor cursor = view.cursor(bucket, from, to)) {
            @Nullable Bytes last = null;
            while (cursor.next()) {
                var key = cursor.key();
                assertThat(last == null || last.compareTo(key) < 0).isTrue();
                records.put(key, cursor.value());
                last = key;
            }
        }
        return records;
    }

    private static CompletableFuture<Void> inThread(Runnable task) {
        var done = new CompletableFuture<Void>();
        var thread = new Thread(() -> {
            try {
                task.run();
                done.complete(null);
            } catch (RuntimeException | Error e) {
                done.completeExceptionally(e);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return done;
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (var files = Files.list(from)) {
            for (var file : Arrays.asList(files.toArray(Path[]::new))) {
                var target = to.resolve(from.relativize(file));
                if (Files.isDirectory(file)) {
                    copy(file, target);
                } else {
                    Files.copy(file, target);
                }
            }
        }
    }
}
