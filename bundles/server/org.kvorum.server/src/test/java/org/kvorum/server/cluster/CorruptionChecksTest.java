// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.server.LocalCluster.get;
import static org.kvorum.server.LocalCluster.put;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.StartException;
import org.kvorum.api.storage.DatabaseEngine;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.CompactionRequest;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.server.LocalCluster;
import org.kvorum.server.RealParts;
import org.kvorum.server.RecordedLog;
import org.kvorum.server.Stub;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;

/** One of three members has a corrupt value on its disk. The checks detect this with every durable engine. */
class CorruptionChecksTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @ParameterizedTest
    @CsvSource({"xodus, kvorum/xodus", "bbolt, snap"})
    void comparisonOfKeysFindsTheMember(String engine, String store) throws Exception {
        try (var cluster = clusterWithCorruption(engine, store, true)) {
            cluster.restart("c");
            awaitAlarm(cluster, true);
        }
    }

    @ParameterizedTest
    @CsvSource({"xodus, kvorum/xodus", "bbolt, snap"})
    void comparisonOfCompactionsFindsTheMember(String engine, String store) throws Exception {
        try (var cluster = clusterWithCorruption(engine, store, false)) {
            var compaction = new CompactionRequest(cluster.leader().keys().revision(), true);
            // The follower must be done before c. Otherwise no hash has a quorum, and the alarm names no member.
            var follower = cluster.member(cluster.member("a").isLeader() ? "b" : "a");
            get(follower.propose(compaction, Caller.process()));
            cluster.restart("c");
            awaitAlarm(cluster, false);
        }
    }

    @Test
    void memberWithOtherKeysDoesNotStart() throws Exception {
        try (var cluster = clusterWithCorruption("xodus", "kvorum/xodus", false)) {
            cluster.with("feature-gates", "InitialCorruptCheck=true");
            assertThatThrownBy(() -> cluster.restart("c"))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("found data inconsistency with peers");
            cluster.stop("b");
            assertThat(cluster.restart("b").keys().revision()).isEqualTo(11);
        }
    }

    @Test
    void initialCheckPassesOnlyAfterAComparison() {
        assertThat(initialCheck(CompletableFuture.completedFuture(new KvHash.Value(7, -1, 5, 5))))
                .contains("passed");
        Map.<String, CompletableFuture<KvHash>>of(
                        "error=i/o timeout", CompletableFuture.failedFuture(new IOException("i/o timeout")),
                        "slow remote peer", CompletableFuture.completedFuture(new KvHash.FutureRevision()),
                        "local member is behind", CompletableFuture.completedFuture(new KvHash.Compacted()),
                        "different compact revision", CompletableFuture.completedFuture(new KvHash.Value(8, 2, 5, 5)))
                .forEach((reason, response) -> assertThat(initialCheck(response))
                        .contains(reason, "has no result")
                        .doesNotContain("passed"));
    }

    /** Returns the log output of a member with one peer. */
    private static String initialCheck(CompletableFuture<KvHash> response) {
        var log = new RecordedLog();
        var own = new CorruptionChecks.LocalMember(
                1,
                1,
                revision -> CompletableFuture.completedFuture(new KvHash.Value(7, -1, 5, 5)),
                List::of,
                CompletableFuture::new,
                () -> false,
                () -> false);
        var peers = List.of(new MemberInfo(2, "b", List.of("http://b:2380"), List.of(), false));
        new CorruptionChecks(
                        log.logger(),
                        own,
                        Stub.of(Membership.class, Map.of("members", peers)),
                        () -> Stub.of(PeerClient.class, Map.of("hashKv", response)),
                        member -> {})
                .checkBeforeStart();
        return log.lines().toString();
    }

    /** Bootstraps a cluster in which the member {@code c} is stopped, and has another value than the others. */
    private LocalCluster clusterWithCorruption(String engine, String store, boolean comparesKeys) throws Exception {
        var cluster = new LocalCluster(directory)
                .with("storage-engine", engine)
                .with("corrupt-check-time", comparesKeys ? "100000000" : "0")
                .with("feature-gates", "CompactHashCheck=" + !comparesKeys)
                .with("compact-hash-check-time", "100000000");
        cluster.found("a", "b", "c");
        for (int i = 0; i < 10; i++) {
            put(cluster.leader(), "key" + i, "value");
        }
        LocalCluster.await(() ->
                cluster.members().stream().allMatch(member -> member.keys().revision() == 11));
        assertThat(cluster.leader().maintenance().alarms(AlarmRequest.NONE)).isEmpty();
        cluster.stop("c");
        corruption(RealParts.engine(engine), directory.resolve("c/member").resolve(store));
        return cluster;
    }

    /** Replaces the value of the first key, without a trace in the log. */
    private static void corruption(StorageEngine engine, Path store) {
        var disk = new SystemEnvironment().disk();
        try (var opened = DatabaseEngine.on(engine, disk).open(new StoreOptions(store, 1 << 20, true))) {
            var batch = new WriteBatch();
            try (var view = opened.view();
                    var cursor = view.cursor(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY)) {
                assertThat(cursor.next()).isTrue();
                var value = cursor.value().toByteArray();
                value[value.length - 1] ^= 1;
                batch.put(Bucket.KEY, cursor.key(), Bytes.wrap(value));
            }
            opened.write(batch);
        }
    }

    /**
     * Waits for the alarm of the member {@code c}. When it compares keys, the leader takes its own data for right. So
     * if {@code c} has become the leader, which a busy machine can cause, the alarm then names another member.
     */
    private static void awaitAlarm(LocalCluster cluster, boolean comparesKeys) {
        var corrupt = cluster.member("c");
        boolean led = corrupt.isLeader();
        LocalCluster.await(
                () -> !cluster.leader().maintenance().alarms(AlarmRequest.NONE).isEmpty());
        led |= corrupt.isLeader();
        var alarm = new AlarmRequest(0, corrupt.memberId(), AlarmRequest.CORRUPT);
        if (led && comparesKeys) {
            assertThat(cluster.leader().maintenance().alarms(AlarmRequest.NONE)).doesNotContain(alarm);
        } else {
            assertThat(cluster.leader().maintenance().alarms(AlarmRequest.NONE)).containsExactly(alarm);
        }
    }
}
