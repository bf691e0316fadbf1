// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.mixed.Waiting.get;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** New clusters with members of both kinds. */
@Needs(Program.ETCD)
class StaticClusterTest {
    private static final Duration SHORT_TTL = Duration.ofSeconds(3);

    @TempDir
    Path directory;

    /** The first member has the oldest release. */
    static List<List<Kind>> births() {
        return List.of(List.of(Kind.OLDER_ETCD, Kind.ETCD, Kind.KVORUM), List.of(Kind.ETCD, Kind.KVORUM, Kind.KVORUM));
    }

    @ParameterizedTest
    @MethodSource("births")
    void everyMemberServesWithEachLeader(List<Kind> kinds) throws Exception {
        try (var cluster = MixedCluster.found(directory, kinds, kind -> MixedCluster.stableLeader())) {
            checkMembersAndVersions(cluster);
            for (var leader : cluster.members()) {
                cluster.lead(leader);
                // These leases expire during the other checks.
                for (var member : cluster.members()) {
                    Await.await("the key of a short lease is read", () -> putWithShortLease(member));
                }
                for (var member : cluster.members()) {
                    checkWriteReadWatch(member, leader);
                    checkLease(member, leader);
                    checkLock(member, leader);
                }
                cluster.members().forEach(StaticClusterTest::awaitShortLeaseExpiry);
            }
            cluster.lead(cluster.first(Kind.ETCD));
            checkConsole(cluster.first(Kind.KVORUM));
            cluster.checkEqual();
            for (var member : cluster.members()) {
                member.terminate();
                put(cluster.leader(), "while", member.name() + " was away");
                member.restart();
                cluster.awaitCaughtUp(member);
                member.kill();
                put(cluster.leader(), "while", member.name() + " was away again");
                member.restart();
                cluster.awaitCaughtUp(member);
                assertThat(value(member, "while")).isEqualTo(member.name() + " was away again");
            }
            cluster.checkEqual();
            cluster.awaitClusterVersion(cluster.members().get(0).kind().release());
        }
    }

    @Test
    void aMemberWithAHighPriorityGetsTheLeadershipFromEtcd() {
        try (var cluster = withPriority(2)) {
            var preferred = cluster.first(Kind.KVORUM);
            cluster.lead(cluster.first(Kind.ETCD));
            Waiting.until("the preferred member leads", cluster::leader, preferred::equals);
        }
    }

    @Test
    void aLeaderWithPriorityZeroTransfersToEtcd() {
        try (var cluster = withPriority(0)) {
            cluster.lead(cluster.first(Kind.KVORUM));
            Waiting.until("an etcd leads", cluster::leader, leader -> leader.kind() == Kind.ETCD);
            Waiting.until(
                    "the reason is logged",
                    cluster.first(Kind.KVORUM)::log,
                    log -> log.contains("its priority is 1 instead of 0"));
        }
    }

    private MixedCluster withPriority(int priority) {
        return MixedCluster.found(
                directory,
                List.of(Kind.ETCD, Kind.ETCD, Kind.KVORUM),
                kind -> kind == Kind.KVORUM ? List.of("--leader-priority=" + priority) : List.of());
    }

    /** The console cannot examine an etcd, and must not hold that against it. */
    private static void checkConsole(MixedMember member) {
        var http = HttpClient.newHttpClient();
        var request = HttpRequest.newBuilder(URI.create(member.clientUrl() + "/console/data/health"))
                .build();
        var health = Waiting.until(
                "the console counts on all members",
                () -> http.send(request, HttpResponse.BodyHandlers.ofString()).body(),
                body -> body.contains("\"failuresTolerated\":1")
                        && body.contains("\"role\":\"leader\",\"state\":\"connected\"")
                        // On a busy machine, one request to the etcd may get no response in time.
                        && body.contains("it runs etcd"));
        assertThat(health).doesNotContain("Unreachable");
    }

    private static void checkMembersAndVersions(MixedCluster cluster) throws Exception {
        for (var member : cluster.members()) {
            Waiting.until(
                    member + " knows the names of all",
                    member.admin()::members,
                    listed -> listed.stream()
                            .allMatch(other -> !other.name().isEmpty()
                                    && other.clientUrls().size() == 1));
            assertThat(member.admin().versions().server())
                    .startsWith(member.kind().release());
        }
        cluster.awaitClusterVersion(cluster.members().get(0).kind().release());
    }

    private static void checkWriteReadWatch(MixedMember member, MixedMember leader) throws Exception {
        var key = "to-" + member.name() + "-by-" + leader.name();
        var seen = new LinkedBlockingQueue<WatchResponse>();
        var created = new LinkedBlockingQueue<WatchResponse>();
        Watch.Listener listener = Watch.listener(response -> {
            if (response.isCreatedNotify()) {
                created.add(response);
            } else {
                seen.add(response);
            }
        });
        try (var watcher = leader.client()
                .getWatchClient()
                .watch(bytes(key), WatchOption.builder().withCreateNotify(true).build(), listener)) {
            assertThat(watcher).isNotNull();
            assertThat(created.poll(20, TimeUnit.SECONDS)).isNotNull();
            put(member, key, "v");
            var event = seen.poll(20, TimeUnit.SECONDS);
            assertThat(event).isNotNull();
            assertThat(event.getEvents().get(0).getKeyValue().getValue()).isEqualTo(bytes("v"));
        }
        assertThat(value(leader, key)).isEqualTo("v");
    }

    private static void checkLease(MixedMember member, MixedMember leader) throws Exception {
        var leases = member.client().getLeaseClient();
        long id = get(leases.grant(100)).getID();
        var key = "leased-by-" + member.name() + "-under-" + leader.name();
        get(member.client()
                .getKVClient()
                .put(bytes(key), bytes("v"), PutOption.builder().withLeaseId(id).build()));
        assertThat(get(leases.keepAliveOnce(id)).getTTL()).isEqualTo(100);
        var left = get(
                leases.timeToLive(id, LeaseOption.builder().withAttachedKeys().build()));
        assertThat(left.getTTL()).isBetween(90L, 100L);
        assertThat(left.getKeys()).hasSize(1);
        get(leader.client().getLeaseClient().revoke(id));
        assertThat(get(member.client().getKVClient().get(bytes(key))).getCount())
                .isZero();
    }

    private static void checkLock(MixedMember member, MixedMember leader) throws Exception {
        var name = bytes("lock-" + member.name() + "-" + leader.name());
        long first = get(member.client().getLeaseClient().grant(60)).getID();
        long second = get(leader.client().getLeaseClient().grant(60)).getID();
        var key = get(member.client().getLockClient().lock(name, first)).getKey();
        var waiting = leader.client().getLockClient().lock(name, second);
        Waiting.pause(Duration.ofMillis(100));
        assertThat(waiting).isNotDone();
        get(member.client().getLockClient().unlock(key));
        get(leader.client().getLockClient().unlock(get(waiting).getKey()));
        get(leader.client().getLeaseClient().revoke(first));
        get(member.client().getLeaseClient().revoke(second));
    }

    /** Returns false if a busy machine took longer than the TTL to put and read the key. */
    private static boolean putWithShortLease(MixedMember member) throws Exception {
        var leases = member.client().getLeaseClient();
        var keys = member.client().getKVClient();
        var key = bytes("short/" + member.name());
        long begun = System.nanoTime();
        long id = get(leases.grant(SHORT_TTL.toSeconds())).getID();
        var leased = PutOption.builder().withLeaseId(id).build();
        try {
            get(keys.put(key, bytes("v"), leased));
            if (get(keys.get(key)).getCount() == 1) {
                return true;
            }
        } catch (ExecutionException e) {
            assertThat(e).hasStackTraceContaining("requested lease not found");
        }
        var age = Duration.ofNanos(System.nanoTime() - begun);
        assertThat(age).as("the age of a lease whose key is missing").isGreaterThanOrEqualTo(SHORT_TTL);
        return false;
    }

    private static void awaitShortLeaseExpiry(MixedMember member) {
        var keys = member.client().getKVClient();
        var key = bytes("short/" + member.name());
        Waiting.until("the key of an expired lease is gone", () -> get(keys.get(key)), read -> read.getCount() == 0);
    }

    static void put(MixedMember member, String key, String value) throws Exception {
        get(member.client().getKVClient().put(bytes(key), bytes(value)));
    }

    static String value(MixedMember member, String key) throws Exception {
        return get(member.client().getKVClient().get(bytes(key)))
                .getKvs()
                .get(0)
                .getValue()
                .toString(UTF_8);
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
