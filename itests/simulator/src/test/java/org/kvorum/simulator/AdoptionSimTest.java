// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ends the process of a member before every single change of its disk, while it receives and adopts a database. */
@Tag("full")
final class AdoptionSimTest {
    private static final int KEYS = 30;

    /** A process that is only killed leaves unsynced changes, which a later power failure may still undo. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void etcdAndKvorumFindTheStateWheneverTheProcessEnds(boolean powerFails) throws IOException {
        var seen = new TreeSet<String>();
        var attempt = new Attempt(0);
        for (int changes = 0; attempt.endsEarly(changes, powerFails); attempt = new Attempt(++changes)) {
            seen.add(attempt.stage());
            attempt.checkRestarts();
        }
        assertThat(seen).containsExactly("adopted", "old", "received");
    }

    private static final class Attempt {
        private final ScriptedCluster cluster;
        private final Machine late;
        private final long oldIndex;
        private int steps = -1;
        private boolean ended;

        Attempt(long seed) throws IOException {
            var scenario = Mixture.faults()
                    .and(Scenario.AUTO_REPAIR, false)
                    .and(Scenario.SNAPSHOT_COUNT, 10)
                    .and(Scenario.CATCH_UP_ENTRIES, 1)
                    .and(Scenario.SEGMENT_BYTES, 128 << 10)
                    .and(Scenario.BATCH_INTERVAL, Duration.ofMillis(5))
                    .of(seed);
            cluster = new ScriptedCluster(scenario, Sabotage.NONE);
            var leader = cluster.machineOf(cluster.leader());
            late = cluster.machines().stream()
                    .filter(each -> each != leader)
                    .findFirst()
                    .orElseThrow();
            cluster.kill(late);
            // The leader keeps entries for a member that was active recently.
            cluster.runFor(Duration.ofSeconds(5));
            oldIndex = indexOf(Database.FILE);
            put(KEYS);
        }

        /** Returns whether the process has ended before the member has caught up. */
        boolean endsEarly(int changes, boolean powerFails) {
            var disk = late.environment().disk();
            assertThat(late.start()).isEmpty();
            disk.setHook((step, path) -> {
                boolean counts =
                        0 <= steps || String.valueOf(path.getFileName()).startsWith("tmp");
                if (!ended && counts && step.isChanging() && ++steps == changes) {
                    ended = true;
                }
                if (ended) {
                    throw new IllegalStateException("the process has ended");
                }
            });
            cluster.await(() -> ended || hasCaughtUp());
            disk.clearHook();
            if (powerFails) {
                late.crash();
            }
            cluster.kill(late);
            return ended;
        }

        /** Checks what etcd needs: its own database, or a received one, with the index of the newest snapshot. */
        String stage() throws IOException {
            var files = late.environment().disk().files();
            assertThat(files).noneMatch(file -> file.toString().contains("bbolt-"));
            long stored = indexOf(Database.FILE);
            var stage = stored <= oldIndex + KEYS / 2 ? "old" : "adopted";
            for (var file : files) {
                var name = String.valueOf(file.getFileName());
                if (name.endsWith(".snap.db")) {
                    assertThat(indexOf(file)).isEqualTo(Long.parseLong(name.substring(0, 16), 16));
                    stage = "received";
                } else if (name.endsWith(".snap") && stored < Long.parseLong(name.substring(17, 33), 16)) {
                    assertThat(files).contains(file.resolveSibling(name.substring(17) + ".db"));
                }
            }
            return stage;
        }

        void checkRestarts() {
            for (int i = 0; i < 2; i++) {
                assertThat(late.start()).isEmpty();
                put(1);
                cluster.await(this::hasCaughtUp);
                cluster.runFor(Duration.ofMillis(50));
                assertThat(late.member().orElseThrow().keys().hashKv(0))
                        .isEqualTo(cluster.leader().keys().hashKv(0));
                late.crash();
                cluster.kill(late);
            }
        }

        private boolean hasCaughtUp() {
            return cluster.members().stream()
                                    .map(member -> member.keys().revision())
                                    .distinct()
                                    .count()
                            == 1
                    && late.member().isPresent();
        }

        private void put(int count) {
            for (int i = 0; i < count; i++) {
                assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "key" + i, 5000)))
                        .isTrue();
            }
        }

        private long indexOf(Path file) throws IOException {
            return new Database(Objects.requireNonNull(late.environment().disk().contentOf(file))).consistentIndex();
        }
    }
}
