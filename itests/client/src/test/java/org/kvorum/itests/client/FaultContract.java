// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.itests.client.ClientContract.await;
import static org.kvorum.itests.client.ClientContract.failure;

import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.recipe.Candidacy;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.PrefixCache;
import org.kvorum.client.recipe.ServiceDiscovery;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.itests.support.Relay;

/** After a fault, the client works again, holds nothing that was abandoned, and lets nothing slow block the rest. */
abstract class FaultContract extends ServerPerTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final LockRequest LOCK = LockRequest.of("lock").ttl(FOREVER);

    private final Heard heard = new Heard();

    /** Returns a client that uses the first relay, and can fail over to the second. */
    private KvorumClient connectPreferring(Relay first, Relay second) {
        second.cut();
        var client = connect(first.url(), second.url());
        client.keyValue().get("k").join();
        second.heal();
        return client;
    }

    private static boolean succeeds(CompletableFuture<?> call) {
        return call.handle((result, failure) -> failure == null).join();
    }

    @Test
    @Needs(Program.ETCD)
    void recipesWorkAgainAfterARestoreWithAnotherClusterId() throws Exception {
        var relay = relay();
        var far = connect(relay.url());
        var discovery = ServiceDiscovery.open(far, "web").join();
        ServiceDiscovery.register(far, "web", "old:80", TTL).join();
        var terms = new LinkedBlockingQueue<String>();
        var candidacy = new Election(far, "election").campaign("me", TTL, recording(terms));
        assertThat(terms.take()).isEqualTo("elected");
        var lock = far.locks().lock(LockRequest.of("lock").ttl(TTL)).join();

        // It has the leases and keys of the locks, so they stay held if the client keeps renewing them.
        var snapshot = directory.resolve("snapshot.db");
        try (var out = Files.newOutputStream(snapshot)) {
            direct.maintenance().snapshot(server.url(), out).join();
        }
        ServiceDiscovery.register(far, "web", "new:80", TTL).join();
        kv.put("web/lost:80", "{\"Addr\":\"lost:80\"}").join();
        await(() -> discovery.addresses().size() == 3);
        relay.cut();
        var restored = closing(Server.restored(isEtcd(), directory.resolve("restored"), snapshot));
        relay.leadTo(restored.url());
        relay.heal();

        lock.lost().get();
        assertThat(List.of(terms.take(), terms.take())).containsExactly("deposed", "elected");
        var other = connect(restored.url());
        other.locks().lock(LOCK).get();
        await(() -> discovery.addresses().equals(List.of("new:80", "old:80")));
        assertThat(new Election(other, "election").leader().join().map(KvEntry::text))
                .contains("me");
        assertThat(candidacy.ended()).isNotDone();
    }

    private static Candidacy.Listener recording(BlockingQueue<String> terms) {
        return new Candidacy.Listener() {
            @Override
            public void elected(HeldLock leadership) {
                terms.add("elected");
            }

            @Override
            public void deposed() {
                terms.add("deposed");
            }
        };
    }

    @Test
    void shortReadsReplaceTheOnlyConnectionIfItIsHalfOpen() throws Exception {
        var relay = relay();
        // Without pings, only the reads can find out.
        var far = closing(builder(relay.url())
                .timeout(Duration.ofSeconds(2))
                .keepAlive(Duration.ZERO, Duration.ofSeconds(5))
                .connect());
        await(() -> succeeds(far.keyValue().get("k")));
        relay.forget();

        assertThat(failure(far.keyValue().get("k")).isRetryable()).isTrue();
        await(() -> succeeds(far.keyValue().get("k")));
        await(() -> relay.connections() == 1);
    }

    @Test
    void readsThatTheCallerGivesUpAlsoReplaceAHalfOpenConnection() throws Exception {
        var relay = relay();
        var far = closing(builder(relay.url())
                .keepAlive(Duration.ZERO, Duration.ofSeconds(2))
                .connect());
        far.keyValue().get("k").join();
        relay.forget();

        await(() -> succeeds(far.keyValue().get("k").orTimeout(1, TimeUnit.SECONDS)));
    }

    @Test
    void pingsFindAHalfOpenConnectionThatHasOnlyAWatch() throws Exception {
        var relay = relay();
        var far = closing(builder(relay.url())
                .keepAlive(Duration.ofSeconds(10), Duration.ofSeconds(1))
                .connect());
        far.watch().watch(WatchRequest.key("k"), heard).created().join();
        relay.forget();
        var unknown = far.keyValue().put("other", "v");
        kv.put("k", "v").join();

        heard.expect("k=v");
        assertThat(failure(unknown)).hasMessageContaining("keepalive ping within 1s");
        assertThat(failure(unknown).isIndeterminate()).isTrue();
    }

    @Test
    @Tag("full")
    void aLeaseSurvivesAHalfOpenConnection() throws Exception {
        var relay = relay();
        var lease = connect(relay.url()).leases().hold(TTL).join();
        int calls = relay.calls();
        relay.forget();

        await(() -> relay.calls() > calls + 2 || !lease.isHeld());
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    @Tag("full")
    void eachAddressOfANameIsAMember() throws Exception {
        int port = FreePorts.of("127.0.0.11", 1)[0];
        var members = new ArrayList<Relay>();
        for (var address : List.of("127.0.0.11", "127.0.0.12", "127.0.0.13")) {
            members.add(closing(new Relay(server.url(), address, port)));
        }
        // The name is in src/test/hosts.
        var far = connect("members.test:" + port);
        var lease = far.leases().hold(TTL).join();
        await(() -> members.stream().allMatch(member -> member.connections() == 1));

        while (members.size() > 1) {
            var used =
                    members.stream().max(Comparator.comparingInt(Relay::calls)).orElseThrow();
            members.remove(used);
            int calls = members.stream().mapToInt(Relay::calls).sum();
            used.freeze();
            await(() -> members.stream().mapToInt(Relay::calls).sum() > calls + 1 || !lease.isHeld());
        }
        far.keyValue().put("k", "v").join();
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void keepsAnEndpointWhileTheAdvertisedNameDoesNotResolve() throws Exception {
        var hidden = closing(new Server(
                isEtcd(),
                directory.resolve("hidden"),
                "http://127.0.0.1:PORT",
                "advertise-client-urls",
                "http://member.invalid:2379"));
        var relay = closing(new Relay(hidden.url()));
        var far = closing(
                builder(relay.url()).syncEndpoints(Duration.ofMillis(20)).connect());
        await(() -> relay.calls() > 10);
        far.keyValue().put("k", "v").join();

        relay.cut();
        await(() -> relay.accepted() > 3);
        relay.heal();
        assertThat(far.keyValue().get("k").join()).isPresent();
    }

    @Test
    void aLockIsNotTakenAfterItsCallerHasStoppedWaiting() throws Exception {
        var holder = direct.locks().lock(LOCK).join();
        var far = connect(server.url());
        List<Consumer<CompletableFuture<HeldLock>>> ways = List.of(
                attempt -> assertThatThrownBy(() -> attempt.get(500, TimeUnit.MILLISECONDS))
                        .isInstanceOf(TimeoutException.class),
                attempt -> {
                    Thread.currentThread().interrupt();
                    assertThatThrownBy(attempt::get).isInstanceOf(InterruptedException.class);
                },
                attempt -> assertThatThrownBy(
                                () -> attempt.thenApply(HeldLock::key).get(1, TimeUnit.MILLISECONDS))
                        .isInstanceOf(TimeoutException.class),
                attempt -> assertThat(succeeds(attempt.orTimeout(1, TimeUnit.MILLISECONDS)))
                        .isFalse(),
                attempt -> attempt.cancel(true));
        for (var giveUp : ways) {
            var attempt = far.locks().lock(LOCK);
            await(() -> count("lock/") == 2);
            giveUp.accept(attempt);
            await(() -> count("lock/") == 1);
        }
        assertThat(far.locks().tryLock(LOCK, Duration.ofMillis(500)).join()).isEmpty();

        holder.release().join();
        await(() -> count("lock/") == 0 && direct.leases().all().join().isEmpty());
    }

    @Test
    void aLockThatIsAbandonedAtASilentMemberIsNotHeld() throws Exception {
        var relay = relay();
        var far = connect(relay.url());
        var lease = far.leases().hold(FOREVER).join();
        relay.loseAnswers();
        var attempt = far.locks().lock(LOCK.lease(lease));
        await(() -> count("lock/") == 1);
        relay.forget();
        relay.heal();
        assertThatThrownBy(() -> attempt.get(500, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

        direct.locks().lock(LOCK).get();
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void closingALockAtASilentMemberReleasesItThroughAnother() throws Exception {
        for (boolean ownLease : List.of(true, false)) {
            var silent = relay();
            var far = connectPreferring(silent, relay());
            var lock = far.locks()
                    .lock(
                            ownLease
                                    ? LOCK
                                    : LOCK.lease(far.leases().hold(FOREVER).join()))
                    .join();
            silent.freeze();
            lock.close();

            direct.locks().lock(LOCK).get().release().join();
        }
    }

    @Test
    void closingALockWithoutAConnectionReleasesItLater() throws Exception {
        var relay = relay();
        // The releases must time out, but not the first calls to a new server on a busy machine.
        var far = closing(builder(relay.url()).timeout(TTL).connect());
        var lease = far.leases().hold(FOREVER).join();
        var locks = List.of(
                far.locks().lock(LOCK).join(),
                far.locks().lock(LockRequest.of("lock2").lease(lease)).join());
        relay.cut();
        var releases = locks.stream().map(HeldLock::release).toList();
        assertThat(releases).noneMatch(FaultContract::succeeds);
        relay.heal();

        await(() -> count("lock") == 0);
    }

    @Test
    void aWriteMayWaitInAStageOfAWatch() throws Exception {
        direct.watch()
                .watch(WatchRequest.key("k"), heard)
                .created()
                .thenApply(created -> kv.put("k", "v").join())
                .get();
        heard.expect("k=v");
    }

    @Test
    void aWatchAtASilentMemberDoesNotBlockWrites() throws Exception {
        var silent = relay();
        var far = connectPreferring(silent, relay());
        silent.loseAnswers();
        int calls = silent.calls();
        var watch = far.watch().watch(WatchRequest.key("k"), heard);
        await(() -> silent.calls() > calls);

        // The write is sent although the watch has no response, and the watch still reports it later.
        var unused = far.keyValue().put("other", "v");
        await(() -> count("other") == 1);
        silent.freeze();
        watch.created().get();
        far.keyValue().put("k", "v").join();
        heard.expect("k=v");
    }

    @Test
    void manyWatchesFitIntoFewStreams() throws Exception {
        var relay = relay();
        relay.limitStreams(128);
        var far = connect(relay.url());
        var lease = far.leases().hold(TTL).join();
        var notified = new CountDownLatch(2000);

        var watches = all(
                2000,
                i -> far.watch()
                        .watch(WatchRequest.key("k"), (revision, events) -> notified.countDown())
                        .created());
        all(500, i -> far.keyValue().put("other/" + i, "v")).get();
        far.keyValue().put("k", "v").get();
        watches.get();
        notified.await();

        assertThat(lease.isHeld()).isTrue();
        assertThat(relay.excessCalls()).isZero();
    }

    @Test
    void worksWithOneStreamPerConnection() throws Exception {
        var relay = relay();
        relay.limitStreams(1);
        var far = connect(relay.url());
        var lock = far.locks().lock(LOCK).join();
        far.watch().watch(WatchRequest.key("k"), heard);
        all(20, i -> far.keyValue().put("other/" + i, "v")).get();
        far.keyValue().put("k", "v").get();

        heard.expect("k=v");
        lock.release().get();
        assertThat(relay.excessCalls()).isZero();
    }

    @Test
    @Tag("full")
    void largeWritesOnASlowLinkDoNotStarveALease() throws Exception {
        var relay = relay();
        relay.throttle(1 << 20);
        var far = connect(relay.url());
        var lease = far.leases().hold(TTL).join();
        var value = Bytes.wrap(new byte[1 << 20]);

        // They take longer than the TTL.
        var writes = all(16, i -> far.keyValue().put(Bytes.utf8("large"), value));
        far.keyValue().put("small", "v").get();
        assertThat(writes).isNotDone();
        writes.get();

        assertThat(lease.isHeld()).isTrue();
        assertThat(direct.leases().all().join()).containsExactly(lease.id());
    }

    @Test
    void goAwayFailsNoCallAndRepeatsNoWrite() throws Exception {
        var relay = relay();
        var far = connect(relay.url());
        var lock = far.locks().lock(LOCK).join();
        var versions = new LinkedBlockingQueue<Long>();
        var watch = far.watch()
                .watch(
                        WatchRequest.key("k"),
                        (revision, events) -> versions.add(events.get(0).entry().version()));

        for (int round = 0; round < 10; round++) {
            var writes = all(20, i -> {
                if (i == 10) {
                    relay.goAway();
                }
                return far.keyValue().put("k", "v");
            });
            writes.get();
        }

        for (long version = 1; version <= 200; version++) {
            assertThat(versions.take()).isEqualTo(version);
        }
        assertThat(kv.get("k").join().map(KvEntry::version)).contains(200L);
        assertThat(relay.accepted()).isGreaterThan(5);
        assertThat(lock.isHeld()).isTrue();
        watch.close();
        lock.release().join();
        await(() -> relay.connections() == 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GOAWAY", "stream limit"})
    void aReplacedConnectionStaysOpenUntilItsLastWatchEnds(String cause) throws Exception {
        var relay = relay();
        relay.limitStreams(cause.equals("GOAWAY") ? 0 : 2);
        var far = connect(relay.url());
        var watch = far.watch().watch(WatchRequest.key("k"), heard);
        watch.created().get();
        if (cause.equals("GOAWAY")) {
            relay.goAway();
        }
        far.leases().hold(TTL).get();
        far.keyValue().put("k", "v").get();
        heard.expect("k=v");
        await(() -> relay.connections() == 2);

        watch.close();
        await(() -> relay.connections() == 1);
    }

    @Test
    void blockedListenersStallNoOtherCache() throws Exception {
        var unblocked = new CompletableFuture<Void>();
        closing(() -> unblocked.complete(null));
        // more than the common pool has threads
        int count = Math.min(Runtime.getRuntime().availableProcessors() + 1, 32);
        var blocked = new CountDownLatch(count);
        all(
                        count,
                        i -> PrefixCache.open(direct, "k", (revision, events) -> {
                            blocked.countDown();
                            unblocked.join();
                        }))
                .get();
        kv.put("k", "1").join();
        blocked.await();

        var cache = PrefixCache.open(direct, "k", heard).get();
        kv.put("k", "2").get();
        heard.expect("k=1", "k=2 was 1");
        assertThat(cache.get("k").map(KvEntry::text)).contains("2");
    }

    @Test
    void blockedCodeTakesABoundedNumberOfThreadsAndDelaysNoRenewal() throws Exception {
        var relay = relay();
        var far = connect(relay.url());
        var lease = far.leases().hold(TTL).join();
        var unblocked = new CompletableFuture<Void>();
        closing(() -> unblocked.complete(null));
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        var finished = new CountDownLatch(400);
        Runnable block = () -> {
            threads.add(Thread.currentThread());
            unblocked.join();
            finished.countDown();
        };
        all(
                        200,
                        i -> far.watch()
                                .watch(WatchRequest.key("k"), (revision, events) -> block.run())
                                .created())
                .get();

        // Without a connection, no read completes before it has its stage.
        relay.cut();
        await(() -> relay.accepted() > 1);
        var reads = all(200, i -> far.keyValue().get("k").thenRun(block));
        kv.put("k", "v").join();
        relay.heal();
        await(() -> threads.size() >= 128 && relay.calls() > 200);
        int calls = relay.calls();
        await(() -> relay.calls() > calls + 1);

        assertThat(threads).hasSize(128);
        assertThat(lease.isHeld()).isTrue();
        unblocked.complete(null);
        finished.await();
        reads.get();
    }

    @Test
    void futuresAndListenersRunOnTheExecutorOfTheApplication() throws Exception {
        var executor = Executors.newSingleThreadExecutor(task -> new Thread(task, "application"));
        closing(executor::shutdownNow);
        var relay = relay();
        relay.cut();
        var far = closing(builder(relay.url()).executor(executor).connect());
        var names = new LinkedBlockingQueue<String>();
        Runnable record = () -> names.add(Thread.currentThread().getName());

        far.watch().watch(WatchRequest.key("k").from(1), (revision, events) -> {
            far.keyValue().get("k").join();
            record.run();
        });
        var unused = far.keyValue().put("k", "v").thenRun(record);
        relay.heal();
        assertThat(List.of(names.take(), names.take())).containsOnly("application");

        // Nothing hangs if the application shuts down its executor first.
        executor.shutdown();
        far.keyValue().get("k").get(1, TimeUnit.HOURS);
        far.close();
        assertThat(failure(far.keyValue().get("k")).code()).isEqualTo(ErrorCode.CLIENT_CLOSED);
    }
}
