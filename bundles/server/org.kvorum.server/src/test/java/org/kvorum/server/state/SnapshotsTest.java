// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.wal.Wal;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.server.LocalCluster;
import org.kvorum.server.Stub;
import org.kvorum.server.log.LogWriter;
import org.kvorum.server.log.SlowDisk;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.storage.bbolt.BboltFormat;
import org.kvorum.storage.memory.MemoryEngine;
import org.kvorum.storage.xodus.XodusEngine;
import org.slf4j.helpers.NOPLogger;

/** Failures to write snapshots, and the deletion of old ones. */
final class SnapshotsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private final SystemEnvironment environment = new SystemEnvironment();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final List<Throwable> broken = new CopyOnWriteArrayList<>();
    private final EventLoop applyLoop = environment.newEventLoop("apply", broken::add);
    private final EventLoop background = environment.newEventLoop("background", broken::add);

    @AfterEach
    void stop() {
        applyLoop.close();
        background.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedSnapshotStopsTheMemberOnlyIfItsEngineNeedsTheSnapshot(boolean extra) {
        var files = files(extra ? new XodusEngine() : new MemoryEngine());
        if (extra) {
            files.setNext(files.storesOf(new MemoryEngine()));
        }
        var snapshots = snapshots(files, new BrokenView(), Stub.of(Wal.class, Map.of()));
        var taken = new CompletableFuture<Void>();
        applyLoop.execute(() -> {
            var unused = snapshots.takeNow().whenComplete((done, failure) -> taken.completeExceptionally(failure));
        });

        if (extra) {
            assertThat(taken)
                    .failsWithin(TIMEOUT)
                    .withThrowableOfType(ExecutionException.class)
                    .havingRootCause()
                    .isInstanceOf(StorageException.class);
            assertThat(failures).isEmpty();
        } else {
            LocalCluster.await(() -> !failures.isEmpty());
            assertThat(failures).singleElement().extracting(Throwable::getCause).isInstanceOf(StorageException.class);
        }
        assertThat(broken).isEmpty();
    }

    /** Otherwise the next engine could not start from the snapshot, because the log does not name it. */
    @Test
    void aRecordIsWrittenWhenTheSnapshotSucceedsAtTheSecondAttempt() {
        var files = files(new XodusEngine());
        files.setNext(files.storesOf(new MemoryEngine()));
        var recorded = new CompletableFuture<Long>();
        var snapshots = snapshots(
                files,
                new BrokenView(1),
                Stub.of(Wal.class, Map.of()),
                new MemberSettings(Map.of("snapshot-catchup-entries", "1")),
                0,
                recorded::complete);
        var first = new CompletableFuture<Void>();
        applyLoop.execute(() -> {
            var unused = snapshots.takeNow().whenComplete((done, failure) -> first.completeExceptionally(failure));
        });
        assertThat(first).failsWithin(TIMEOUT);
        assertThat(recorded).isNotDone();

        var second = new CompletableFuture<Void>();
        applyLoop.execute(() -> {
            var unused = snapshots.takeNow().thenRun(() -> second.complete(null));
        });
        assertThat(second).succeedsWithin(TIMEOUT);
        assertThat(snapshots()).containsExactly(9);
        assertThat(recorded).isDone();
    }

    @Test
    void snapshotsAreKeptUntilTheLogHasARecordForALaterOne() throws Exception {
        var files = files(new MemoryEngine());
        try (var store = files.stores().openNewest().store();
                var view = store.view()) {
            for (long index : new long[] {5, 7, 8, 12}) {
                files.snapshot().save(index, view);
            }
            var full = (Wal) Proxy.newProxyInstance(
                    Wal.class.getClassLoader(), new Class<?>[] {Wal.class}, (wal, method, arguments) -> {
                        throw new IOException("no space left on device");
                    });
            take(snapshots(files, store.view(), full));
            LocalCluster.await(() -> !failures.isEmpty());
            assertThat(snapshots()).containsExactly(5, 7, 8, 9, 12);

            take(snapshots(files, store.view(), Stub.of(Wal.class, Map.of())));
            LocalCluster.await(() -> snapshots().size() == 3 || !broken.isEmpty());
            assertThat(broken).isEmpty();
            assertThat(snapshots()).containsExactly(8, 9, 12);
        }
    }

    @ParameterizedTest
    @CsvSource({"1000, 4", "67108864, 5"})
    void largeEntriesAreKeptOnlySinceThePreviousSnapshot(long bytes, long keptAfter) {
        var keptFrom = new CompletableFuture<Long>();
        var snapshots = snapshots(
                files(new XodusEngine()),
                new BrokenView(),
                Stub.of(Wal.class, Map.of()),
                new MemberSettings(Map.of("snapshot-catchup-entries", "5", "snapshot-count", "3")),
                5,
                keptFrom::complete);
        applyLoop.execute(() -> snapshots.applied(9, 1, bytes));
        assertThat(keptFrom).succeedsWithin(TIMEOUT).isEqualTo(keptAfter);
    }

    private void take(Snapshots snapshots) {
        applyLoop.execute(() -> {
            var unused = snapshots.takeNow();
        });
    }

    private List<Integer> snapshots() {
        try {
            return environment.disk().list(directory).stream()
                    .filter(name -> name.endsWith(".snapshot") && !name.startsWith("tmp"))
                    .map(name -> Integer.parseInt(name.substring(0, name.indexOf('.')), 16))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private StateFiles files(StorageEngine engine) {
        return new StateFiles(
                environment.disk(),
                directory,
                directory,
                new BboltFormat(),
                engine,
                each -> new EngineStores(environment.disk(), each, directory, 1 << 20, 1 << 20, false, Hints.NONE));
    }

    /** Returns snapshots at the log index 9. */
    private Snapshots snapshots(StateFiles files, StoreView view, Wal wal) {
        var settings = new MemberSettings(Map.of("snapshot-catchup-entries", "1"));
        return snapshots(files, view, wal, settings, 0, index -> {});
    }

    private Snapshots snapshots(
            StateFiles files,
            StoreView view,
            Wal wal,
            MemberSettings settings,
            long lastIndex,
            LongConsumer compacted) {
        var backend = Stub.of(
                Backend.class,
                Map.of("consistentIndex", 9L, "view", view, "commit", CompletableFuture.<Void>completedFuture(null)));
        return new Snapshots(
                new ServerSettings(settings),
                new MemoryBudget(1L << 30),
                lastIndex,
                backend,
                files,
                new LogWriter(
                        background,
                        background,
                        wal,
                        environment.ticker(),
                        new SlowDisk(NOPLogger.NOP_LOGGER, environment.ticker(), Duration.ZERO, Metrics.none()),
                        readies -> {},
                        failures::add,
                        FailPoints.NONE,
                        () -> null),
                new StateLoops(applyLoop, background),
                new LoneContext(compacted),
                failures::add);
    }

    private static final class BrokenView implements StoreView {
        private int failures;

        BrokenView() {
            this(Integer.MAX_VALUE);
        }

        /** @param failures the number of cursors that cannot be opened */
        BrokenView(int failures) {
            this.failures = failures;
        }

        @Override
        public Bytes get(Bucket bucket, Bytes key) {
            throw new StorageException("input/output error");
        }

        @Override
        public StoreCursor cursor(Bucket bucket, Bytes from, Bytes to) {
            if (failures == 0) {
                return Stub.of(StoreCursor.class, Map.of());
            }
            failures--;
            throw new StorageException("input/output error");
        }

        @Override
        public void close() {}
    }
}
