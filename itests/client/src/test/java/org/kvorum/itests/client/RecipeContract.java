// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.itests.client.ClientContract.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.Codec;
import org.kvorum.api.client.ConnectionState;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.client.recipe.CompareAndSet;
import org.kvorum.client.recipe.DistributedReadWriteLock;
import org.kvorum.client.recipe.DistributedSemaphore;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.PrefixCache;
import org.kvorum.client.recipe.ServiceDiscovery;
import org.kvorum.client.recipe.Stm;
import org.kvorum.itests.support.FreePorts;

/** The recipes, the connection state, the interceptors and the blocking watch. */
abstract class RecipeContract extends ServerPerTest {
    static final Codec<Integer> NUMBER = Codec.text(String::valueOf, Integer::valueOf);

    @Test
    void aJobRunsOnlyWhileItsClientLeads() throws Exception {
        var relay = relay();
        var runs = new LinkedBlockingQueue<HeldLock>();
        var stops = new LinkedBlockingQueue<Boolean>();
        var candidacy = closing(new Election(connect(relay.url()), "job")
                .whileLeader("me", Duration.ofSeconds(6), leadership -> {
                    runs.add(leadership);
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        stops.add(Thread.currentThread().isVirtual());
                    }
                }));

        direct.leases().revoke(runs.take().lease()).join();
        assertThat(stops.take()).isTrue();

        runs.take();
        relay.cut();
        stops.take();
        assertThat(candidacy.isLeader()).isFalse();
        relay.heal();

        runs.take();
        candidacy.release().join();
        assertThat(stops).hasSize(1);
        assertThat(count("job/")).isZero();
    }

    @Test
    void aJobThatEndsLetsTheNextCandidateLead() throws Exception {
        var ran = new LinkedBlockingQueue<String>();
        var next = new CountDownLatch(1);
        closing(new Election(direct, "job").whileLeader("first", FOREVER, _ -> {
            ran.add("first");
            next.await();
        }));
        ran.take();
        closing(new Election(direct, "job").whileLeader("second", FOREVER, _ -> ran.add("second")));
        await(() -> count("job/") == 2);

        next.countDown();

        assertThat(List.of(ran.take(), ran.take())).containsExactly("second", "first");
    }

    @Test
    void anIdleClientReportsAnOutage() throws Exception {
        var relay = relay();
        var client = connect(relay.url());
        var states = new LinkedBlockingQueue<ConnectionState>();
        var _ = client.namespace("n/").onConnectionState(states::add);
        assertThat(states.take()).isEqualTo(ConnectionState.CONNECTING);
        await(() -> states.poll() == ConnectionState.CONNECTED);

        relay.freeze();
        assertThat(states.take()).isEqualTo(ConnectionState.DISCONNECTED);
        relay.heal();
        assertThat(states.take()).isEqualTo(ConnectionState.CONNECTED);

        client.close();
        await(() -> states.poll() == ConnectionState.CLOSED);
        assertThat(client.connectionState()).isEqualTo(ConnectionState.CLOSED);
    }

    @Test
    void cachesAreStaleFromAnOutageUntilTheyHaveCaughtUp() throws Exception {
        var relay = relay();
        var client = connect(relay.url());
        var cache = closing(PrefixCache.open(client, "conf/").join());
        var quiet = closing(ServiceDiscovery.open(client, "api").join());
        assertThat(List.of(cache.isStale(), quiet.isStale())).containsOnly(false);

        relay.cut();
        kv.put("conf/a", "new").join();
        await(() -> cache.isStale() && quiet.isStale());
        relay.heal();

        await(() -> !cache.isStale());
        assertThat(cache.get("conf/a")).isPresent();
        await(() -> !quiet.isStale());
        cache.close();
        assertThat(cache.isStale()).isTrue();
    }

    @Test
    void aMemberWithoutAQuorumCountsAsAnOutage() throws Exception {
        var cache = closing(PrefixCache.open(direct, "conf/").join());

        direct.cluster()
                .addMember(List.of("http://127.0.0.1:" + FreePorts.of(1)[0]))
                .join();

        await(() -> direct.connectionState() == ConnectionState.DISCONNECTED);
        assertThat(cache.isStale()).isTrue();
        if (!isEtcd()) {
            await(() -> server.embedded().client().connectionState() == ConnectionState.DISCONNECTED);
        }
    }

    @Test
    void aCacheWaitsForARevision() throws Exception {
        var cache = closing(PrefixCache.open(direct, "conf/").join());
        for (int i = 0; i < 200; i++) {
            cache.awaitRevision(direct.sync().put("conf/n", i, NUMBER).revision())
                    .join();
            assertThat(cache.get("conf/n", NUMBER)).contains(i);
        }

        long elsewhere = kv.put("other", "").join().revision();
        cache.awaitRevision(elsewhere).join();
        assertThat(cache.revision()).isEqualTo(elsewhere);

        var future = cache.awaitRevision(elsewhere + 1);
        cache.close();
        assertThat(ClientContract.failure(future).code()).isEqualTo(ErrorCode.CLIENT_CLOSED);
    }

    @Test
    void aCacheThatHasReachedARevisionDoesNotGoBack() throws Exception {
        var proceed = new CompletableFuture<Void>();
        var opened = new CompletableFuture<PrefixCache>();
        var seen = new LinkedBlockingQueue<String>();
        var cache = closing(PrefixCache.open(direct, "conf/", (_, events) -> {
                    proceed.join();
                    var event = events.getFirst();
                    seen.add(event.keyText() + " " + event.previous().isPresent() + " "
                            + opened.join().entries().size());
                })
                .join());
        opened.complete(cache);
        kv.put("conf/a", "").join();
        kv.put("conf/brief", "").join();

        cache.awaitRevision(kv.delete(Delete.key("conf/brief")).join().revision())
                .join();
        proceed.complete(null);

        assertThat(List.of(seen.take(), seen.take(), seen.take()))
                .containsExactly("conf/a false 1", "conf/brief false 1", "conf/brief true 1");
    }

    @Test
    void interceptorsSeeEachCallAndSetHeaders() throws Exception {
        direct.auth().addUser("root", "secret").join();
        direct.auth().grantRole("root", "root").join();
        direct.auth().enable().join();
        var context = ScopedValue.<String>newInstance();
        var seen = new CopyOnWriteArrayList<String>();
        var client = closing(builder(server.url())
                .interceptor(call -> call.onEnd(status -> seen.add(call.method() + " " + status)))
                .interceptor(call -> call.setHeader("bad", "line\nbreak"))
                .interceptor(call -> {
                    if (context.isBound()) {
                        call.setHeader("Authorization", context.get());
                    }
                })
                .connect());

        var without = ClientContract.failure(client.keyValue().put("k", "v"));
        var with = ClientContract.failure(
                ScopedValue.where(context, "wrong").call(() -> client.keyValue().put("k", "v")));
        client.watch().watch(WatchRequest.key("k"), (_, _) -> {}).ended().join();

        assertThat(without.code()).isEqualTo(ErrorCode.USER_EMPTY);
        assertThat(with.code()).isEqualTo(ErrorCode.INVALID_AUTH_TOKEN);
        assertThat(seen).startsWith("etcdserverpb.KV/Put INVALID_ARGUMENT", "etcdserverpb.KV/Put UNAUTHENTICATED");
        await(() -> seen.contains("etcdserverpb.Watch/Watch CANCELED"));
    }

    @Test
    void aTransactionRunsAgainAfterAConflictOrACompaction() throws Exception {
        var sync = direct.sync();
        sync.put("a", 1, NUMBER);
        var runs = new AtomicInteger();

        int sum = Stm.call(direct, txn -> {
            int a = txn.get("a", NUMBER).orElseThrow();
            if (runs.incrementAndGet() <= 2) {
                long revision = sync.put("b", runs.get(), NUMBER).revision();
                if (runs.get() == 2) {
                    kv.compact(revision, true).join();
                }
            }
            int b = txn.get("b", NUMBER).orElse(0);
            txn.put("sum", 0, NUMBER);
            txn.put("sum", a + b, NUMBER);
            txn.delete("a");
            assertThat(txn.get("a")).isEmpty();
            return txn.get("sum", NUMBER).orElseThrow();
        });

        assertThat(runs).hasValue(3);
        assertThat(sync.get("sum", NUMBER)).contains(3).contains(sum);
        assertThat(sync.get("a")).isEmpty();
    }

    @Test
    void aTransactionThatFailsWritesNothing() throws Exception {
        var lock = direct.locks().lock("lock").join();
        Stm.Action guarded = txn -> {
            txn.require(lock.condition());
            txn.put("n", txn.get("n", NUMBER).orElse(0) + 1, NUMBER);
        };
        Stm.run(direct, guarded);
        lock.release().join();

        assertThatThrownBy(() -> Stm.run(direct, guarded)).hasMessageContaining("required condition");
        assertThatThrownBy(() -> Stm.run(direct, txn -> {
                    txn.put("n", "text");
                    txn.get("n", NUMBER);
                }))
                .isInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> Stm.call(direct, txn -> txn).delete("n")).hasMessageContaining("has ended");
        assertThat(CompareAndSet.update(kv, "n", NUMBER, old -> old.orElseThrow() + 1)
                        .join())
                .isEqualTo(2);
    }

    @Test
    void queuedUpdatesFailTogetherInAnOutage() throws Exception {
        var relay = relay();
        relay.cut();
        var far = closing(builder(relay.url()).timeout(Duration.ofSeconds(2)).connect());

        // One after another, they would outlast the test.
        var updates = all(1000, _ -> CompareAndSet.update(far.keyValue(), "k", _ -> "v"));

        assertThat(ClientContract.failure(updates).isIndeterminate()).isFalse();
    }

    @Test
    void readersShareALockAndWritersDoNotStarve() throws Exception {
        var lock = new DistributedReadWriteLock(direct.namespace("n/"), "rw", FOREVER);
        var first = lock.readLock().join();
        var second = lock.tryReadLock(Duration.ZERO).join().orElseThrow();
        assertThat(lock.tryWriteLock(Duration.ZERO).join()).isEmpty();
        await(() -> count("n/rw/") == 2);
        var writing = lock.writeLock();
        await(() -> count("n/rw/write/") == 1);
        var reading = lock.readLock();
        await(() -> count("n/rw/read/") == 3);

        second.release().join();
        assertThat(writing).isNotDone();
        first.close();
        var writer = writing.join();
        assertThat(kv.txn(Txn.when()).thenApply(_ -> reading.isDone()).join()).isFalse();
        writer.close();

        assertThat(List.of(second.revision(), writer.revision(), reading.join().revision()))
                .isSorted();
        reading.join().release().join();
        direct.locks().lock("n/rw").join();
        assertThat(lock.tryReadLock(Duration.ZERO).join()).isEmpty();
    }

    @Test
    void aSemaphorePassesOnAnyReleasedPermit() throws Exception {
        var semaphore = new DistributedSemaphore(direct, "pool", 3, FOREVER);
        var permits = new ArrayList<HeldLock>();
        for (int i = 0; i < 3; i++) {
            permits.add(semaphore.tryAcquire(Duration.ZERO).join().orElseThrow());
        }
        assertThat(semaphore.tryAcquire(Duration.ZERO).join()).isEmpty();
        await(() -> count("pool/") == 3);

        for (int released : new int[] {0, 1, 2}) {
            var fourth = semaphore.acquire();
            await(() -> count("pool/") == 4);
            assertThat(fourth).isNotDone();
            permits.remove(released).close();
            permits.add(fourth.join());
        }
        assertThatThrownBy(() -> new DistributedSemaphore(direct, "pool", 0, FOREVER))
                .hasMessageContaining("at least one");
    }

    @Test
    void aSlowReaderOfAWatchMissesNothingAndHoldsNoThread() throws Exception {
        var relay = relay();
        var client = closing(builder(relay.url())
                .executor(closing(Executors.newSingleThreadExecutor()))
                .connect());
        var slow = client.sync().watch(WatchRequest.prefix("big/"));
        var behind = closing(client.sync().watch(WatchRequest.prefix("big/")));
        assertThat(slow.poll(Duration.ofMillis(1))).isEmpty();
        var written = new ArrayList<Long>();
        for (int i = 0; i < 20; i++) {
            written.add(kv.put("big/" + i, "x".repeat(300_000)).join().revision());
        }
        await(() -> relay.streams() == 0);

        var read = new ArrayList<Long>();
        for (var changes : slow) {
            read.add(changes.revision());
            if (read.size() == written.size()) {
                slow.close();
            }
        }
        assertThat(read).isEqualTo(written);

        kv.compact(written.getLast(), true).join();
        read.clear();
        assertThatThrownBy(() -> behind.forEach(changes -> read.add(changes.revision())))
                .isInstanceOfSatisfying(
                        KvorumException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.COMPACTED));
        assertThat(read).isEqualTo(written.subList(0, 4));
    }
}
