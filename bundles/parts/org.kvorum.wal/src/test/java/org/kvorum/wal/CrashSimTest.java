// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.api.wal.Wal;
import org.kvorum.api.wal.WalException;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.env.sim.DiskStep;
import org.kvorum.env.sim.PowerFailure;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;

/** Simulates power failures at random steps in the life of a log, and checks that all synced data is still there. */
final class CrashSimTest {
    private static final long BUDGET_NANOS = Duration.ofSeconds(4).toNanos();
    private static final int SEEDS_MIN = 100;

    @Test
    @Tag("full")
    void syncedDataSurvivesEveryPowerFailure() throws IOException {
        var ticker = new SystemEnvironment().ticker();
        long begin = ticker.nanos();
        for (long seed = 0; seed < SEEDS_MIN || ticker.nanos() - begin < BUDGET_NANOS; seed++) {
            try {
                new Life(seed).live();
            } catch (AssertionError | IOException | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    /** The process that sees the failure does nothing more, as if it were killed at once. */
    @Test
    void syncedDataSurvivesRestartsAfterFailedSyncs() {
        for (long seed = 0; seed < SEEDS_MIN; seed++) {
            try {
                new Life(seed).liveWithFailedSyncs();
            } catch (AssertionError | IOException | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    @Test
    void recordsThatVanishDuringTheStartAreNotContinued() throws IOException {
        var log = new LogFixture().prepare();
        var first = LogFixture.entries(1, 1, 3, 700);
        var wal = log.create(first, new HardState(1, 0, 3));
        wal.append(LogFixture.entries(1, 4, 3, 700), null);
        log.disk.failSync(LogFixture.WAL.resolve(log.segments().get(0)), () -> -1L);
        log.disk.setHook((step, path) -> {
            throw new IOException("Input/output error");
        });
        assertThatThrownBy(wal::sync).isInstanceOf(WalException.class);
        wal.close();
        log.disk.clearHook();

        var cached = log.open();
        assertThat(cached.entries()).hasSize(6);
        log.disk.evictPageCache();

        assertThatThrownBy(cached.wal()::sync)
                .isExactlyInstanceOf(WalException.class)
                .hasMessageContaining("different content");
        cached.wal().close();
        assertThat(log.open().entries()).isEqualTo(first);
    }

    @Test
    void powerMayFailAtEachStepOfTheCreation() throws IOException {
        var first = LogFixture.entries(1, 1, 3, 700);
        var bootstrapped = new HardState(1, 0, 3);
        for (int step = 0; step < 40; step++) {
            for (long seed = 0; seed < 10; seed++) {
                var log = new LogFixture().prepare();
                boolean created = false;
                log.disk.cutPowerAfter(step);
                try {
                    log.create(first, bootstrapped);
                    created = true;
                } catch (PowerFailure e) {
                    assertThat(e).hasMessage("the power is off");
                }
                log.disk.crash(new SplittableRandom(seed));
                boolean exists = log.factory.exists(log.disk, log.options);
                assertThat(exists || !created).as("step %d seed %d", step, seed).isTrue();
                if (!exists) {
                    log.create(first, bootstrapped).close();
                }
                var recovery = log.open();
                assertThat(recovery.metadata()).isEqualTo(LogFixture.METADATA);
                assertThat(recovery.entries()).isEqualTo(first);
                assertThat(recovery.hardState()).isEqualTo(bootstrapped);
            }
        }
    }

    /** A log, with the data that it must contain and the data that it may contain in addition. */
    private static final class Life {
        private final SplittableRandom random;
        private final LogFixture log = new LogFixture();
        private Wal wal;

        /** All entries appended since the last successful recovery; the entry with index i is at position i - 1. */
        private List<Entry> appended = new ArrayList<>();

        private HardState state = HardState.EMPTY;
        /** All hard states that are possible after a recovery: the last synced one and all later ones. */
        private final List<HardState> possibleStates = new ArrayList<>();

        private int synced;
        private WalSnapshot snapshot = WalSnapshot.START;

        /** The snapshot at which the log was opened. Its record may be only in the page cache. */
        private WalSnapshot opened = WalSnapshot.START;

        Life(long seed) throws IOException {
            random = new SplittableRandom(seed);
            log.options = new WalOptions(LogFixture.WAL, LogFixture.SNAP, 4096, 2, 1, true);
            log.prepare();
            wal = log.create();
            possibleStates.add(state);
        }

        void live() throws IOException {
            for (int crash = 0; crash < 6; crash++) {
                log.disk.cutPowerAfter(random.nextInt(120));
                try {
                    while (true) {
                        act();
                    }
                } catch (PowerFailure e) {
                    log.disk.crash(random);
                }
                recover();
            }
        }

        void liveWithFailedSyncs() throws IOException {
            for (int start = 0; start < 8; start++) {
                var syncsLeft = new AtomicInteger(random.nextInt(1 << random.nextInt(5)));
                log.disk.setHook((step, path) -> {
                    if (step == DiskStep.SYNC && syncsLeft.getAndDecrement() == 0) {
                        log.disk.failSync(path, random);
                    }
                    if (syncsLeft.get() < 0) {
                        throw new IOException("Input/output error");
                    }
                });
                try {
                    // As a member does at its start.
                    sync();
                    while (true) {
                        act();
                    }
                } catch (IOException e) {
                    assertThat(syncsLeft).hasNegativeValue();
                }
                log.disk.clearHook();
                wal.close();
                switch (random.nextInt(4)) {
                    case 0 -> log.disk.crash(random);
                    case 1 -> log.disk.evictPageCache();
                    default -> {}
                }
                reopen();
            }
        }

        private void act() throws IOException {
            switch (random.nextInt(10)) {
                case 0 -> saveSnapshot();
                case 1 -> purge();
                case 2, 3, 4 -> sync();
                default -> append();
            }
        }

        private void purge() throws IOException {
            wal.purge();
            wal.reclaim();
        }

        private void append() throws IOException {
            long term = state.term() + (random.nextInt(5) == 0 ? 1 : state.term() == 0 ? 1 : 0);
            long commit = state.commit();
            int tail = appended.size();
            if (term > state.term() && tail > Math.max(commit, synced)) {
                // A new leader replaces entries that were neither committed nor acknowledged.
                tail -= random.nextInt((int) (tail - Math.max(commit, synced)) + 1);
            }
            var batch = LogFixture.randomEntries(random, term, tail + 1, 6, 900);
            List<Entry> next = new ArrayList<>(appended.subList(0, batch.isEmpty() ? appended.size() : tail));
            next.addAll(batch);
            appended = next;
            state = new HardState(term, 0x8e9e05c52164694dL, Math.max(commit, random.nextInt(synced + 1)));
            possibleStates.add(state);
            wal.append(batch, state);
        }

        private void sync() throws IOException {
            wal.sync();
            acknowledge();
        }

        private void acknowledge() {
            synced = appended.size();
            snapshot = snapshot.index() < opened.index() ? opened : snapshot;
            possibleStates.clear();
            possibleStates.add(state);
        }

        private void saveSnapshot() throws IOException {
            long index = state.commit();
            if (index <= snapshot.index()) {
                return;
            }
            var next = LogFixture.snapshot(index, appended.get((int) index - 1).term());
            wal.saveSnapshot(next);
            acknowledge();
            snapshot = new WalSnapshot(index, next.term(), next.confState());
            wal.release(index);
        }

        private void recover() throws IOException {
            reopen();
            // After a power failure, all that was read is on the disk.
            acknowledge();
        }

        private void reopen() throws IOException {
            var valid = LogFixture.validSnapshots(log.disk, log.options);
            var newest = valid.get(valid.size() - 1);
            assertThat(newest.index()).isGreaterThanOrEqualTo(snapshot.index());
            var recovery = log.open(newest);
            int from = (int) newest.index();
            var entries = recovery.entries();
            long last = newest.index() + entries.size();
            assertThat(last).as("synced entries").isGreaterThanOrEqualTo(synced);
            assertThat(entries.subList(0, Math.max(0, synced - from)))
                    .isEqualTo(from < synced ? appended.subList(from, synced) : List.of());
            assertThat(possibleStates).contains(recovery.hardState());
            for (int i = 0; i < entries.size(); i++) {
                assertThat(entries.get(i).index()).isEqualTo(from + i + 1L);
            }
            List<Entry> now = new ArrayList<>(appended.subList(0, Math.min(from, appended.size())));
            now.addAll(entries);
            appended = now;
            state = recovery.hardState();
            opened = newest;
            wal = recovery.wal();
        }
    }
}
