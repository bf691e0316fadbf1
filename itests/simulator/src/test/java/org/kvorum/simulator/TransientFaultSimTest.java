// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.PutRequest;
import org.kvorum.env.sim.DiskStep;
import org.kvorum.env.sim.MemoryDisk;

/**
 * Lets each disk operation of a start, and of the checks of a running member, go wrong once. The files are intact, so
 * the member may exit, but must not find corruption, lose a file or an entry, or bootstrap a cluster.
 */
@Tag("full")
final class TransientFaultSimTest {
    /** Includes a scrub pass and a probe of the files. */
    private static final Duration RUN = Duration.ofMillis(2200);

    private enum Glitch {
        IO_ERROR,
        ACCESS_DENIED,
        ZEROS,
        ZEROS_IN_THE_LAST_SECTOR,
        FLIPPED_EARLY_BIT,
        FLIPPED_LATE_BIT;

        boolean appliesTo(DiskStep step) {
            return this == IO_ERROR || (step == DiskStep.READ) != (this == ACCESS_DENIED);
        }

        void strike(MemoryDisk disk, Path path) throws IOException {
            switch (this) {
                case IO_ERROR -> throw new IOException("Input/output error");
                case ACCESS_DENIED -> throw new AccessDeniedException(path.toString());
                default -> disk.misreadOnce(this::change);
            }
        }

        private void change(ByteBuffer bytes) {
            int last = bytes.limit() - 1;
            while (0 < last && bytes.get(last) == 0) {
                last--;
            }
            if (this == ZEROS || this == ZEROS_IN_THE_LAST_SECTOR) {
                int from = this == ZEROS ? 0 : last - last % 512;
                bytes.put(from, new byte[bytes.limit() - from]);
            } else {
                int at = this == FLIPPED_LATE_BIT ? last : Math.min(11, last / 2);
                bytes.put(at, (byte) (bytes.get(at) ^ 4));
            }
        }
    }

    @Test
    void intactDataStays() {
        new Search(true, true, 0).ofIntactData();
    }

    @ParameterizedTest
    @CsvSource({"false, true, 0", "true, true, 1000", "true, false, 0", "false, false, 0"})
    void intactDataStaysWithOtherFlags(boolean autoRepair, boolean durable, int hintBytes) {
        new Search(autoRepair, durable, hintBytes).ofIntactData();
    }

    @Test
    void directoryOfAClusterIsNotBootstrappedAgain() {
        var search = new Search(true, true, 0);
        search.files.keySet().removeIf(path -> !path.endsWith("repair-state"));
        search.run(errors -> assertThat(search.machine.files().keySet())
                .noneMatch(path -> path.toString().endsWith(".wal")));
    }

    /** The only member of a cluster, whose last writes are only in its WAL. */
    private static final class Search {
        private final ScriptedCluster cluster;
        private final Machine machine;
        private final Map<Path, Bytes> files;
        private final MemberStatus before;

        Search(boolean autoRepair, boolean durable, int hintBytes) {
            var mixture = Mixture.brief()
                    .and(Scenario.AUTO_REPAIR, autoRepair)
                    .and(Scenario.DURABLE_ENGINE, durable)
                    .and(Scenario.HINT_INTERVAL_BYTES, hintBytes)
                    .and(Scenario.SNAPSHOT_COUNT, 30)
                    .and(Scenario.SEGMENT_BYTES, 8192)
                    .and(Scenario.BATCH_INTERVAL, Duration.ofSeconds(1))
                    .and(Scenario.SCRUB_INTERVAL, Duration.ofMillis(1500));
            cluster = new ScriptedCluster(mixture.of(1), Sabotage.NONE);
            machine = cluster.machines().get(0);
            for (int i = 0; i < 40; i++) {
                var put = new PutRequest(
                        Bytes.utf8("k" + i), Bytes.utf8("v".repeat(i == 3 ? 5000 : 200)), 0, false, false, false);
                assertThat(cluster.succeeds(cluster.leader().propose(put, Caller.process())))
                        .isTrue();
                cluster.runFor(Duration.ofMillis(i == 35 ? 2000 : 0));
            }
            before = cluster.leader().status();
            cluster.kill(machine);
            files = machine.files();
        }

        void ofIntactData() {
            // Hint files are a cache.
            var data = files.keySet().stream()
                    .filter(path -> !path.toString().endsWith(".hint"))
                    .toList();
            run(errors -> {
                assertThat(machine.hasComplained()).as("finds corruption").isFalse();
                assertThat(errors).doesNotContain("Corrupt", "is corrupt");
                assertThat(machine.environment().disk().files())
                        .containsAll(data)
                        .noneMatch(path -> path.startsWith("/data/quarantine") || path.endsWith("finding"));
                if (!machine.isRunning()) {
                    assertThat(machine.start()).isEmpty();
                }
                var leader = cluster.leader();
                assertThat(cluster.succeeds(leader.linearizableRead())).isTrue();
                assertThat(leader.clusterId()).isEqualTo(before.clusterId());
                assertThat(leader.keys().revision()).as("revision").isEqualTo(before.revision());
            });
        }

        /** Runs the check after each fault, with the errors with which the member has exited. */
        void run(Consumer<String> check) {
            var failures = new ArrayList<String>();
            for (var glitch : Glitch.values()) {
                var steps = new ArrayList<String>();
                // The last run has no fault, because it has too few steps.
                for (int at = 0; at <= steps.size(); at++) {
                    steps.clear();
                    try {
                        check.accept(runWith(glitch, at, steps));
                    } catch (AssertionError e) {
                        failures.add(glitch + " at step " + at + ", "
                                + steps.stream().skip(at).findFirst() + ": " + e.getMessage());
                    }
                    cluster.kill(machine);
                }
            }
            assertThat(failures).isEmpty();
        }

        private String runWith(Glitch glitch, int at, List<String> steps) {
            var disk = machine.environment().disk();
            machine.setFiles(files);
            machine.setCorrupt(false);
            disk.setHook((step, path) -> {
                if (glitch.appliesTo(step) && steps.add(step + " " + path) && steps.size() == at + 1) {
                    glitch.strike(disk, path);
                }
            });
            var errors = machine.start().or(() -> {
                cluster.runFor(RUN);
                return machine.bury();
            });
            disk.clearHook();
            return errors.orElse("");
        }
    }
}
