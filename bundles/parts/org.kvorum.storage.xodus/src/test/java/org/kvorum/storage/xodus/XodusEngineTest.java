// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.xodus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import jetbrains.exodus.env.EnvironmentConfig;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.env.Environments;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreDirectory;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.contract.StorageEngineContract;

@Tag("full")
final class XodusEngineTest extends StorageEngineContract {
    @TempDir
    private Path directory;

    @Override
    protected StorageEngine engine() {
        return new XodusEngine();
    }

    @Test
    void refusesTheDirectoryOfAnotherEngine() {
        StoreDirectory.claim(directory, "other", 3);
        assertThatThrownBy(this::open)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("'other 3'")
                .hasMessageContaining(directory.toString());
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
            log = files.filter(file -> file.toString().endsWith(".xd"))
                    .findFirst()
                    .orElseThrow();
        }
        var content = Files.readAllBytes(log);
        Files.setLastModifiedTime(log, FileTime.fromMillis(0));

        try (var _ = engine().open(options)) {
            assertThat(Files.getLastModifiedTime(log).toMillis()).isPositive();
            assertThat(log).hasBinaryContent(content);
        }
    }

    @Test
    void refusesALaterFormat() {
        StoreDirectory.claim(directory, "xodus", 2);
        assertThatThrownBy(this::open).isInstanceOf(StorageException.class).hasMessageContaining("'xodus 2'");
    }

    @Test
    void ignoresAnIncompleteWriteAfterAKill() throws IOException {
        try (var store = open()) {
            store.write(new WriteBatch().put(Bucket.KEY, Bytes.bigEndian(1), Bytes.utf8("whole")));
        }
        var file = logFile();
        var whole = Files.readAllBytes(file);
        try (var store = open()) {
            store.write(new WriteBatch().put(Bucket.KEY, Bytes.bigEndian(2), Bytes.wrap(new byte[10_000])));
        }
        var longer = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(longer, whole.length + 5_000));
        try (var store = open();
                var view = store.view()) {
            assertThat(view.get(Bucket.KEY, Bytes.bigEndian(1))).isEqualTo(Bytes.utf8("whole"));
            assertThat(view.get(Bucket.KEY, Bytes.bigEndian(2))).isNull();
        }
    }

    @Test
    void refusesACorruptStore() throws IOException {
        try (var store = open()) {
            store.write(new WriteBatch().put(Bucket.KEY, Bytes.bigEndian(1), Bytes.utf8("value")));
        }
        var file = logFile();
        Files.write(file, new byte[(int) Files.size(file)]);
        assertThatThrownBy(this::open)
                .isInstanceOf(CorruptStoreException.class)
                .hasMessageContaining(directory.toString());
    }

    @Test
    void changedValueIsNotServed() throws IOException {
        try (var store = open()) {
            store.write(new WriteBatch().put(Bucket.KEY, Bytes.bigEndian(1), Bytes.utf8("the value")));
        }
        var file = directory.resolve("00000000000.xd");
        Files.writeString(
                file,
                Files.readString(file, StandardCharsets.ISO_8859_1).replace("the value", "The value"),
                StandardCharsets.ISO_8859_1);

        try (var store = open();
                var view = store.view()) {
            assertThatThrownBy(() -> view.get(Bucket.KEY, Bytes.bigEndian(1)))
                    .isInstanceOf(CorruptStoreException.class);
            assertThatThrownBy(() -> view.getAll(Bucket.KEY, List.of(Bytes.bigEndian(1)), (index, value) -> {}))
                    .isInstanceOf(CorruptStoreException.class);
        }
    }

    @Test
    void readsValuesAcrossPagesOfAStoreWrittenWithAnotherPageSize() {
        var random = new Random(1);
        var keys = new ArrayList<Bytes>();
        var values = new ArrayList<Bytes>();
        var batch = new WriteBatch();
        for (int i = 0; i < 200; i++) {
            var value = new byte[random.nextInt(1 << (i % 17))];
            random.nextBytes(value);
            keys.add(Bytes.bigEndian(i));
            values.add(Bytes.wrap(value));
            batch.put(Bucket.KEY, keys.get(i), values.get(i));
        }
        StoreDirectory.claim(directory, "xodus", 1);
        var config = new EnvironmentConfig()
                .setLogFileSize(16 << 10)
                .setLogCachePageSize(16 << 10)
                .setLogCacheShared(false);
        try (var store = new XodusStore((EnvironmentImpl) Environments.newInstance(directory.toFile(), config))) {
            store.write(batch);
        }

        try (var store = open();
                var view = store.view()) {
            view.getAll(
                    Bucket.KEY,
                    keys,
                    (index, value) ->
                            assertThat(value).isEqualTo(values.get(index).asByteBuffer()));
            assertThat(keys.stream().map(key -> view.get(Bucket.KEY, key)).toList())
                    .isEqualTo(values);
        }
    }

    @Test
    void backgroundCleaningContinuesAfterAFailedReclaim() {
        var environment = environment();
        var store = new XodusStore(environment);
        fill(store);
        fill(store);
        assertThat(store.reclaim()).isTrue();
        assertThat(environment.getGC().isSuspended()).isTrue();
        environment.close();

        assertThatThrownBy(store::reclaim).isInstanceOf(StorageException.class);

        assertThat(environment.getGC().isSuspended()).isFalse();
    }

    @Test
    void aReadOfAnOverwrittenFileIsCorruption() throws IOException {
        try (var store = new XodusStore(environment())) {
            fill(store);
        }
        try (var store = new XodusStore(environment())) {
            corruptionFirstFile();
            try (var view = store.view();
                    var cursor = view.cursor(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY)) {
                assertThatThrownBy(() -> view.get(Bucket.KEY, Bytes.bigEndian(0)))
                        .isInstanceOf(CorruptStoreException.class)
                        .hasMessageContaining("cannot read the store in " + directory);
                assertThatThrownBy(cursor::next).isInstanceOf(StorageException.class);
            }
        }
    }

    /** Xodus deletes a rewritten file only after the older views, and forgets that when it counts its garbage again. */
    @Test
    void reclaimSkipsFilesThatAwaitDeletion() {
        var environment = environment();
        environment.getEnvironmentConfig().setGcStartIn(0);
        try (var store = new XodusStore(environment)) {
            try (var _ = store.view()) {
                fill(store);
                fill(store);
                reclaimAll(store);
                var cleaner = environment.getGC();
                cleaner.getUtilizationProfile().computeUtilizationFromScratch();
                while (cleaner.getFileFreeBytes(environment.getLog().getLowAddress()) == 0) {
                    cleaner.waitForPendingGC();
                }
                reclaimAll(store);
            }
            reclaimAll(store);
            assertThat(store.diskBytes()).isLessThan(1_600_000);
        }
    }

    /** Xodus stores the amount of garbage in each file only now and then. */
    @Test
    void reclaimFindsTheGarbageOfAKilledProcess(@TempDir Path killed) throws IOException {
        var deletions = new WriteBatch();
        StoreDirectory.claim(directory, "xodus", 1);
        var config = new EnvironmentConfig().setLogFileSize(16 << 10).setLogCacheShared(false);
        var environment = (EnvironmentImpl) Environments.newInstance(directory.toFile(), config);
        try (var store = new XodusStore(environment)) {
            for (int i = 0; i < 72; i++) {
                store.write(new WriteBatch().put(Bucket.KEY, Bytes.bigEndian(i), Bytes.wrap(new byte[500_000])));
                deletions.delete(Bucket.KEY, Bytes.bigEndian(i));
            }
            environment.executeInTransaction(environment.getGC().getUtilizationProfile()::forceSave);
            store.write(deletions);
            try (var files = Files.list(directory)) {
                for (var file : files.filter(each -> !each.endsWith("xd.lck")).toList()) {
                    Files.copy(file, killed.resolve(file.getFileName()));
                }
            }
        }
        try (var store = engine().open(new StoreOptions(killed, 32 << 20, false))) {
            assertThat(store.diskBytes()).isGreaterThan(32 << 20);
            reclaimAll(store);
            assertThat(store.diskBytes()).isLessThan(16 << 20);
        }
    }

    @Test
    void reclaimReadsNothingIfTheGarbageIsKnownAndThereIsNone() {
        try (var store = new XodusStore(environment())) {
            fill(store);
        }
        var environment =
                environment(config -> config.setGcUtilizationFromScratch(true).setGcStartIn(0));
        try (var store = new XodusStore(environment)) {
            Cleaning.whenCounted(environment).join();
            // A file's unused end is garbage, too.
            reclaimAll(store);
            var reads = new AtomicInteger();
            var log = environment.getLog();
            Arrays.stream(log.getAllFileAddresses()).forEach(file -> log.clearFileFromLogCache(file, 0));
            log.addReadBytesListener((_, _) -> reads.incrementAndGet());
            reclaimAll(store);
            assertThat(reads).hasValue(0);

            fill(store);
            fill(store);
            reclaimAll(store);
            assertThat(store.diskBytes()).isLessThan(1_600_000);
        }
    }

    @Test
    void theDirectoryIsSyncedForEachNewFile(@TempDir Path other) throws IOException {
        var events = other.resolve("events.jfr");
        try (var store = new XodusStore(environment());
                var recording = new Recording()) {
            fill(store);
            long filesBefore = store.diskBytes() >> 18;
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            fill(store);
            recording.dump(events);

            assertThat(RecordingFile.readAllEvents(events))
                    .filteredOn(event -> directory.toString().equals(event.getString("path")))
                    .hasSize((int) ((store.diskBytes() >> 18) - filesBefore))
                    .isNotEmpty();
        }
    }

    @Test
    void aWrongReadDoesNotStayInTheCache() {
        try (var store = new XodusStore(environment())) {
            fill(store);
        }
        var environment = environment();
        try (var store = new XodusStore(environment);
                var view = store.view()) {
            assertThat(view.get(Bucket.KEY, Bytes.bigEndian(0))).isNotNull();
            var wrong = new AtomicBoolean(true);
            environment.getLog().addReadBytesListener((page, count) -> {
                if (wrong.get()) {
                    page[count / 2] ^= 1;
                }
            });
            assertThatThrownBy(() -> view.get(Bucket.KEY, Bytes.bigEndian(7)))
                    .isInstanceOf(CorruptStoreException.class);
            wrong.set(false);
            assertThat(view.get(Bucket.KEY, Bytes.bigEndian(7))).isEqualTo(Bytes.wrap(new byte[50_000]));
        }
    }

    private static void reclaimAll(Store store) {
        boolean more = true;
        while (more) {
            more = store.reclaim();
        }
    }

    /** Writes more data than fits in one file of {@link #environment()}. */
    private static void fill(Store store) {
        for (int i = 0; i < 20; i++) {
            store.write(new WriteBatch().put(Bucket.KEY, Bytes.bigEndian(i), Bytes.wrap(new byte[50_000])));
        }
    }

    private EnvironmentImpl environment() {
        return environment(UnaryOperator.identity());
    }

    private EnvironmentImpl environment(UnaryOperator<EnvironmentConfig> change) {
        var config = new EnvironmentConfig()
                .setLogFileSize(256)
                .setLogCachePageSize(8 << 10)
                .setLogCacheShared(false)
                .setLogDurableWrite(true)
                .setGcFilesDeletionDelay(0);
        return (EnvironmentImpl) Environments.newInstance(directory.toFile(), change.apply(config));
    }

    private void corruptionFirstFile() throws IOException {
        try (var files = Files.list(directory)) {
            var first = files.filter(file -> file.toString().endsWith(".xd"))
                    .min(Path::compareTo)
                    .orElseThrow();
            // Xodus makes a full file read-only.
            assertThat(first.toFile().setWritable(true)).isTrue();
            Files.write(first, new byte[(int) Files.size(first)]);
        }
    }

    private Store open() {
        return new XodusEngine().open(new StoreOptions(directory, 32 << 20, true));
    }

    private Path logFile() throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".xd"))
                    .max(Path::compareTo)
                    .orElseThrow();
        }
    }
}
