// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.itests.process.cluster.Asked.put;
import static org.kvorum.itests.process.cluster.Asked.putSoon;
import static org.kvorum.itests.process.cluster.Asked.read;
import static org.kvorum.itests.process.cluster.Asked.readLocally;
import static org.kvorum.itests.process.cluster.KvorumCluster.bytes;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;

import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.MemberProcess;

/**
 * Three members with the flags of their unit files, from a user's point of view. Every test leaves all three running.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterTest {
    private KvorumCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) {
        // Otherwise a leader that a busy machine slows down transfers its leadership by itself.
        var flags = MemberProcess.isEtcd() ? new String[0] : new String[] {"--leader-placement=false"};
        cluster = KvorumCluster.start(directory, 3, flags);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @AfterEach
    void allMembersHoldTheSame() throws Exception {
        cluster.startAll();
        cluster.awaitHealthy();
        Asked.assertSameHash(cluster);
    }

    @Test
    void allMembersNameTheSameMembersAndTheSameLeader() throws Exception {
        var leader = cluster.awaitLeader();
        var ids = cluster.ids();
        assertThat(ids).hasSize(3);
        for (var member : cluster.members()) {
            var listed = get(member.client().getClusterClient().listMember());
            assertThat(listed.getMembers()).hasSize(3);
            for (var entry : listed.getMembers()) {
                var named = cluster.member(entry.getName());
                assertThat(entry.getId()).isEqualTo(ids.get(entry.getName()));
                assertThat(entry.getPeerURIs())
                        .extracting(Object::toString)
                        .containsExactly(named.unit().peerUrl());
                assertThat(entry.getClientURIs()).extracting(Object::toString).containsExactly(named.clientUrl());
                assertThat(entry.isLearner()).isFalse();
            }
            var status = KvorumCluster.status(member);
            assertThat(status.getHeader().getMemberId()).isEqualTo(ids.get(member.name()));
            assertThat(status.getLeader()).isEqualTo(ids.get(leader.name()));
            assertThat(status.getErrorList()).isEmpty();
        }
    }

    @Test
    void aPutOnOneMemberIsReadOnAll() throws Exception {
        for (var writer : cluster.members()) {
            long revision = put(writer, "shared", "by " + writer.name());
            for (var reader : cluster.members()) {
                assertThat(read(reader, "shared")).isEqualTo("by " + writer.name());
            }
            cluster.awaitSameRevision();
            for (var reader : cluster.members()) {
                assertThat(readLocally(reader, "shared")).isEqualTo("by " + writer.name());
            }
            assertThat(revision).isPositive();
        }
    }

    @Test
    void watchOnOneSeesPutsOnTheOthers() throws Exception {
        var events = new LinkedBlockingQueue<WatchEvent>();
        try (var watcher = watch(cluster.member(0), "seen", events)) {
            assertThat(watcher).isNotNull();
            for (var writer : cluster.members()) {
                put(writer, "seen", writer.name());
            }
            for (var writer : cluster.members()) {
                assertThat(next(events).getKeyValue().getValue()).isEqualTo(bytes(writer.name()));
            }
        }
    }

    @Test
    void leasesAreServedByFollowers() throws Exception {
        var leader = cluster.awaitLeader();
        var one = cluster.anyBut(leader);
        var other = cluster.anyBut(leader, one);
        long lease = get(one.client().getLeaseClient().grant(60)).getID();
        get(other.client()
                .getKVClient()
                .put(
                        bytes("leased"),
                        bytes("v"),
                        PutOption.builder().withLeaseId(lease).build()));
        assertThat(get(other.client().getLeaseClient().keepAliveOnce(lease)).getTTL())
                .isEqualTo(60);
        for (var member : cluster.members()) {
            var left = get(member.client()
                    .getLeaseClient()
                    .timeToLive(lease, LeaseOption.builder().withAttachedKeys().build()));
            assertThat(left.getGrantedTTL()).isEqualTo(60);
            assertThat(left.getTTL()).isBetween(1L, 60L);
            assertThat(left.getKeys()).containsExactly(bytes("leased"));
        }
        get(one.client().getLeaseClient().revoke(lease));
        for (var member : cluster.members()) {
            assertThat(read(member, "leased")).isNull();
            assertThat(get(member.client().getLeaseClient().timeToLive(lease, LeaseOption.DEFAULT))
                            .getTTL())
                    .isEqualTo(-1);
            Asked.assertRefused(
                    "etcdserver: requested lease not found",
                    () -> get(member.client().getLeaseClient().revoke(lease)));
        }
    }

    @Test
    void expiredLeaseDeletesItsKeysOnAllMembers() throws Exception {
        var follower = cluster.anyBut(cluster.awaitLeader());
        var events = new LinkedBlockingQueue<WatchEvent>();
        try (var watcher = watch(follower, "short", events)) {
            assertThat(watcher).isNotNull();
            // short, but long enough to use the lease on a busy machine
            long lease = get(follower.client().getLeaseClient().grant(4)).getID();
            get(follower.client()
                    .getKVClient()
                    .put(
                            bytes("short"),
                            bytes("v"),
                            PutOption.builder().withLeaseId(lease).build()));
            assertThat(next(events).getEventType()).isEqualTo(WatchEvent.EventType.PUT);
            assertThat(next(events).getEventType()).isEqualTo(WatchEvent.EventType.DELETE);
        }
        for (var member : cluster.members()) {
            assertThat(read(member, "short")).isNull();
        }
    }

    @Test
    void lockIsHandedOnFromMemberToMember() throws Exception {
        var first = cluster.member(0);
        var second = cluster.member(1);
        long one = get(first.client().getLeaseClient().grant(60)).getID();
        long two = get(second.client().getLeaseClient().grant(60)).getID();
        var held = get(first.client().getLockClient().lock(bytes("mutex"), one));
        var waiting = second.client().getLockClient().lock(bytes("mutex"), two);
        assertThatThrownBy(() -> waiting.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        get(cluster.member(2).client().getLockClient().unlock(held.getKey()));
        assertThat(get(waiting).getKey().toString(UTF_8)).isEqualTo("mutex/" + Long.toHexString(two));
        get(first.client().getLeaseClient().revoke(one));
        get(first.client().getLeaseClient().revoke(two));
    }

    @Test
    void losingAFollowerHasNoEffectAndItCatchesUp() throws Exception {
        var leader = cluster.awaitLeader();
        var lost = cluster.anyBut(leader);
        lost.kill();
        for (var member : cluster.alive()) {
            put(member, "without " + lost.name(), member.name());
        }
        lost.start();
        assertThat(read(lost, "without " + lost.name())).isNotNull();
        assertThat(cluster.awaitLeader()).isSameAs(leader);
    }

    @Test
    void anotherLeadsWhenTheLeaderIsKilled() throws Exception {
        var leader = cluster.awaitLeader();
        put(leader, "before", "kept");
        leader.kill();
        var survivor = cluster.anyBut(leader);
        putSoon(survivor, "after", "done");
        assertThat(cluster.awaitLeader()).isNotSameAs(leader);
        assertThat(read(survivor, "before")).isEqualTo("kept");
        leader.start();
        assertThat(read(leader, "after")).isEqualTo("done");
    }

    @Test
    void pausedLeaderIsReplacedAndFollowsAfterThePause() throws Exception {
        var leader = cluster.awaitLeader();
        put(leader, "frozen", "before");
        leader.process().freeze();
        try {
            putSoon(cluster.anyBut(leader), "frozen", "meanwhile");
        } finally {
            leader.process().thaw();
        }
        // it must not return its old state
        KvorumCluster.await("an answer of the former leader", () -> {
            assertThat(read(leader, "frozen")).isEqualTo("meanwhile");
            return Optional.of(true);
        });
        assertThat(cluster.awaitLeader()).isNotSameAs(leader);
    }

    @Test
    void leadershipIsMovedOnRequest() throws Exception {
        var leader = cluster.awaitLeader();
        var target = cluster.anyBut(leader);
        long id = cluster.idOf(target);
        Asked.assertRefused(
                "etcdserver: not leader",
                () -> get(target.client().getMaintenanceClient().moveLeader(id)));
        Asked.assertRefused(
                "etcdserver: bad leader transferee",
                () -> get(leader.client().getMaintenanceClient().moveLeader(1)));
        long term = KvorumCluster.status(leader).getRaftTerm();
        get(leader.client().getMaintenanceClient().moveLeader(id));
        put(leader, "moved", "yes");
        assertThat(cluster.awaitLeader()).isSameAs(target);
        assertThat(KvorumCluster.status(target).getRaftTerm()).isEqualTo(term + 1);
    }

    @Test
    void stoppedLeaderTransfersItsLeadership() throws Exception {
        var leader = cluster.awaitLeader();
        var survivor = cluster.anyBut(leader);
        long term = KvorumCluster.status(leader).getRaftTerm();
        put(survivor, "told", "0");
        leader.process().terminate();
        putSoon(survivor, "told", "1");
        cluster.awaitLeader();
        assertThat(leader.process().log()).noneMatch(line -> line.contains("\"level\":\"error\""));
        assertThat(leader.process().log()).anyMatch(line -> line.contains("leadership transfer finished"));
        assertThat(KvorumCluster.status(survivor).getRaftTerm()).isEqualTo(term + 1);
    }

    @Test
    void allMembersCanStopAndRestart() throws Exception {
        put(cluster.member(0), "across", "restarts");
        for (var member : cluster.members()) {
            member.process().terminate();
        }
        cluster.startAll();
        for (var member : cluster.members()) {
            assertThat(read(member, "across")).isEqualTo("restarts");
        }
        for (var member : cluster.members()) {
            member.kill();
        }
        cluster.startAll();
        for (var member : cluster.members()) {
            assertThat(read(member, "across")).isEqualTo("restarts");
        }
    }

    @Test
    void bootstrapFlagsAreIgnoredByAnExistingMember() throws Exception {
        var ids = cluster.ids();
        var member = cluster.anyBut(cluster.awaitLeader());
        var unit = member.unit();
        member.process().terminate();
        member.setUnit(unit.withToken("another").withInitialCluster(unit.name() + "=" + unit.peerUrl(), false));
        member.start();
        assertThat(cluster.ids()).isEqualTo(ids);
        put(member, "still", "a member");
        member.process().terminate();
        member.setUnit(unit);
    }

    /** Opens a watch and returns when the server has created it, so that no later put is missed. */
    private static Watch.Watcher watch(ClusterMember member, String key, BlockingQueue<WatchEvent> events)
            throws Exception {
        var created = new CompletableFuture<Void>();
        var watcher = member.client()
                .getWatchClient()
                .watch(bytes(key), WatchOption.builder().withCreateNotify(true).build(), Watch.listener(response -> {
                    if (response.isCreatedNotify()) {
                        created.complete(null);
                    }
                    events.addAll(response.getEvents());
                }));
        get(created);
        return watcher;
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        var next = queue.poll(KvorumCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("nothing came");
        }
        return next;
    }
}
