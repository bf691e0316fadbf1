// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.env.Disk;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.api.storage.BucketSize;
import org.kvorum.api.storage.Conversion;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.BufferedBackend;
import org.kvorum.storage.bbolt.BboltEngine;
import org.kvorum.storage.bbolt.BboltFormat;
import org.kvorum.storage.xodus.XodusEngine;

/** The adoption of a received database by the engine bbolt, and its conversion for other engines. */
class ReceivedDatabasesTest {
    private static final ConsistentIndex AT = new ConsistentIndex(20, 3);
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes VALUE = Bytes.utf8("received");

    @TempDir
    private Path member;

    private final Disk disk = new SystemEnvironment().disk();

    @Test
    void theFileBecomesTheDatabaseWhileTheOldOneIsRead() throws IOException {
        var stores = stores();
        try (var old = stores.openNewest().store()) {
            old.write(new WriteBatch().put(Bucket.KEY, KEY, Bytes.utf8("old")));
            var file = receive(AT, new WriteBatch());
            var content = Files.readAllBytes(file);
            var loaded = received().load(AT);
            try (var store = loaded.store()) {
                assertThat(file).as("a start may still be refused").hasBinaryContent(content);
                stores.takeOver(loaded.name());
                assertThat(file).doesNotExist();
                assertThat(member.resolve("snap/db")).hasBinaryContent(content);
                assertThat(get(old, Bucket.KEY)).isEqualTo(Bytes.utf8("old"));
                store.write(new WriteBatch().put(Bucket.LEASE, KEY, VALUE));
            }
        }
        try (var store = stores.openNewest().store()) {
            assertThat(get(store, Bucket.KEY)).isEqualTo(VALUE);
            assertThat(get(store, Bucket.LEASE)).isEqualTo(VALUE);
        }
    }

    /** etcd 3.5 does not store the index of every entry. Its file may once have been a store of Kvorum. */
    @Test
    void theFileGetsTheIndexOfTheSnapshotAndLosesTheRecordsAboutItsSender() throws IOException {
        receive(new ConsistentIndex(18, 2), new WriteBatch().put(Bucket.LOCAL, KEY, VALUE));
        received().load(AT).store().close();
        // as after a crash
        try (var store = received().load(AT).store()) {
            assertThat(ConsistentIndex.of(store)).isEqualTo(AT);
            assertThat(get(store, Bucket.LOCAL)).isNull();
            assertThat(get(store, Bucket.KEY)).isEqualTo(VALUE);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {19, 21})
    void aFileWithAnotherIndexIsRefusedAndClosed(long index) throws Exception {
        var exact = new WriteBatch().put(Bucket.META, Bytes.utf8("storageVersion"), Bytes.utf8("3.6.0"));
        var file = receive(new ConsistentIndex(index, 3), exact);
        // when it arrives, so that the log gets no snapshot record that no start could follow
        assertThatThrownBy(() -> received().check(file, AT.index())).isInstanceOf(SnapshotException.class);
        received().check(file, index);
        assertThatThrownBy(() -> received().load(AT)).hasMessageContaining("at log index " + index + ", not at 20");
        disk.lock(file).close();
    }

    @Test
    void aChangedValueIsFound() throws IOException {
        var file = receive(AT, new WriteBatch());
        var content = Files.readString(file, StandardCharsets.ISO_8859_1);
        Files.writeString(file, content.replace("received", "deceived"), StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> received().load(AT))
                .isInstanceOf(CorruptStoreException.class)
                .hasMessageContainingAll(file.toString(), "checksum");
    }

    @Test
    void aCheckedFileIsNotReadAgainButStillVerified() throws IOException {
        var large = Bytes.utf8("large".repeat(2_000));
        var records = new WriteBatch();
        IntStream.range(0, 10).forEach(i -> records.put(Bucket.KEY, Bytes.bigEndian(i), large));
        var file = receive(AT, records.put(Bucket.KEY, Bytes.bigEndian(5), Bytes.utf8("LARGE".repeat(2_000))));
        var arriving = Files.move(file, member.resolve("arriving"));
        var received = received();
        received.check(arriving, AT.index());
        Files.writeString(
                file,
                Files.readString(arriving, StandardCharsets.ISO_8859_1).replaceFirst("LARGE", "small"),
                StandardCharsets.ISO_8859_1);

        try (var store = received.load(AT).store();
                var view = store.view()) {
            assertThat(((DatabaseStore) store).keysSize())
                    .contains(new BucketSize(
                            11, 10L * (Long.BYTES + large.length()) + KEY.length() + VALUE.length(), KEY));
            assertThat(view.get(Bucket.KEY, Bytes.bigEndian(9))).isEqualTo(large);
            assertThatThrownBy(() -> view.get(Bucket.KEY, Bytes.bigEndian(5)))
                    .isInstanceOf(CorruptStoreException.class);
            store.write(new WriteBatch().delete(Bucket.KEY, KEY));
            assertThat(((DatabaseStore) store).keysSize()).isEmpty();
        }
    }

    @Test
    void theStoreOfAnEarlierEngineSwitchDoesNotReplaceIt() throws IOException {
        var stores = stores();
        stores.create(10).close();
        receive(AT, new WriteBatch());
        var loaded = received().load(AT);
        loaded.store().close();
        stores.takeOver(loaded.name());
        stores.settle();
        try (var store = stores.openNewest().store()) {
            assertThat(ConsistentIndex.of(store)).isEqualTo(AT);
        }
    }

    @Test
    void anotherEngineServesTheFileAtOnceAndStartsAgainAfterACrash() throws IOException {
        var file = receive(AT, new WriteBatch().put(Bucket.KEY, Bytes.utf8("large"), Bytes.wrap(new byte[10_000])));
        var content = Files.readAllBytes(file);
        try (var store = receivedByXodus().load(AT).store()) {
            assertThat(store).isInstanceOf(Conversion.class);
            assertThat(get(store, Bucket.KEY)).isEqualTo(VALUE);
        }
        try (var store = xodus().openNewest().store()) {
            assertThat(ConsistentIndex.of(store).index()).isZero();
        }

        var loop = new SystemEnvironment().newEventLoop("commit", _ -> {});
        try (var backend =
                new BufferedBackend(receivedByXodus().load(AT).store(), true, BackendOptions.DEFAULT, loop)) {
            backend.put(Bucket.LEASE, KEY, VALUE);
            backend.applied(21, 3);
        }
        // This also compares the records with the counters, which were taken from the pages of the file.
        try (var backend = new BufferedBackend(xodus().openNewest().store(), true, BackendOptions.DEFAULT, loop)) {
            assertThat(backend.consistentIndex()).isEqualTo(21);
            assertThat(backend.get(Bucket.KEY, KEY)).isEqualTo(VALUE);
            assertThat(backend.get(Bucket.LEASE, KEY)).isEqualTo(VALUE);
        }
        loop.close();
        assertThat(file).hasBinaryContent(content);
    }

    @Test
    void anotherEngineIsFilledFirstIfTheFileHasAnEarlierIndex() throws IOException {
        receive(new ConsistentIndex(18, 2), new WriteBatch().put(Bucket.LOCAL, KEY, VALUE));

        try (var store = receivedByXodus().load(AT).store()) {
            assertThat(store).isNotInstanceOf(Conversion.class);
            assertThat(ConsistentIndex.of(store)).isEqualTo(AT);
            assertThat(get(store, Bucket.LOCAL)).isNull();
            assertThat(get(store, Bucket.KEY)).isEqualTo(VALUE);
        }
    }

    private EngineStores xodus() {
        return new EngineStores(disk, new XodusEngine(), member.resolve("kvorum"), 8 << 20, 1 << 20, false, Hints.NONE);
    }

    private ReceivedDatabases receivedByXodus() throws IOException {
        Files.createDirectories(member.resolve("kvorum"));
        return new ReceivedDatabases(disk, member.resolve("snap"), new BboltFormat(), this::xodus);
    }

    private EngineStores stores() {
        return new EngineStores(disk, new BboltEngine(), member.resolve("kvorum"), 1 << 20, 1 << 20, false, Hints.NONE);
    }

    private ReceivedDatabases received() {
        return new ReceivedDatabases(disk, member.resolve("snap"), new BboltFormat(), this::stores);
    }

    /** Writes the file for the snapshot, with a key and these records. */
    private Path receive(ConsistentIndex stored, WriteBatch records) throws IOException {
        var sender = member.resolve("sender");
        try (var store = new BboltEngine().on(disk).open(new StoreOptions(sender, 1 << 20, false))) {
            stored.writeTo(records);
            store.write(records.put(Bucket.KEY, KEY, VALUE));
        }
        var snap = Files.createDirectories(member.resolve("snap"));
        return Files.move(sender.resolve("db"), snap.resolve(ReceivedDatabases.name(AT.index())));
    }

    private static @Nullable Bytes get(Store store, Bucket bucket) {
        try (var view = store.view()) {
            return view.get(bucket, KEY);
        }
    }
}
