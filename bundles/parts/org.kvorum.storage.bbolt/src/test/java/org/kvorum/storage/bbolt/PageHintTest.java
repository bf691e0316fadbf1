// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.support.HintFiles;

/** A store that is opened with a hint reads little, and is the same store as without it. */
final class PageHintTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final Path FILE = DIRECTORY.resolve(BboltEngine.FILE);
    private static final Path HINT = DIRECTORY.resolve("pages.hint");
    private static final int RECORDS = 4000;

    private final MemoryDisk disk = new MemoryDisk();
    private final Hints hints = HintFiles.in(disk, DIRECTORY, 1);
    private final SplittableRandom random = new SplittableRandom(1);
    private long next;

    @BeforeEach
    void fill() {
        try (var store = open(hints)) {
            append(store, RECORDS);
        }
    }

    @Test
    void olderHintGivesTheSamePagesAndReadsOnlyWhatHasChanged() throws IOException {
        assertThat(pagesRead()).isLessThan(RECORDS / 10);
        for (int round = 0; round < 20; round++) {
            try (var store = open(HintFiles.in(disk, DIRECTORY, Long.MAX_VALUE))) {
                append(store, 10);
                store.write(new WriteBatch().delete(Bucket.KEY, Bytes.bigEndian(random.nextInt(RECORDS / 10))));
            }
            assertThat(pagesRead()).isLessThan(RECORDS / 2);
        }
    }

    @Test
    void changesBringANewHint() throws IOException {
        try (var store = open(hints)) {
            var batch = new WriteBatch();
            for (int i = 0; i < RECORDS; i += 50) {
                batch.delete(Bucket.KEY, Bytes.bigEndian(i));
            }
            store.write(batch);
        }
        assertThat(pagesRead()).isLessThan(RECORDS / 10);
    }

    @Test
    void leafThatIsBackInItsPlaceWithOtherBytesIsNoticedByTheSeal() throws IOException {
        var key = Bytes.bigEndian(RECORDS / 2);
        var value = Bytes.EMPTY;
        int refused = 0;
        for (int round = 0; round < 6; round++) {
            try (var store = open(HintFiles.in(disk, DIRECTORY, round == 3 ? 1 : Long.MAX_VALUE)
                    .unread())) {
                for (int write = 0; write < 2; write++) {
                    value = value(3000);
                    store.write(new WriteBatch().put(Bucket.KEY, key, value));
                }
            }
            refused += catchThrowable(this::pagesRead) instanceof SnapshotException ? 1 : 0;
            try (var store = open(hints);
                    var view = store.view()) {
                assertThat(view.get(Bucket.KEY, key)).isEqualTo(value);
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void corruptionInASkippedLeafIsFoundWhenItIsRead() {
        var content = Objects.requireNonNull(disk.contentOf(FILE));
        int middle = content.length / 2 / Layout.PAGE_BYTES * Layout.PAGE_BYTES;
        content[middle + 100] ^= 1;
        disk.setContent(FILE, content);

        try (var store = open(hints)) {
            assertThatThrownBy(() -> store.scrub(Bucket.KEY, Bytes.EMPTY, Long.MAX_VALUE))
                    .isInstanceOf(CorruptStoreException.class);
        }
        assertThatThrownBy(() -> open(hints.unread())).isInstanceOf(CorruptStoreException.class);
    }

    @Test
    void corruptHintIsIgnored() {
        var content = Objects.requireNonNull(disk.contentOf(HINT));
        content[content.length / 2] ^= 1;
        disk.setContent(HINT, content);

        try (var store = open(hints)) {
            assertThat(store.isComplete()).isTrue();
            assertThat(store.scrub(Bucket.KEY, Bytes.EMPTY, Long.MAX_VALUE).next())
                    .isEqualTo(Bytes.EMPTY);
        }
    }

    @Test
    void fileWithoutSealIsReadInFullAndSealedOnlyByABatch() throws IOException {
        var content = Objects.requireNonNull(disk.contentOf(FILE));
        for (int page = 0; page < 2; page++) {
            Arrays.fill(
                    content, page * Layout.PAGE_BYTES + Meta.SEAL_AT, page * Layout.PAGE_BYTES + Meta.BYTES, (byte) 0);
        }
        disk.setContent(FILE, content);
        try (var file = disk.openForReading(FILE)) {
            assertThat(PageHint.read(hints, PageFile.open(file, FILE).meta())).isNull();
        }
        try (var store = open(hints)) {
            store.reclaim();
        }
        try (var store = open(hints)) {
            assertThat(store.isComplete()).isFalse();
            append(store, 1);
        }
        try (var store = open(hints)) {
            assertThat(store.isComplete()).isTrue();
        }
    }

    private Store open(Hints used) {
        return new BboltEngine().on(disk).open(new StoreOptions(DIRECTORY, 1 << 20, true), used);
    }

    private void append(Store store, int count) {
        var batch = new WriteBatch();
        for (int i = 0; i < count; i++) {
            batch.put(Bucket.KEY, Bytes.bigEndian(next++), value(i % 7 == 3 ? 10_000 : 3000));
        }
        store.write(batch);
    }

    private Bytes value(int bytes) {
        var value = new byte[bytes];
        random.nextBytes(value);
        return Bytes.wrap(value);
    }

    /** Compares a walk with the hint and one without it, and returns how many pages the first has read. */
    private long pagesRead() throws IOException {
        try (var file = disk.openForReading(FILE)) {
            var pages = PageFile.open(file, FILE);
            var hinted = TreeReader.hinted(pages, Objects.requireNonNull(PageHint.read(hints, pages.meta())));
            var checked = hinted.read();
            assertThat(checked.used())
                    .isEqualTo(new TreeReader(pages, null).read().used());
            return checked.pagesRead();
        }
    }
}
