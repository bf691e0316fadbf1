// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.storage.DatabaseView;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;

/** A copy of the pages has the records of its view and the additional writes, whatever the store does meanwhile. */
final class PageExportTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final List<Bucket> BUCKETS = List.of(Bucket.META, Bucket.KEY, Bucket.LEASE, Bucket.ALARM);

    private final MemoryDisk disk = new MemoryDisk();
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    @Tag("full")
    void hasTheRecordsOfTheViewAndTheChanges() throws IOException {
        var model = new Model();
        int exported = 0;
        try (var store = open()) {
            store.write(changes(model, 3000).put(Bucket.LOCAL, Bytes.utf8("left out"), value(5000)));
            for (int round = 0; round < 30; round++) {
                var expected = new Model();
                model.buckets()
                        .forEach((name, records) -> records.forEach((key, value) -> expected.put(name, key, value)));
                var additional = changes(expected, round % 3 * 10);
                try (var view = store.view()) {
                    var content = DatabaseView.export(view, BUCKETS, additional).orElse(null);
                    if (content != null) {
                        exported++;
                        var bytes = read(content);
                        // These transactions write into the free pages of the view.
                        store.write(changes(model, 10));
                        store.write(changes(model, 10));
                        content.rewind();

                        assertThat(read(content)).isEqualTo(bytes);
                        assertThat(SnapshotFiles.read(bytes).records()).isEqualTo(expected.records());
                        assertThat(new BboltFormat()
                                        .check(SnapshotFiles.disk(bytes), SnapshotFiles.FILE)
                                        .buckets())
                                .containsExactlyInAnyOrderElementsOf(BUCKETS);
                    }
                }
            }
        }
        assertThat(exported).isGreaterThan(20);
    }

    /** The file then ends before the view does, so a read ahead must accept its end. */
    @ParameterizedTest
    @ValueSource(ints = {600, 602, 604})
    void viewStaysReadableWhileTheFileIsTruncated(int records) throws IOException {
        try (var store = open()) {
            var model = new Model();
            var batch = new WriteBatch();
            for (int i = 0; i < records; i++) {
                var value = value(10_000);
                batch.put(Bucket.KEY, Bytes.bigEndian(i), value);
                model.put(Bucket.KEY.name(), Bytes.bigEndian(i), value);
            }
            store.write(batch);
            store.write(new WriteBatch().put(Bucket.LOCAL, Bytes.utf8("at the end"), value(100_000)));
            for (int i = 0; i < 4; i++) {
                store.write(new WriteBatch().put(Bucket.LOCAL, Bytes.utf8("at the end"), value(1)));
            }
            try (var view = store.view()) {
                long before = store.diskBytes();
                store.reclaim();

                assertThat(store.diskBytes()).isLessThan(before);
                var content = DatabaseView.export(view, List.of(Bucket.KEY), new WriteBatch())
                        .orElseThrow();
                var bytes = ByteBuffer.allocate((int) content.sizeBytes());
                content.read(bytes);
                assertThat(SnapshotFiles.read(bytes.array()).records().equals(model.records()))
                        .isTrue();
            }
        }
    }

    @Test
    void corruptionEndsTheCopy() throws IOException {
        try (var store = open()) {
            store.write(new WriteBatch()
                    .put(Bucket.KEY, Bytes.utf8("a"), value(400_000))
                    .put(Bucket.KEY, Bytes.utf8("b"), value(400_000)));
            try (var view = store.view();
                    var file = disk.openForWriting(DIRECTORY.resolve(BboltEngine.FILE))) {
                var content =
                        DatabaseView.export(view, BUCKETS, new WriteBatch()).orElseThrow();
                file.write(ByteBuffer.allocate(100), 600_000);

                assertThatThrownBy(() -> read(content)).isInstanceOf(CorruptStoreException.class);
            }
        }
    }

    @Test
    void aFileWithManyFreePagesIsNotCopied() {
        try (var store = open()) {
            store.write(new WriteBatch().put(Bucket.KEY, Bytes.utf8("a"), value(400_000)));
            store.write(new WriteBatch().put(Bucket.KEY, Bytes.utf8("a"), value(400_000)));
            try (var view = store.view()) {
                assertThat(DatabaseView.export(view, BUCKETS, new WriteBatch())).isEmpty();
            }
        }
    }

    private Store open() {
        return new BboltEngine().on(disk).open(new StoreOptions(DIRECTORY, 1 << 20, false));
    }

    /** Returns random puts and deletes, and applies them to the model. */
    private WriteBatch changes(Model model, int count) {
        var batch = new WriteBatch();
        for (int i = 0; i < count; i++) {
            var bucket = BUCKETS.get(random.nextInt(100) == 0 ? 0 : random.nextInt(1, 3));
            var key = Bytes.bigEndian(random.nextInt(2000));
            if (random.nextInt(5) == 0) {
                batch.delete(bucket, key);
                model.content(bucket).remove(key);
            } else {
                var value = value(
                        random.nextInt(500) == 0 ? 600_000 : random.nextInt(random.nextInt(20) == 0 ? 20_000 : 300));
                batch.put(bucket, key, value);
                model.put(bucket.name(), key, value);
            }
        }
        return batch;
    }

    private Bytes value(int length) {
        var bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private byte[] read(SnapshotContent content) {
        var all = ByteBuffer.allocate((int) content.sizeBytes());
        while (all.position() < all.capacity()) {
            assertThat(content.read(all.limit(Math.min(all.capacity(), all.position() + random.nextInt(1, 40_000)))))
                    .isPositive();
        }
        assertThat(content.read(ByteBuffer.allocate(1))).isNegative();
        return all.array();
    }
}
