// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.StartException;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.Command;
import org.kvorum.command.CompactionRequest;
import org.kvorum.command.KeyValue;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.metrics.SeriesRegistry;
import org.kvorum.raft.HardState;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.wal.FileWalFactory;

/** A complete member with real parts and a real disk, called without a network. */
class MemberTest {
    private static final Bytes KEY = Bytes.utf8("key");

    @TempDir
    private Path directory;

    private final SystemEnvironment environment = new SystemEnvironment();
    private final SeriesRegistry metrics = new SeriesRegistry(environment);

    private final Map<String, String> settings = new HashMap<>(Map.ofEntries(
            Map.entry("name", "m"),
            Map.entry("wal-dir", ""),
            Map.entry("snapshot-count", "10000"),
            Map.entry("snapshot-catchup-entries", "5000"),
            Map.entry("max-snapshots", "5"),
            Map.entry("max-wals", "5"),
            Map.entry("heartbeat-interval", "100"),
            Map.entry("election-timeout", "1000"),
            Map.entry("quota-backend-bytes", "0"),
            Map.entry("backend-batch-interval", "0"),
            Map.entry("backend-batch-limit", "0"),
            Map.entry("max-request-bytes", "1572864"),
            Map.entry("pre-vote", "true"),
            Map.entry("initial-advertise-peer-urls", "http://localhost:2380"),
            Map.entry("advertise-client-urls", "http://localhost:2379"),
            Map.entry("initial-cluster", "m=http://localhost:2380"),
            Map.entry("initial-cluster-state", "new"),
            Map.entry("initial-cluster-token", "t"),
            Map.entry("auto-compaction-mode", "periodic"),
            Map.entry("auto-compaction-retention", "0"),
            Map.entry("compaction-batch-limit", "0"),
            Map.entry("compaction-sleep-interval", "0"),
            Map.entry("watch-progress-notify-interval", "0"),
            Map.entry("unsafe-no-fsync", "false"),
            Map.entry("warning-apply-duration", "100000000"),
            Map.entry("bootstrap-defrag-threshold-megabytes", "0"),
            Map.entry("max-learners", "1"),
            Map.entry("auth-token", "simple"),
            Map.entry("auth-token-ttl", "300"),
            Map.entry("bcrypt-cost", "4"),
            Map.entry("strict-reconfig-check", "true"),
            Map.entry("auto-promote-learners", "false"),
            Map.entry("audit-log", ""),
            Map.entry("limits-file", ""),
            Map.entry("metrics-with-names", "false"),
            Map.entry("max-cluster-version", ""),
            Map.entry("unsafe-skip-entries", ""),
            Map.entry("downgrade-check-time", "5000000000"),
            Map.entry("corrupt-check-time", "0"),
            Map.entry("socket-reuse-port", "false"),
            Map.entry("feature-gates", ""),
            Map.entry("listen-peer-urls", "http://127.0.0.1:0"),
            Map.entry("force-new-cluster", "false"),
            Map.entry("raft-read-timeout", "5000000000"),
            Map.entry("raft-write-timeout", "5000000000"),
            Map.entry("initial-election-tick-advance", "true"),
            Map.entry("storage-engine", "bbolt")));

    @ParameterizedTest
    @ValueSource(strings = {"bbolt", "xodus", "memory"})
    void keepsAcknowledgedWritesAcrossRestarts(String engine) throws Exception {
        for (int run = 0; run < 3; run++) {
            try (var running = start(engine)) {
                assertThat(keys(running.member())).hasSize(run * 10);
                for (int i = 0; i < 10; i++) {
                    put(running.member(), "run" + run + "/" + i, "v");
                }
                assertThat(running.member().keys().revision()).isEqualTo(1 + (run + 1) * 10L);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bbolt", "xodus", "memory"})
    void keepsAllDataAfterItHasCompactedItsLog(String engine) throws Exception {
        settings.put("snapshot-count", "50");
        for (int run = 0; run < 3; run++) {
            try (var running = start(engine)) {
                assertThat(keys(running.member())).hasSize(run * 200);
                var puts = new ArrayList<CompletableFuture<ApplyResult>>();
                for (int i = 0; i < 200; i++) {
                    puts.add(propose(running.member(), putRequest(run + "/" + i, "v")));
                }
                for (var put : puts) {
                    get(put);
                }
            }
        }
        assertThat(directory.resolve("data/member/snap")).isDirectoryContaining("glob:**.snap");
    }

    @Test
    void derivesIdsAndStartsAtTermTwo() throws Exception {
        try (var running = start("memory")) {
            var status = running.member().status();
            assertThat(status.term()).isEqualTo(2);
            assertThat(status.leader()).isEqualTo(running.member().memberId());
            assertThat(status.committedIndex()).isEqualTo(4);
            assertThat(status.clusterVersion()).isEqualTo("3.7.0");
            assertThat(running.member().cluster().members()).singleElement().satisfies(member -> {
                assertThat(member.name()).isEqualTo("m");
                assertThat(member.clientUrls()).containsExactly("http://localhost:2379");
            });
        }
    }

    @Test
    void usesInitialFlagsOnlyAtTheFirstStart() throws Exception {
        long id;
        try (var running = start("bbolt")) {
            id = running.member().memberId();
        }
        settings.put("initial-cluster", "other=http://localhost:9999");
        settings.put("initial-cluster-token", "another");
        settings.put("initial-cluster-state", "existing");
        try (var running = start("bbolt")) {
            assertThat(running.member().memberId()).isEqualTo(id);
        }
    }

    @Test
    void revokingALeaseDeletesItsKeysInOneRevision() throws Exception {
        try (var running = start("memory")) {
            var member = running.member();
            var granted = (ApplyResult.LeaseGranted) get(propose(member, new LeaseGrantRequest(60, 0)));
            assertThat(granted.id()).isPositive();
            get(propose(member, new PutRequest(Bytes.utf8("b"), KEY, granted.id(), false, false, false)));
            get(propose(member, new PutRequest(Bytes.utf8("a"), KEY, granted.id(), false, false, false)));
            long before = member.keys().revision();
            var revoked = (ApplyResult.LeaseRevoked) get(propose(member, new LeaseRevokeRequest(granted.id())));
            assertThat(revoked.revision()).isEqualTo(before + 1);
            assertThat(keys(member)).isEmpty();
            assertRefused(ErrorCode.LEASE_NOT_FOUND, propose(member, new LeaseRevokeRequest(granted.id())));
        }
    }

    @Test
    void leasesSurviveARestart() throws Exception {
        long id;
        try (var running = start("bbolt")) {
            var granted = (ApplyResult.LeaseGranted) get(propose(running.member(), new LeaseGrantRequest(600, 77)));
            id = granted.id();
            get(propose(running.member(), new PutRequest(KEY, KEY, id, false, false, false)));
        }
        try (var running = start("bbolt")) {
            var info = get(running.member().leases().leaseTimeToLive(id, true, Caller.process()));
            assertThat(info.grantedTtlSeconds()).isEqualTo(600);
            assertThat(info.keys()).containsExactly(KEY);
            assertThat(get(running.member().leases().renewLease(id, Caller.process())))
                    .isEqualTo(600);
            assertThat(get(running.member().leases().renewLease(78, Caller.process())))
                    .isZero();
        }
    }

    @Test
    void aFullQuotaRaisesTheAlarmAndDisarmingMakesRoom() throws Exception {
        settings.put("quota-backend-bytes", "53248");
        try (var running = start("memory")) {
            var member = running.member();
            int done = 0;
            try {
                for (; done < 100; done++) {
                    put(member, "big", "x".repeat(4096));
                }
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(RequestException.class);
            }
            assertThat(done).isBetween(1, 20);
            assertThat(member.maintenance().alarms(0)).hasSize(1);
            assertRefused(ErrorCode.NO_SPACE, propose(member, putRequest("small", "does not fit either")));

            get(propose(member, new CompactionRequest(member.keys().revision(), true)));
            get(member.maintenance().defragment(Caller.process()));
            var alarm = member.maintenance().alarms(0).get(0);
            get(propose(member, new AlarmRequest(2, alarm.memberId(), alarm.alarm())));
            put(member, "small", "fits");
        }
    }

    /** The puts are admitted together, so that some exceed the quota only when they are applied. */
    @Test
    void aPutThatIsRefusedForSpaceIsNotApplied() throws Exception {
        settings.put("quota-backend-bytes", "53248");
        try (var running = start("memory")) {
            var member = running.member();
            var results = new TreeMap<String, CompletableFuture<Boolean>>();
            for (int i = 10; i < 74; i++) {
                results.put(
                        "key" + i,
                        propose(member, putRequest("key" + i, "x".repeat(4096)))
                                .handle((result, failure) -> failure == null));
            }
            results.values().removeIf(succeeded -> !succeeded.join());

            assertThat(keys(member)).containsExactlyElementsOf(results.keySet());
            assertRefused(ErrorCode.NO_SPACE, propose(member, putRequest("more", "x".repeat(4096))));
        }
    }

    @Test
    void refusesRequestsThatAreTooLarge() throws Exception {
        settings.put("max-request-bytes", "1000");
        try (var running = start("memory")) {
            assertRefused(ErrorCode.REQUEST_TOO_LARGE, propose(running.member(), putRequest("k", "x".repeat(1000))));
        }
    }

    @Test
    void refusesADirectoryInUse() throws Exception {
        try (var running = start("memory")) {
            assertThat(running.member()).isNotNull();
            assertThatThrownBy(() -> start("memory"))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("in use");
        }
    }

    @Test
    void anotherEngineCanStartFromACompleteLog() throws Exception {
        settings.put("snapshot-count", "10");
        try (var running = start("memory")) {
            for (int i = 0; i < 40; i++) {
                put(running.member(), "k" + i, "v".repeat(1000));
            }
        }
        try (var running = start("bbolt")) {
            assertThat(keys(running.member())).hasSize(40);
            assertThat(running.member().keys().revision()).isEqualTo(41);
        }
    }

    @Test
    void publishesTheMetricsOfItsPartsUnderEtcdsNames() throws Exception {
        try (var running = start("bbolt")) {
            var member = running.member();
            put(member, "a", "1");
            keys(member);
            get(propose(member, new LeaseGrantRequest(60, 7)));
            get(member.leases().renewLease(7, Caller.process()));
            var compacted = (ApplyResult.Compacted) get(propose(member, new CompactionRequest(2, true)));
            get(compacted.removed());
            assertThat(member.keys().hashKv(0)).isInstanceOf(KvHash.Value.class);
            get(member.maintenance().defragment(Caller.process()));
            var page = metrics.page(null).body().toStringUtf8();
            assertThat(page.lines())
                    .contains(
                            "etcd_mvcc_put_total 1",
                            "etcd_mvcc_range_total 1",
                            "etcd_mvcc_txn_total 0",
                            "etcd_debugging_mvcc_total_put_size_in_bytes 2",
                            "etcd_mvcc_hash_rev_duration_seconds_count 1",
                            "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count 1",
                            "etcd_debugging_lease_renewed_total 1",
                            "etcd_debugging_lease_ttl_total_sum 60",
                            "etcd_disk_backend_defrag_duration_seconds_count 1",
                            "etcd_disk_defrag_inflight 0",
                            "etcd_server_proposals_failed_total 0")
                    .doesNotContain(
                            "etcd_disk_wal_write_bytes_total 0",
                            "etcd_disk_wal_write_duration_seconds_count 0",
                            "etcd_disk_backend_commit_duration_seconds_count 0",
                            "etcd_debugging_mvcc_db_compaction_last 0");
        }
    }

    @Test
    void refusesACorruptDatabaseOfEtcd() throws Exception {
        var snap = Files.createDirectories(directory.resolve("data/member/snap"));
        Files.writeString(snap.resolve("db"), "bbolt");
        assertThatThrownBy(() -> start("memory"))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(snap.resolve("db").toString())
                .hasMessageContaining("not a bbolt database");
    }

    @Test
    void refusesAnInitialClusterWithoutItself() {
        settings.put("initial-cluster", "other=http://localhost:2380");
        assertThatThrownBy(() -> start("memory"))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("couldn't find local name \"m\"");
    }

    @Test
    void continuesAloneWithForceNewCluster() throws Exception {
        try (var alone = start("bbolt")) {
            put(alone.member(), "kept", "v");
            long id = alone.member().memberId();
            get(alone.member().cluster().addMember(List.of("http://127.0.0.1:1"), false, Caller.process()));
            assertThat(alone.member().cluster().members()).hasSize(2);
            assertThat(id).isEqualTo(alone.member().memberId());
        }
        settings.put("force-new-cluster", "true");
        try (var forced = start("bbolt")) {
            assertThat(forced.member().cluster().members()).hasSize(1);
            assertThat(keys(forced.member())).containsExactly("kept");
            put(forced.member(), "new", "v");
        }
        settings.put("force-new-cluster", "false");
        try (var later = start("bbolt")) {
            assertThat(later.member().cluster().members()).hasSize(1);
            assertThat(keys(later.member())).containsExactly("kept", "new");
        }
    }

    // ------------------------------------------------------------ helpers

    @Test
    void aStartThatCannotListenForPeersLeavesNoLog() throws Exception {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            settings.put("listen-peer-urls", "http://127.0.0.1:" + taken.getLocalPort());
            assertThatThrownBy(() -> start("memory"))
                    .isInstanceOf(StartException.class)
                    .hasMessageStartingWith("cannot listen on --listen-peer-urls")
                    .hasMessageEndingWith(taken.getLocalPort() + ": Address already in use");
        }
        settings.put("listen-peer-urls", "http://127.0.0.1:0");
        try (var running = start("memory")) {
            put(running.member(), "a", "1");
            assertThat(keys(running.member())).containsExactly("a");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "xodus"})
    void aReceivedDatabaseWithoutALogStartsNoEmptyCluster(String engine) throws Exception {
        var snap = Files.createDirectories(directory.resolve("data/member/snap"));
        // as after a backup with cp -al
        Files.createLink(snap.resolve("000000000000002a.snap.db"), Files.createFile(directory.resolve("copy")));

        assertThatThrownBy(() -> start(engine))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("up to log index 42, but there is no write-ahead log");
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "xodus"})
    void aFailedStartReleasesTheDirectoryForTheNextOne(String engine) throws Exception {
        var threads = loops();
        var initialMembers = settings.get("initial-cluster");
        settings.put("initial-cluster", "other=http://localhost:2380");
        assertThatThrownBy(() -> start(engine)).isInstanceOf(StartException.class);
        LocalCluster.await(() -> threads.containsAll(loops()));

        settings.put("initial-cluster", initialMembers);
        try (var running = start(engine)) {
            put(running.member(), "a", "1");
        }
        var log = directory.resolve("data/member/wal");
        var elsewhere = Files.move(log, directory.resolve("wal"));
        if (engine.equals("xodus")) {
            assertThatThrownBy(() -> start(engine))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("no write-ahead log");
            LocalCluster.await(() -> threads.containsAll(loops()));
        }
        Files.move(elsewhere, log);
        var segment = log.resolve("0000000000000000-0000000000000000.wal");
        var whole = Files.readAllBytes(segment);
        Files.write(segment, "what".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> start(engine)).isInstanceOf(StartException.class);
        Files.write(segment, whole);
        try (var running = start(engine)) {
            assertThat(keys(running.member())).containsExactly("a");
        }
        LocalCluster.await(() -> threads.containsAll(loops()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "xodus"})
    void refusesALogThatEndsBeforeTheCommitIndex(String engine) throws Exception {
        try (var running = start(engine)) {
            put(running.member(), "a", "1");
        }
        var options = new ServerSettings(new MemberSettings(settings)).wal();
        var recovery = new FileWalFactory().open(environment.disk(), options, WalSnapshot.START);
        var state = recovery.hardState();
        try (var wal = recovery.wal()) {
            wal.append(List.of(), new HardState(state.term(), state.vote(), state.commit() + 100));
        }
        assertThatThrownBy(() -> start(engine))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("has commit index " + (state.commit() + 100));
    }

    /** Returns the threads of running event loops. */
    private static Set<Thread> loops() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("kvorum-"))
                .collect(Collectors.toSet());
    }

    private record Running(KvorumMember member, Runnable stop) implements AutoCloseable {
        @Override
        public void close() {
            stop.run();
        }
    }

    private Running start(String engineName) throws Exception {
        settings.put("storage-engine", engineName);
        settings.put("data-dir", directory.resolve("data").toString());
        var parts = RealParts.of(RealParts.engine(engineName), environment, metrics);
        var broken = new CompletableFuture<Void>();
        var started = RunningMember.start(parts, new MemberSettings(settings), broken::completeExceptionally);
        CompletableFuture.anyOf(started.ready(), broken).get();
        return new Running(started, started::close);
    }

    private static PutRequest putRequest(String key, String value) {
        return new PutRequest(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false);
    }

    private static void put(KvorumMember member, String key, String value) throws Exception {
        var result = (ApplyResult.Kv) get(propose(member, putRequest(key, value)));
        assertThat(result.result()).isInstanceOf(WriteResult.Put.class);
    }

    private static List<String> keys(KvorumMember member) throws Exception {
        var all = KeyRange.prefix(Bytes.EMPTY);
        var result = get(member.keys().range(RangeRequest.of(all.key(), all.rangeEnd()), Caller.process()));
        return ((RangeResult.Rows) result)
                .kvs().stream()
                        .map(kv -> KeyValue.decode(kv).key().toStringUtf8())
                        .toList();
    }

    private static CompletableFuture<ApplyResult> propose(KvorumMember member, Command command) {
        return member.propose(command, Caller.process());
    }

    private static void assertRefused(ErrorCode error, CompletableFuture<?> future) {
        assertThatThrownBy(() -> get(future))
                .cause()
                .isInstanceOfSatisfying(
                        RequestException.class,
                        refused -> assertThat(refused.error()).isEqualTo(error));
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get();
    }
}
