// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;

/** Corrupts the files of a store that has batches in table files and in its write-ahead log. */
@Tag("full")
final class CorruptStoreTest {
    private static final int FLUSHED = 30;
    private static final int BATCHES = 40;

    @TempDir
    private Path directory;

    @BeforeEach
    void fill() {
        try (var store = open()) {
            for (int i = 1; i <= BATCHES; i++) {
                store.write(batch(i));
                if (i <= FLUSHED && i % 10 == 0) {
                    // flushes
                    scrub(store);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".sst", ".log", "MANIFEST", "CURRENT", BatchCount.FILE})
    void aMissingFileIsCorruption(String name) throws IOException {
        Files.delete(largest(name));

        assertRefused();
    }

    @ParameterizedTest
    @CsvSource({
        ".sst, 1",
        ".log, 1",
        ".log, 30000",
        "MANIFEST, 1",
        "MANIFEST, 300",
        "MANIFEST, 100000",
        "CURRENT, 1",
        BatchCount.FILE + ", 16"
    })
    void aTruncatedFileIsCorruption(String name, int bytes) throws IOException {
        var content = Files.readAllBytes(largest(name));
        Files.write(largest(name), Arrays.copyOf(content, Math.max(0, content.length - bytes)));

        assertRefused();
    }

    @ParameterizedTest
    @CsvSource({".log, 0.1", ".log, 0.99", "MANIFEST, 0.5", "MANIFEST, 0.99", BatchCount.FILE + ", 0.4"})
    void aFlippedBitOutsideOfTheTablesIsFoundAtTheStart(String name, double place) throws IOException {
        flip(largest(name), place);

        assertRefused();
    }

    @Test
    void aFlippedBitInATableIsNeverServed() throws IOException {
        flip(largest(".sst"), 0.2);

        try (var store = open();
                var view = store.view()) {
            assertThatThrownBy(() -> readAll(store)).isInstanceOf(CorruptStoreException.class);
            assertThatThrownBy(() -> {
                        for (int i = 1; i <= BATCHES; i++) {
                            assertThat(view.get(Bucket.KEY, Bytes.bigEndian(i))).isEqualTo(value(i));
                        }
                    })
                    .isInstanceOf(CorruptStoreException.class);
            assertThatThrownBy(() -> {
                        while (store.reclaim()) {
                            // waits by itself
                        }
                    })
                    .isInstanceOf(CorruptStoreException.class);
        }
    }

    /** The places are in records, the dictionary and the properties of the file. */
    @ParameterizedTest
    @ValueSource(doubles = {0.2, 0.9, 0.995})
    void aScrubReadsTheTablesAndNotTheCache(double place) throws IOException {
        try (var store = open()) {
            scrub(store);
            assertThat(readAll(store)).isEqualTo(BATCHES);
            flip(largest(".sst"), place);

            assertThatThrownBy(() -> scrub(store)).isInstanceOf(CorruptStoreException.class);
        }
    }

    @Test
    void aScrubFindsThatATableWasDeleted() throws IOException {
        try (var store = open()) {
            scrub(store);
            // after this, no compaction replaces a file
            while (store.reclaim()) {
                assertThat(readAll(store)).isEqualTo(BATCHES);
            }
            Files.delete(largest(".sst"));

            assertThatThrownBy(() -> scrub(store)).isInstanceOf(CorruptStoreException.class);
        }
    }

    /** After a power failure, the last batch may be cut off or have a hole, and is not counted in the file. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anIncompleteLastBatchIsNoCorruption(boolean cut) throws IOException {
        var count = Files.readAllBytes(directory.resolve(BatchCount.FILE));
        try (var store = open()) {
            store.write(new WriteBatch().put(Bucket.KEY, Bytes.bigEndian(BATCHES + 1), Bytes.wrap(new byte[500_000])));
        }
        Files.write(directory.resolve(BatchCount.FILE), count);
        if (cut) {
            Files.write(largest(".log"), Arrays.copyOf(Files.readAllBytes(largest(".log")), 400_000));
        } else {
            flip(largest(".log"), 0.5);
        }

        for (int batches = BATCHES; batches < BATCHES + 3; batches++) {
            try (var store = open()) {
                assertThat(readAll(store)).isEqualTo(batches);
                store.write(batch(batches + 1));
            }
        }
    }

    /** The first attempt must not hide the corruption from the second. */
    private void assertRefused() {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> open().close())
                    .isInstanceOf(CorruptStoreException.class)
                    .hasMessageContaining(directory.toString());
        }
    }

    private Store open() {
        return new RocksEngine().open(new StoreOptions(directory, 32 << 20, false));
    }

    private static WriteBatch batch(int number) {
        return new WriteBatch()
                .put(Bucket.KEY, Bytes.bigEndian(number), value(number))
                .put(Bucket.META, Bytes.utf8("last"), Bytes.bigEndian(number));
    }

    private static Bytes value(int number) {
        var bytes = new byte[10_000];
        new Random(number).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private static int readAll(Store store) {
        int count = 0;
        try (var view = store.view();
                var cursor = view.cursor(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
                assertThat(cursor.value()).isEqualTo(value(++count));
            }
        }
        return count;
    }

    private static void scrub(Store store) {
        var position = Bytes.EMPTY;
        do {
            position = store.scrub(Bucket.KEY, position, 1).next();
        } while (!position.isEmpty());
    }

    private Path largest(String name) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().contains(name))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }

    private static void flip(Path path, double place) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            long position = (long) (place * file.length());
            file.seek(position);
            int old = file.read();
            file.seek(position);
            file.write(old ^ 1);
        }
    }
}
