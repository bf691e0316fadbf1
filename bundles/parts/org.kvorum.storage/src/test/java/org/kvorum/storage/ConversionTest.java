// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.api.storage.Conversion;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/** A backend serves a database while it copies it to the store of its engine. */
final class ConversionTest {
    /** Enough for several pieces. */
    private static final int KEYS = 45_000;

    private static final long INDEX = 20;

    private final ManualLoop loop = new ManualLoop();
    private final Map<Bytes, Bytes> model = new TreeMap<>();

    /** Fails at any write after those of {@link #conversion}. */
    private final FailingStore database = new FailingStore(1);

    private final FailingStore target = new FailingStore(Integer.MAX_VALUE);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aCrashAtAnyStepFindsNoIndexOrAWholeState(long seed) {
        var random = new SplittableRandom(seed);
        try (var backend = open(target)) {
            var states = new ArrayList<Integer>();
            states.add(model.hashCode());
            var commits = new ArrayList<CompletableFuture<Void>>();
            var first = backend.view();
            int incomplete = 0;
            for (long index = INDEX + 1; index <= INDEX + 14; index++) {
                write(backend, random, index);
                states.add(model.hashCode());
                commits.add(backend.commit());
                loop.runOne();
                try (var view = backend.view();
                        var stored = target.view()) {
                    assertThat(records(view).equals(model)).isTrue();
                    long durable = AppliedPosition.read(stored).index();
                    incomplete += durable == 0 ? 1 : 0;
                    if (durable != 0) {
                        assertThat(records(stored).hashCode()).isEqualTo(states.get((int) (durable - INDEX)));
                    }
                    assertThat(commits.stream().filter(CompletableFuture::isDone))
                            .hasSize((int) Math.max(0, durable - INDEX));
                }
            }
            assertThat(incomplete).isBetween(3, 8);
            assertThat(records(first).hashCode()).isEqualTo(states.getFirst());
            assertThat(database.isClosed()).isFalse();
            first.close();
            loop.runAll();
            assertThat(commits).allMatch(CompletableFuture::isDone);
            assertThat(database.isClosed()).isTrue();
            assertThat(target.isClosed()).isFalse();
        }
        assertThat(target.isClosed()).isTrue();
    }

    @Test
    void closingFinishesTheCopyAndCommits() {
        var closed = new TreeMap<Bytes, Bytes>();
        var backend = open(target);
        write(backend, new SplittableRandom(1), INDEX + 1);
        // The database is closed after the last write, and before the target.
        database.whenClosed = () -> {
            try (var view = target.view()) {
                closed.putAll(records(view));
            }
        };
        backend.close();
        assertThat(closed.equals(model)).isTrue();
        assertThat(target.isClosed()).isTrue();
    }

    @Test
    void aDefragmentationBeforeAnyWriteFinishesTheCopy() {
        try (var backend = open(target)) {
            var done = backend.defragment();
            loop.runAll();

            assertThat(done).isCompleted();
            try (var view = target.view()) {
                assertThat(records(view).equals(model)).isTrue();
            }
        }
    }

    @Test
    void aRefusedStartCopiesNothing() {
        var unwritable = new FailingStore(0);
        try (var backend = open(unwritable)) {
            backend.holdCommits();
            write(backend, new SplittableRandom(1), INDEX + 1);
            loop.letTimePass();
            loop.runAll();
        }
        assertThat(database.isClosed()).isTrue();
        assertThat(unwritable.isClosed()).isTrue();
    }

    @Test
    void aFullDiskFailsTheCommit() {
        var full = new FailingStore(2);
        try (var backend = open(full)) {
            write(backend, new SplittableRandom(1), INDEX + 1);
            var commit = backend.commit();
            assertThatThrownBy(loop::runAll)
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("no space");
            assertThat(commit).isCompletedExceptionally();
        }
        assertThat(full.isClosed()).isTrue();
    }

    @Test
    void aLaterSnapshotEndsTheCopy() {
        try (var backend = open(target)) {
            write(backend, new SplittableRandom(1), INDEX + 1);
            var _ = backend.commit();
            loop.runOne();
            model.clear();
            var next = new FailingStore(Integer.MAX_VALUE);
            var gone = backend.replaceBy(backend.prepare(conversion(new FailingStore(1), next, 10)));
            write(backend, new SplittableRandom(2), INDEX + 1);
            var commit = backend.commit();
            loop.runAll();

            assertThat(gone).isCompleted();
            assertThat(commit).isCompleted();
            assertThat(target.isClosed()).isTrue();
            try (var view = next.view()) {
                assertThat(records(view)).isEqualTo(model);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEngineCanBeSwitchedMeanwhile(boolean commits) {
        try (var backend = open(target)) {
            var third = new FailingStore(Integer.MAX_VALUE);
            var migration = backend.migrateTo(third, true);
            if (commits) {
                write(backend, new SplittableRandom(1), INDEX + 1);
                var _ = backend.commit();
            }
            loop.runAll();
            var over = migration.cutOver(() -> {});
            loop.runAll();
            write(backend, new SplittableRandom(2), INDEX + 2);
            var _ = backend.commit();
            loop.runAll();

            assertThat(over).isCompleted();
            assertThat(target.isClosed()).isTrue();
            try (var view = third.view()) {
                assertThat(records(view).equals(model)).isTrue();
            }
        }
    }

    private BufferedBackend open(FailingStore filled) {
        return new BufferedBackend(conversion(database, filled, KEYS), true, BackendOptions.DEFAULT, loop);
    }

    private Conversion conversion(FailingStore source, FailingStore filled, int keys) {
        var batch = new WriteBatch();
        for (int i = 0; i < keys; i++) {
            batch.put(Bucket.KEY, Bytes.bigEndian(i), Bytes.bigEndian(-i));
            model.put(Bytes.bigEndian(i), Bytes.bigEndian(-i));
        }
        new AppliedPosition(INDEX, 1).writeTo(batch);
        source.write(batch);
        return new Conversion(new ReportingStore(source, UnaryOperator.identity()), filled);
    }

    private void write(BufferedBackend backend, SplittableRandom random, long index) {
        for (int i = 0; i < 20; i++) {
            var key = Bytes.bigEndian(random.nextInt(KEYS + 1000));
            if (random.nextBoolean()) {
                backend.put(Bucket.KEY, key, Bytes.bigEndian(index));
                model.put(key, Bytes.bigEndian(index));
            } else {
                backend.delete(Bucket.KEY, key);
                model.remove(key);
            }
        }
        backend.applied(index, 1);
    }

    private static Map<Bytes, Bytes> records(StoreView view) {
        var records = new TreeMap<Bytes, Bytes>();
        try (var cursor = view.cursor(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
                records.put(cursor.key(), cursor.value());
            }
        }
        return records;
    }
}
