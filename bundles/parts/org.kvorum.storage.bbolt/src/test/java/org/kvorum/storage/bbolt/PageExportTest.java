// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.kvorum.api.snapshot.SnapshotContent;
import org.kvorum.api.storage.Bucket;
import org.kvorum.api.storage.CorruptStoreException;
import org.kvorum.api.storage.Store;
import org.kvorum.api.storage.StoreOptions;
import org.kvorum.api.storage.WriteBatch;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.MemoryDisk;

/** A copy of the pages has the records of its view and the additional writes, whatever the store does meanwhile. */
final class PageExportTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final List<Bucket> BUCKETS = List.of(Bucket.META, Bucket.KEY, Bucket.LEASE, Bucket.ALARM);

    private final MemoryDisk disk = new MemoryDisk();
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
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
                    var content = view.export(BUCKETS, additional).orElse(null);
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

    @Test
    void corruptionEndsTheCopy() throws IOException {
        try (var store = open()) {
            store.write(new WriteBatch()
                    .put(Bucket.KEY, Bytes.utf8("a"), value(400_000))
                    .put(Bucket.KEY, Bytes.utf8("b"), value(400_000)));
            try (var view = store.view();
                    var file = disk.openForWriting(DIRECTORY.resolve(BboltEngine.FILE))) {
                var content = view.export(BUCKETS, new WriteBatch()).orElseThrow();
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
                assertThat(view.export(BUCKETS, new WriteBatch())).isEmpty();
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
