// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.mixed.StaticClusterTest.bytes;
import static org.kvorum.itests.mixed.StaticClusterTest.put;
import static org.kvorum.itests.mixed.StaticClusterTest.value;
import static org.kvorum.itests.mixed.Waiting.get;

import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Members of one kind join a cluster led by the other kind, and follow. */
@Needs(Program.ETCD)
class JoinTest {
    /** More entries than a member keeps for followers when snapshots are frequent. */
    private static final int MANY = 400;

    @TempDir
    Path directory;

    private static List<String> flags(Kind kind) {
        var flags = new ArrayList<>(kind.eagerSnapshots());
        flags.addAll(MixedCluster.stableLeader());
        return flags;
    }

    private static Kind other(Kind kind) {
        return kind == Kind.ETCD ? Kind.KVORUM : Kind.ETCD;
    }

    @ParameterizedTest
    @EnumSource(names = {"ETCD", "KVORUM"})
    void learnerCatchesUpByTheLogAndLeads(Kind initialMember) throws Exception {

        var initialMembers = List.of(initialMember);
        try (var cluster = MixedCluster.found(directory, initialMembers, kind -> MixedCluster.stableLeader())) {
            cluster.lead(cluster.first(initialMember));
            putMany(cluster.leader(), "before");
            var joined = cluster.join(other(initialMember));
            assertThat(value(joined, "before7")).isEqualTo("v7");
            cluster.lead(joined);
            putMany(joined, "led");
            cluster.checkEqual();
            joined.terminate();

            joined.restart();
            cluster.checkEqual();
            cluster.awaitClusterVersion("3.7");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ETCD", "KVORUM"})
    void learnerCatchesUpByASnapshotAndLeads(Kind leaderKind) throws Exception {
        var initialMembers = List.of(leaderKind);
        try (var cluster = MixedCluster.found(directory, initialMembers, JoinTest::flags)) {
            var leader = cluster.first(leaderKind);
            cluster.lead(leader);
            long lease = get(leader.client().getLeaseClient().grant(500)).getID();
            get(leader.client()
                    .getKVClient()
                    .put(
                            bytes("leased"),
                            bytes("v"),
                            PutOption.builder().withLeaseId(lease).build()));
            putMany(leader, "before");
            get(leader.client().getKVClient().compact(100));
            putMany(leader, "more");
            var joined = cluster.join(other(leaderKind));
            assertThat(value(joined, "before7")).isEqualTo("v7");
            cluster.checkEqual();
            cluster.lead(joined);
            putMany(joined, "led");
            cluster.checkEqual();
            joined.terminate();
            joined.restart();
            assertThat(value(joined, "led7")).isEqualTo("v7");
            // The snapshot includes the lease and its keys.
            get(joined.client().getLeaseClient().revoke(lease));
            assertThat(get(leader.client().getKVClient().get(bytes("leased"))).getCount())
                    .isZero();
            cluster.checkEqual();
            cluster.awaitClusterVersion("3.7");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ETCD", "KVORUM"})
    void memberThatWasAwayCatchesUpByASnapshot(Kind awayKind) throws Exception {
        var kinds = List.of(other(awayKind), other(awayKind), awayKind);
        try (var cluster = MixedCluster.found(directory, kinds, JoinTest::flags)) {
            var away = cluster.first(awayKind);
            var leader = cluster.first(other(awayKind));
            cluster.lead(leader);
            putMany(leader, "before");
            away.kill();
            putMany(leader, "away");
            get(leader.client().getKVClient().compact(MANY));
            away.restart();
            cluster.awaitCaughtUp(away);
            cluster.checkEqual();
            checkWatchAcrossASnapshot(cluster, away, leader);
            cluster.lead(away);
            putMany(away, "led");
            cluster.checkEqual();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ETCD", "KVORUM"})
    void membersExchangeEverythingOverTls(Kind leaderKind) throws Exception {
        var kinds = List.of(leaderKind, other(leaderKind), other(leaderKind));
        try (var cluster = MixedCluster.foundWithTls(directory, kinds, JoinTest::flags)) {
            var leader = cluster.first(leaderKind);
            cluster.lead(leader);
            var away = cluster.first(other(leaderKind));
            away.kill();
            putMany(leader, "missed");
            away.restart();
            assertThat(value(away, "missed7")).isEqualTo("v7");
            cluster.lead(away);
            putMany(leader, "forwarded");
            cluster.checkEqual();
        }
    }

    /** On a member that received a snapshot, a watch from an old revision must receive all events since. */
    private static void checkWatchAcrossASnapshot(MixedCluster cluster, MixedMember away, MixedMember leader)
            throws Exception {
        long from = leader.admin().status().revision() - 50;
        var seen = new LinkedBlockingQueue<WatchEvent>();
        var option =
                WatchOption.builder().withRange(bytes("\0")).withRevision(from).build();
        try (var watcher = away.client()
                .getWatchClient()
                .watch(bytes("\0"), option, Watch.listener(response -> seen.addAll(response.getEvents())))) {
            assertThat(watcher).isNotNull();
            put(leader, "after", "v");
            for (long revision = from; revision <= from + 51; revision++) {
                var event = seen.poll(20, TimeUnit.SECONDS);
                assertThat(event).isNotNull();
                assertThat(event.getKeyValue().getModRevision()).isEqualTo(revision);
            }
        }
        cluster.checkEqual();
    }

    private static void putMany(MixedMember member, String prefix) throws Exception {
        var kv = member.client().getKVClient();
        var puts = new CompletableFuture<?>[MANY];
        for (int i = 0; i < MANY; i++) {
            puts[i] = kv.put(bytes(prefix + i), bytes("v" + i));
        }
        get(CompletableFuture.allOf(puts));
    }
}
