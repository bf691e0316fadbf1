// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.server.LocalCluster.get;
import static org.kvorum.server.LocalCluster.keys;
import static org.kvorum.server.LocalCluster.put;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.EngineSwitchException;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.StartException;
import org.kvorum.server.FailingEngine;
import org.kvorum.server.Load;
import org.kvorum.server.LocalCluster;

/** Switches the storage engine of running members, without an effect on requests. */
@Tag("full")
final class EngineSwitchTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @ParameterizedTest
    @CsvSource({"memory, xodus", "bbolt, xodus", "memory, bbolt"})
    void noDataIsLostUnderLoadOrAfterRestartsWithTheOldFlagInMoreCases(String first, String second) throws Exception {
        noDataIsLostUnderLoadOrAfterRestartsWithTheOldFlag(first, second);
    }

    @ParameterizedTest
    @CsvSource({"xodus, memory"})
    void noDataIsLostUnderLoadOrAfterRestartsWithTheOldFlag(String first, String second) throws Exception {
        try (var cluster = new LocalCluster(directory).with("storage-engine", first)) {
            var member = cluster.found("m").member("m");
            assertThat(record()).isEqualTo(first);
            long term = member.term();
            long acknowledged;
            try (var load = new Load(member)) {
                load.awaitPuts(2000);
                get(member.maintenance().switchEngine(second, Caller.process()));
                assertOn(member, second);
                load.awaitPuts(2000);
                get(member.maintenance().switchEngine(first, Caller.process()));
                assertOn(member, first);
                load.awaitPuts(2000);
                get(member.maintenance().switchEngine(second, Caller.process()));
                load.awaitPuts(500);
                acknowledged = load.finish();
            }
            assertThat(member.term()).isEqualTo(term);
            assertThat(keys(member)).isEqualTo(acknowledged);
            assertThat(member.keys().revision()).isEqualTo(acknowledged + 1);
            long sizeInUse = member.status().dbSizeInUseBytes();

            cluster.stop("m");
            var again = cluster.restart("m");
            assertOn(again, second);
            assertThat(keys(again)).isEqualTo(acknowledged);
            assertThat(again.keys().revision()).isEqualTo(acknowledged + 1);
            assertThat(again.status().dbSizeInUseBytes()).isCloseTo(sizeInUse, within(64 << 10));
            put(again, "one more", "v");

            get(again.maintenance().switchEngine(first, Caller.process()));
            cluster.stop("m");
            assertThat(keys(cluster.restart("m"))).isEqualTo(acknowledged + 1);
            assertOn(cluster.member("m"), first);
        }
    }

    @Test
    void aSwitchIsRefusedIfTheHeapCouldNotHoldADeletionOfAllKeys() throws Exception {
        try (var cluster = new LocalCluster(directory).withEngines(new FailingEngine(Integer.MAX_VALUE).greedy())) {
            var member = cluster.found("m").member("m");
            putMany(member, 0, 500);
            assertRefused(
                    member.maintenance().switchEngine("failing", Caller.process()), "more bytes of heap for the keys");
            put(member, "k", "v");
        }
    }

    @Test
    void logCanBeCompactedRepeatedlyDuringASwitch() throws Exception {
        try (var cluster = new LocalCluster(directory)
                .with("storage-engine", "xodus")
                .with("snapshot-count", "200")
                .with("snapshot-catchup-entries", "1")) {
            var member = cluster.found("m").member("m");
            for (int round = 0; round < 6; round++) {
                var engine = round % 2 == 0 ? "memory" : "xodus";
                long acknowledged;
                try (var load = new Load(member, "round" + round + "/")) {
                    load.awaitPuts(500);
                    get(member.maintenance().switchEngine(engine, Caller.process()));
                    load.awaitPuts(round * 150L);
                    acknowledged = load.finish();
                }
                assertThat(acknowledged).isGreaterThanOrEqualTo(500);
                long keys = keys(member);
                cluster.stop("m");
                member = cluster.restart("m");
                assertThat(keys(member)).as("after round " + round).isEqualTo(keys);
            }
        }
    }

    @Test
    void aFollowerAndALeaderSwitchWithoutAnElection() throws Exception {
        try (var cluster = new LocalCluster(directory).with("storage-engine", "xodus")) {
            // a busy machine may delay a member for longer than the default
            cluster.with("election-timeout", "5000").found("a", "b", "c");
            var leader = cluster.leader();
            var follower = cluster.follower();
            long term = leader.term();
            try (var load = new Load(leader, "load/")) {
                load.awaitPuts(500);
                get(CompletableFuture.allOf(
                        follower.maintenance().switchEngine("memory", Caller.process()),
                        leader.maintenance().switchEngine("memory", Caller.process())));
                load.awaitPuts(500);
                load.finish();
            }
            long keys = keys(leader);
            for (var member : cluster.members()) {
                LocalCluster.await(
                        () -> member.keys().revision() == leader.keys().revision());
                assertThat(keys(member)).isEqualTo(keys);
                assertThat(member.term()).isEqualTo(term);
                assertThat(member.leader()).isEqualTo(leader.memberId());
            }
        }
    }

    @Test
    void invalidSwitchesAreRefusedWithAReason() throws Exception {
        try (var cluster = new LocalCluster(directory).with("storage-engine", "xodus")) {
            var member = cluster.found("m").member("m");
            put(member, "k", "v");
            assertRefused(
                    member.maintenance().switchEngine("bolt", Caller.process()),
                    "the storage engine \"bolt\" is not installed; installed engines: bbolt, memory, xodus");
            assertRefused(
                    member.maintenance().switchEngine("xodus", Caller.process()),
                    "the storage engine xodus is already in use");
            var first = member.maintenance().switchEngine("memory", Caller.process());
            assertRefused(
                    member.maintenance().switchEngine("memory", Caller.process()),
                    "a switch to the storage engine memory is in progress");
            get(first);
            assertRefused(
                    member.maintenance().switchEngine("memory", Caller.process()),
                    "the storage engine memory is already in use");
            assertOn(member, "memory");
        }
    }

    @Test
    void aStoreIsDeletedOnlyAfterItsLastReader() throws Exception {
        try (var cluster = new LocalCluster(directory).with("storage-engine", "xodus")) {
            var member = cluster.found("m").member("m");
            put(member, "k", "v");
            try (var backup = get(member.maintenance().snapshot(Caller.process()))) {
                get(member.maintenance().switchEngine("memory", Caller.process()));
                assertThat(stored()).contains("xodus");
                assertRefused(member.maintenance().switchEngine("xodus", Caller.process()), "is still being read");
                assertThat(backup.sizeBytes()).isPositive();
            }
            LocalCluster.await(() -> {
                var again = member.maintenance().switchEngine("xodus", Caller.process());
                return again.handle((done, error) -> error == null).join()
                        || member.maintenance().storage().engine().equals("xodus");
            });
            assertOn(member, "xodus");
            assertThat(keys(member)).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theOldEngineStaysInUseIfTheNewOneFails(int batches) throws Exception {
        var failing = new FailingEngine(batches);
        try (var cluster =
                new LocalCluster(directory).with("storage-engine", "xodus").withEngines(failing)) {
            var member = cluster.found("m").member("m");
            for (int i = 0; i < 6000; i += 500) {
                putMany(member, i, 500);
            }
            // Commit everything to the store, so that the data is copied in several pieces.
            get(member.maintenance().defragment(Caller.process()));
            var failed = member.maintenance().switchEngine("failing", Caller.process());
            LocalCluster.await(() -> {
                assertThat(cluster.node("m").ended()).isNotDone();
                putMany(member, 6000, 1);
                return failed.isDone();
            });
            assertRefused(
                    failed,
                    "the switch from the storage engine xodus to failing failed, and the data stays in the old"
                            + " engine: no space left on device");
            assertOn(member, "xodus");
            LocalCluster.await(() -> !stored().contains("failing"));
            long keys = keys(member);
            failing.heal();
            get(member.maintenance().switchEngine("failing", Caller.process()));
            assertThat(record()).isEqualTo("failing");
            cluster.stop("m");
            assertThat(keys(cluster.restart("m"))).isEqualTo(keys);
        }
    }

    @Test
    void theNextStartDeletesTheFilesOfAnInterruptedSwitch() throws Exception {
        try (var cluster = new LocalCluster(directory).with("storage-engine", "memory")) {
            var member = cluster.found("m").member("m");
            put(member, "k", "v");
            cluster.stop("m");
            // As after a crash when the target was complete, but the record not yet written.
            Files.createDirectories(directory.resolve("m/member/kvorum/xodus-0000000000000003"));
            var again = cluster.restart("m");
            assertThat(keys(again)).isEqualTo(1);
            assertThat(stored()).isEmpty();
            get(again.maintenance().switchEngine("xodus", Caller.process()));
            var snapshot = directory.resolve("m/member/kvorum/00000000000000ff.snapshot");
            cluster.stop("m");
            Files.writeString(snapshot, "a snapshot of old");
            assertThat(keys(cluster.restart("m"))).isEqualTo(1);
            assertThat(snapshot).doesNotExist();
        }
    }

    @Test
    void aStartNamesTheMissingEngineThatHoldsTheData() throws Exception {
        try (var cluster = new LocalCluster(directory).with("storage-engine", "memory")) {
            put(cluster.found("m").member("m"), "k", "v");
            cluster.stop("m");
            Files.writeString(directory.resolve("m/member/kvorum/engine"), "rocks\n");
            assertThatThrownBy(() -> cluster.restart("m"))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("is stored in the storage engine rocks")
                    .hasMessageContaining("installed engines: bbolt, memory, xodus");
        }
    }

    // ------------------------------------------------------------ helpers

    private void assertOn(KvorumMember member, String engine) throws Exception {
        var state = member.maintenance().storage();
        assertThat(state.engine()).isEqualTo(engine);
        assertThat(state.durable()).isEqualTo(!engine.equals("memory"));
        assertThat(state.progress()).isEmpty();
        assertThat(state.sizeInUseBytes()).isPositive().isLessThanOrEqualTo(state.sizeBytes());
        assertThat(record()).isEqualTo(engine);
        LocalCluster.await(() -> stored().equals(engine.equals("memory") ? "" : engine));
    }

    private String record() throws Exception {
        return Files.readString(directory.resolve("m/member/kvorum/engine")).strip();
    }

    /** Returns the engines that have stores on disk. */
    private String stored() {
        var names = new java.util.TreeSet<String>();
        var directories = directory.resolve("m/member/kvorum").toFile().list();
        for (var name : directories == null ? new String[0] : directories) {
            if (name.matches("(xodus|failing|bbolt-).*")) {
                names.add(name.replaceAll("(?<!bbolt)-[0-9a-f]{16}$", ""));
            }
        }
        if (Files.exists(directory.resolve("m/member/snap/db"))) {
            names.add("bbolt");
        }
        return String.join(" ", names);
    }

    private static void putMany(KvorumMember member, int first, int count) {
        var puts = new CompletableFuture<?>[count];
        for (int i = 0; i < count; i++) {
            puts[i] = Load.put(member, "key" + (first + i), "x".repeat(300));
        }
        CompletableFuture.allOf(puts).join();
    }

    private static void assertRefused(CompletableFuture<Void> future, String reason) {
        assertThatThrownBy(() -> get(future))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOf(EngineSwitchException.class)
                .hasMessageContaining(reason);
    }

    private static org.assertj.core.data.Offset<Long> within(long bytes) {
        return org.assertj.core.data.Offset.offset(bytes);
    }
}
