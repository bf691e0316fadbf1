// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.contract.StorageEngineContract;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

@Tag("full")
final class RocksEngineTest extends StorageEngineContract {
    private static final Bytes ONE = Bytes.bigEndian(1);

    @TempDir
    private Path directory;

    @Override
    protected StorageEngine engine() {
        return new RocksEngine();
    }

    /** Its last fsync may have failed, and only a write makes such data durable. */
    @Test
    void writesTheEndOfItsLogAgainWhenItOpens() throws IOException {
        var options = new StoreOptions(directory, 8 << 20, true);
        try (var store = engine().open(options)) {
            store.write(new WriteBatch().put(Bucket.KEY, Bytes.bigEndian(1), Bytes.utf8("value")));
        }
        Path log;
        try (var files = Files.list(directory)) {
            log = files.filter(file -> file.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
        }
        var content = Files.readAllBytes(log);
        Files.setLastModifiedTime(log, FileTime.fromMillis(0));
        // RocksDB itself changes that time too, so the call must end before it opens.
        Files.delete(directory.resolve(BatchCount.FILE));

        assertThatThrownBy(() -> engine().open(options)).hasMessageContaining(BatchCount.FILE);

        assertThat(Files.getLastModifiedTime(log).toMillis()).isPositive();
        assertThat(log).hasBinaryContent(content);
    }

    @Test
    void useAfterCloseIsAnException() {
        var store = open();
        store.write(new WriteBatch().put(Bucket.KEY, ONE, ONE));
        var view = store.view();
        var cursor = view.cursor(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY);
        assertThat(cursor.next()).isTrue();
        store.close();

        List<Runnable> calls = List.of(
                () -> store.write(new WriteBatch()),
                store::view,
                store::reclaim,
                () -> store.scrub(Bucket.KEY, Bytes.EMPTY, 1),
                () -> view.get(Bucket.KEY, ONE),
                () -> view.cursor(Bucket.KEY, ONE, Bytes.EMPTY),
                cursor::next,
                cursor::key,
                cursor::value);
        calls.forEach(call -> assertThatThrownBy(call::run)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("is closed"));
        cursor.close();
        view.close();
        store.close();
    }

    @Test
    void aCursorHasNoRecordBeforeItsStartAndAfterItsEnd() {
        try (var store = open();
                var view = store.view();
                var cursor = view.cursor(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY)) {
            assertThatThrownBy(cursor::key).isInstanceOf(IllegalStateException.class);
            assertThat(cursor.next()).isFalse();
            assertThatThrownBy(cursor::value).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void closingEndsReadersAndACompaction() throws InterruptedException {
        var store = open();
        write(store, 2_000, RocksEngineTest::noise);
        var reading = new CountDownLatch(1);
        var reader = CompletableFuture.supplyAsync(() -> catchThrowable(() -> {
            while (true) {
                try (var view = store.view();
                        var cursor = view.cursor(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY)) {
                    while (cursor.next()) {
                        assertThat(view.get(Bucket.KEY, cursor.key())).isEqualTo(cursor.value());
                        reading.countDown();
                    }
                }
            }
        }));
        reading.await();
        store.reclaim();
        store.close();

        assertThat(reader.join()).isInstanceOf(StorageException.class).hasMessageContaining("is closed");
        open().close();
    }

    @Test
    void bucketsWhoseNamesBeginAlikeStayApart() {
        try (var store = open()) {
            var batch = new WriteBatch();
            Bucket.all().forEach(bucket -> batch.put(bucket, ONE, Bytes.utf8(bucket.name())));
            store.write(batch);
            for (var bucket : Bucket.all()) {
                try (var view = store.view();
                        var cursor = view.cursor(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
                    assertThat(cursor.next()).isTrue();
                    assertThat(cursor.key()).isEqualTo(ONE);
                    assertThat(cursor.value()).isEqualTo(Bytes.utf8(bucket.name()));
                    assertThat(cursor.next()).isFalse();
                }
            }
        }
    }

    /** A block holds only four of these values, so without a dictionary they would shrink to a quarter. */
    @Test
    void recordsThatAreAlikeShareADictionary() {
        try (var store = open()) {
            write(store, 2_000, number -> noise(0).concat(Bytes.bigEndian(number)));
            store.scrub(Bucket.KEY, Bytes.EMPTY, 1);

            assertThat(store.diskBytes()).isLessThan(2_000 * 10_000 / 20);
        }
    }

    @Test
    void spaceReturnsWithoutReclaimingAndTheLogStaysShort() throws IOException {
        try (var store = open()) {
            write(store, 12_000, RocksEngineTest::noise);
            assertThat(store.diskBytes()).isGreaterThan(120_000_000);
            try (var files = Files.list(directory)) {
                assertThat(files.filter(file -> file.toString().endsWith(".log"))
                                .mapToLong(file -> file.toFile().length())
                                .sum())
                        .isLessThan(16 << 20);
            }
            var deletions = new WriteBatch();
            for (int i = 0; i < 12_000; i++) {
                if (i % 10 != 0) {
                    deletions.delete(Bucket.KEY, Bytes.bigEndian(i));
                }
            }
            store.write(deletions);
            // Deletions take effect when their write buffer is full.
            for (int i = 0; store.diskBytes() > 60_000_000; i++) {
                assertThat(i).as("batches until the space has returned").isLessThan(100_000);
                store.write(new WriteBatch().put(Bucket.META, ONE, noise(i)));
            }
        }
    }

    @Test
    void aFullDiskGetsNoOptionalFiles() {
        open().close();
        var free = new AtomicLong(100_000);
        try (var store = RocksStore.open(new StoreOptions(directory, 32 << 20, false), free::get)) {
            write(store, 100, RocksEngineTest::noise);
            assertThatThrownBy(store::reclaim).hasMessageContaining("was not defragmented");
            store.scrub(Bucket.KEY, Bytes.EMPTY, Long.MAX_VALUE);
            assertThat(directory).isDirectoryNotContaining("glob:**.sst");

            free.set(Long.MAX_VALUE);
            store.scrub(Bucket.KEY, Bytes.EMPTY, Long.MAX_VALUE);
            assertThat(directory).isDirectoryContaining("glob:**.sst");
        }
    }

    @Test
    void aFileOfAnotherUserIsNoCorruption() {
        var text = "Found options incompatible with filesystem: IO error: While open CURRENT: Permission denied";
        var error = new RocksDBException(text, new Status(Status.Code.InvalidArgument, Status.SubCode.None, text));
        assertThat(RocksErrors.of("open", directory, error))
                .isExactlyInstanceOf(StorageException.class)
                .hasMessageContaining("chown");
    }

    private Store open() {
        return engine().open(new StoreOptions(directory, 32 << 20, false));
    }

    private static void write(Store store, int count, IntFunction<Bytes> values) {
        for (int first = 0; first < count; first += 100) {
            var batch = new WriteBatch();
            for (int i = first; i < first + 100; i++) {
                batch.put(Bucket.KEY, Bytes.bigEndian(i), values.apply(i));
            }
            store.write(batch);
        }
    }

    private static Bytes noise(int seed) {
        var bytes = new byte[10_000];
        new Random(seed).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }
}
