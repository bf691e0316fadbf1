// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;

/** The file of the engine: its corruption is never served, and its size is the real one. */
final class DatabaseFileTest {
    private static final int PAGE = 4096;

    @TempDir
    private Path directory;

    private final SplittableRandom dice = new SplittableRandom(7);

    @Test
    void everyFlippedBitIsRefusedAtTheStartOrHarmless() throws IOException {
        var expected = fill();
        var whole = Files.readAllBytes(file());
        int refused = 0;
        for (int round = 0; round < 1500; round++) {
            int at = randomPlace(whole.length);
            overwrite(at, (byte) (whole[at] ^ 1 << dice.nextInt(8)));
            try (var store = open()) {
                assertThat(records(store).equals(expected)).as("byte %d", at).isTrue();
            } catch (CorruptStoreException e) {
                refused++;
            }
            overwrite(at, whole[at]);
        }
        assertThat(refused).isGreaterThan(500);
    }

    @Test
    void everyFlippedBitIsRefusedWhileOpenOrHarmless() throws IOException {
        var expected = fill();
        var whole = Files.readAllBytes(file());
        int refused = 0;
        try (var store = open()) {
            for (int round = 0; round < 1500; round++) {
                int at = randomPlace(whole.length);
                overwrite(at, (byte) (whole[at] ^ 1 << dice.nextInt(8)));
                try {
                    assertThat(records(store).equals(expected))
                            .as("byte %d", at)
                            .isTrue();
                } catch (CorruptStoreException e) {
                    refused++;
                }
                overwrite(at, whole[at]);
            }
        }
        assertThat(refused).isGreaterThan(500);
    }

    /** The old content of a page may be a valid page with the right id and keys. */
    @Test
    void lostWriteOfAPageIsRefused() throws IOException {
        fill();
        var before = new byte[0];
        try (var store = open()) {
            for (int round = 0; round < 6; round++) {
                before = Files.readAllBytes(file());
                store.write(new WriteBatch().put(Bucket.KEY, key(300), Bytes.utf8("round " + round)));
            }
        }
        var after = Files.readAllBytes(file());
        int lost = 0;
        for (int at = 2 * PAGE; at < before.length; at += PAGE) {
            if (!Arrays.equals(before, at, at + PAGE, after, at, at + PAGE)) {
                overwrite(at, Arrays.copyOfRange(before, at, at + PAGE));
                assertThatThrownBy(this::open).isInstanceOf(CorruptStoreException.class);
                overwrite(at, Arrays.copyOfRange(after, at, at + PAGE));
                lost++;
            }
        }
        assertThat(lost).isPositive();
    }

    @Test
    void listOfFreePagesIsNotTrusted() throws IOException {
        var expected = fill();
        Meta meta;
        try (var source = new SystemEnvironment().disk().openForReading(file())) {
            meta = PageFile.open(source, file()).meta();
        }
        // a well-formed list that calls every page free
        var list = ByteBuffer.allocate(PAGE)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(meta.end())
                .putShort((short) 0x10)
                .putShort((short) (meta.end() - 2))
                .putInt(0);
        IntStream.range(2, (int) meta.end()).forEach(list::putLong);
        overwrite(meta.end() * PAGE, list.array());
        long next = meta.transaction() + 1;
        overwrite(
                next % 2 * PAGE,
                new Meta(PAGE, meta.root(), meta.end(), meta.end() + 1, next, Meta.NO_SEAL).encode(next % 2));
        var before = Files.readAllBytes(file());

        open().close();
        assertThat(Files.readAllBytes(file()))
                .as("opening and closing changes nothing")
                .isEqualTo(before);
        try (var store = open()) {
            store.write(new WriteBatch().put(Bucket.LEASE, key(1), Bytes.wrap(new byte[40_000])));
        }

        try (var store = open()) {
            assertThat(records(store)).isEqualTo(expected);
        }
    }

    @Test
    void sizeIsThatOfTheFileAlsoWhileAReaderHoldsOldPages() throws IOException {
        fill();
        try (var store = open()) {
            long before = store.databaseSize().orElseThrow().bytes();
            try (var reader = store.view()) {
                for (int round = 0; round < 100; round++) {
                    store.write(new WriteBatch().put(Bucket.KEY, key(1), key(round)));
                }
                assertThat(reader.get(Bucket.KEY, key(1))).isNotEqualTo(key(99));
            }
            store.write(new WriteBatch().put(Bucket.KEY, key(1), key(1)));
            store.write(new WriteBatch().put(Bucket.KEY, key(1), key(2)));

            var size = store.databaseSize().orElseThrow();
            assertThat(size.bytes()).isEqualTo(Files.size(file())).isGreaterThan(3 * before);
            assertThat(size.inUseBytes()).isLessThanOrEqualTo(before);
        }
        try (var store = open()) {
            assertThat(store.databaseSize().orElseThrow().bytes()).isEqualTo(Files.size(file()));
        }
    }

    @Test
    void reclaimingFreesGapsThatAreTooSmallForTheValuesAtTheEnd() throws IOException {
        try (var store = open()) {
            var deletions = new WriteBatch();
            for (int i = 0; i < 60; i++) {
                store.write(new WriteBatch()
                        .put(Bucket.KEY, key(i), Bytes.wrap(new byte[i % 2 == 0 ? 100_000 : 70_000])));
                if (i % 2 == 1) {
                    deletions.delete(Bucket.KEY, key(i));
                }
            }
            store.write(deletions);
            var expected = records(store);

            int pieces = 0;
            while (store.reclaim()) {
                assertThat(++pieces).isLessThan(100);
            }

            var size = store.databaseSize().orElseThrow();
            assertThat(size.bytes()).isEqualTo(Files.size(file())).isLessThan(size.inUseBytes() * 5 / 4);
            assertThat(records(store).equals(expected)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {30_000, 300_000, 1_000_000})
    void aStepOfReclaimingCopiesOnlyAPartOfTheData(int valueBytes) throws IOException {
        var random = new Random(valueBytes);
        try (var store = open()) {
            var puts = new WriteBatch();
            var deletions = new WriteBatch();
            var value = Bytes.wrap(new byte[valueBytes]);
            for (int i = 0; i < 30_000_000 / valueBytes; i++) {
                puts.put(Bucket.KEY, key(2 * i), value);
                puts.put(
                        Bucket.KEY, key(2 * i + 1), value.slice(0, random.nextInt(valueBytes / 2, valueBytes * 3 / 4)));
                deletions.delete(Bucket.KEY, key(2 * i + 1));
            }
            store.write(puts);
            store.write(deletions);
            var expected = records(store);

            for (long before = store.diskBytes(); store.reclaim(); before = store.diskBytes()) {
                assertThat(store.diskBytes() - before).isLessThan(12 << 20);
                store.write(new WriteBatch().put(Bucket.KEY, key(2 * random.nextInt(30)), value));
            }

            assertThat(store.diskBytes())
                    .isLessThan(store.databaseSize().orElseThrow().inUseBytes() * 5 / 4);
            assertThat(records(store).equals(expected)).isTrue();
        }
    }

    /** Half of the places are in the headers and tables of pages. The meta pages have tests of their own. */
    private int randomPlace(int length) {
        return dice.nextInt(2, length / PAGE) * PAGE + dice.nextInt(dice.nextBoolean() ? 64 : PAGE);
    }

    private List<Bytes> fill() {
        try (var store = open()) {
            for (int round = 0; round < 3; round++) {
                var batch = new WriteBatch();
                for (int i = round * 200; i < round * 200 + 200; i++) {
                    batch.put(Bucket.KEY, key(i), Bytes.utf8(("value " + i).repeat(i == 77 ? 2000 : 15)));
                }
                store.write(batch);
            }
            return records(store);
        }
    }

    private static List<Bytes> records(Store store) {
        var found = new ArrayList<Bytes>();
        try (var view = store.view();
                var cursor = view.cursor(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
                found.add(cursor.key().concat(cursor.value()));
            }
        }
        return found;
    }

    private static Bytes key(int number) {
        return Bytes.bigEndian(number);
    }

    private DatabaseStore open() {
        return new BboltEngine()
                .on(new SystemEnvironment().disk())
                .open(new StoreOptions(directory, 0, false), Hints.NONE);
    }

    private Path file() {
        return directory.resolve(BboltEngine.FILE);
    }

    private void overwrite(long at, byte... content) throws IOException {
        try (var channel = FileChannel.open(file(), StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(content), at);
        }
    }
}
