// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.itests.client.ClientContract.await;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnCondition;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.recipe.Candidacy;
import org.kvorum.client.recipe.CompareAndSet;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.ServiceDiscovery;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.Relay;

/** Code that looks right does what it seems to do. */
abstract class NaturalCodeContract extends ServerPerTest {
    @Test
    void aTransactionKeepsTheOperationsOfAllCalls() {
        var transfer = Txn.when(TxnCondition.absent("debit"))
                .then(Put.of("debit", "1"))
                .otherwise(Get.key("debit"))
                .then(Put.of("credit", "2"))
                .otherwise(Get.key("credit"));

        assertThat(kv.txn(transfer).join().results()).hasSize(2);
        var again = kv.txn(transfer).join();
        assertThat(again.entries(0).getFirst().text()
                        + again.entries(1).getFirst().text())
                .isEqualTo("12");
    }

    @Test
    void updatesThroughADecoratorShareTheirThreads() {
        var decorator = (KvClient) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {KvClient.class},
                (proxy, method, arguments) -> method.invoke(kv, arguments));
        var threads = new HashSet<Thread>();
        int updates = 100;

        for (int i = 0; i < updates; i++) {
            var attached = new CompletableFuture<Void>();
            var thread = new CompletableFuture<Thread>();
            var _ = CompareAndSet.update(decorator, Bytes.utf8("key"), old -> {
                        attached.join();
                        return Bytes.EMPTY;
                    })
                    .whenComplete((_, failure) -> thread.complete(Thread.currentThread()));
            attached.complete(null);
            threads.add(thread.join());
        }

        assertThat(kv.get("key").join().map(KvEntry::version)).contains((long) updates);
        assertThat(threads).hasSizeLessThan(updates);
    }

    @Test
    void aSecondCallThatWouldDropTheFirstIsRefused() {
        var file = Path.of("ca.pem");
        assertThatThrownBy(() -> builder("a:1").endpoints("b:1")).hasMessageContaining("one call");
        assertThatThrownBy(() -> builder("a:1").trustedCa(file).trustedCa(Path.of("b.pem")))
                .hasMessageContaining("one file");
        assertThatThrownBy(() -> builder("a:1").user("u", "p").token("t")).hasMessageContaining("user or a token");
        assertThatThrownBy(() -> builder("a:1").token("t").user("u", "p")).hasMessageContaining("user or a token");
        assertThatThrownBy(() -> WatchRequest.key("k").putsOnly().deletesOnly()).hasMessageContaining("both");
        assertThatThrownBy(() -> WatchRequest.key("k").deletesOnly().putsOnly()).hasMessageContaining("both");

        // A builder that has made a client may make the next one, for another cluster.
        var reused = builder("a:1");
        reused.connect().close();
        closing(reused.endpoints(server.url()).connect())
                .keyValue()
                .put("k", "v")
                .join();
    }

    /** Works inside {@code elected}, in its first term. */
    private abstract static class BlockingListener implements Candidacy.Listener {
        final BlockingQueue<HeldLock> terms = new LinkedBlockingQueue<>();
        final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        private final AtomicBoolean worked = new AtomicBoolean();

        abstract void work() throws InterruptedException;

        @Override
        public void elected(HeldLock leadership) {
            terms.add(leadership);
            try {
                if (!worked.getAndSet(true)) {
                    work();
                    calls.add("returned");
                }
            } catch (InterruptedException e) {
                calls.add("interrupted");
            }
        }

        @Override
        public void deposed() {
            calls.add("deposed");
        }
    }

    @Test
    void aJobInsideElectedIsInterruptedByTheLoss() throws Exception {
        var listener = new BlockingListener() {
            @Override
            void work() throws InterruptedException {
                new CountDownLatch(1).await();
            }
        };
        closing(new Election(direct, "job").campaign("me", FOREVER, listener));

        direct.leases().revoke(listener.terms.take().lease()).join();

        assertThat(listener.terms.take().isHeld()).isTrue();
        assertThat(listener.calls).contains("interrupted").endsWith("deposed");
    }

    @Test
    void aJobInsideElectedThatIgnoresInterruptsIsDeposed() throws Exception {
        var stop = new CompletableFuture<Void>();
        var listener = new BlockingListener() {
            @Override
            void work() {
                stop.join();
            }
        };
        closing(new Election(direct, "job").campaign("me", FOREVER, listener));

        direct.leases().revoke(listener.terms.take().lease()).join();

        assertThat(listener.calls.take()).isEqualTo("deposed");
        assertThat(listener.terms).isEmpty();
        stop.complete(null);
        listener.terms.take();
        // It may have started a worker after the first notice.
        assertThat(listener.calls).containsExactly("returned", "deposed");
    }

    @Test
    void blockedListenersAndStagesDelayNoLoss() throws Exception {
        var never = new CompletableFuture<Void>();
        var threads = closing(Executors.newSingleThreadExecutor());
        closing(() -> never.complete(null));
        var client = closing(builder(server.url()).executor(threads).connect());
        var lease = client.leases().hold(Duration.ofSeconds(10)).join();
        var lock = client.locks().lock(LockRequest.of("lock").ttl(FOREVER)).join();
        var listener = new BlockingListener() {
            @Override
            void work() {}
        };
        closing(new Election(client, "job").campaign("me", FOREVER, listener));
        long leadership = listener.terms.take().lease();
        assertThat(listener.calls.take()).isEqualTo("returned");
        threads.execute(never::join);
        var told = new CountDownLatch(4);
        for (var lost : List.of(lease.lost(), lease.lost(), lock.lost(), lock.lost())) {
            var _ = lost.thenRun(() -> {
                told.countDown();
                never.join();
            });
        }

        for (long id : List.of(lease.id(), lock.lease(), leadership)) {
            direct.leases().revoke(id).join();
        }

        told.await();
        assertThat(listener.calls.take()).isEqualTo("deposed");
    }

    @Test
    @SuppressWarnings("try") // the candidacy is only held
    void closingTheClientFinishesAResignation() throws Exception {
        var elected = new CountDownLatch(1);
        var slow = new Candidacy.Listener() {
            @Override
            public void elected(HeldLock leadership) {
                elected.countDown();
            }

            @Override
            public void deposed() {
                LockSupport.parkNanos(20_000_000);
            }
        };
        try (var client = builder(server.url()).connect();
                var candidacy = new Election(client, "job").campaign("me", FOREVER, slow)) {
            elected.await();
        }

        await(() -> count("job/") == 0);
    }

    @Test
    void discoveryFindsOnlyTheInstancesOfItsService() throws Exception {
        var changes = new LinkedBlockingQueue<List<String>>();
        var api = closing(ServiceDiscovery.open(direct, "api", changes::add).join());
        ServiceDiscovery.register(direct, "api/v2", "v2:80", FOREVER).join();
        // Go's clients choose their keys.
        kv.put("api/v2/node2", "{\"Addr\":\"go-v2:80\"}").join();
        kv.put("api/node1", "{\"Addr\":\"go:80\"}").join();
        ServiceDiscovery.register(direct, "api", "unix:///run/api", FOREVER).join();
        ServiceDiscovery.register(direct, "api", "v2/path", FOREVER).join();

        assertThat(changes.take()).containsExactly("go:80");
        await(() -> api.addresses().contains("v2/path"));
        assertThat(api.addresses()).containsExactly("go:80", "unix:///run/api", "v2/path");
        assertThat(closing(ServiceDiscovery.open(direct, "api/v2").join()).instances())
                .extracting(ServiceDiscovery.Instance::address)
                .containsExactly("go-v2:80", "v2:80");
    }

    /**
     * A quiet watch is behind a compaction, and another one is ahead of the cluster. etcd reports no progress on a
     * stream with such a watch.
     */
    @Test
    void clientsSpreadAgainAfterARollingRestartWithoutAGap() throws Exception {
        var members = List.of(relay(), relay(), relay());
        var clients = new ArrayList<KvorumClient>();
        var leases = new ArrayList<HeldLease>();
        var heard = new ArrayList<List<String>>();
        var watches = new ArrayList<Watch.Watching>();
        // The state after a rolling restart: all clients use the member that came back first.
        members.get(1).cut();
        members.get(2).cut();
        for (int i = 0; i < 60; i++) {
            var client = connect(members.stream().map(Relay::url).toArray(String[]::new));
            var values = new CopyOnWriteArrayList<String>();
            for (var request : List.of(
                    WatchRequest.key("busy"),
                    WatchRequest.key("quiet"),
                    WatchRequest.key("later").from(1L << 40))) {
                var watching = client.watch()
                        .watch(
                                request,
                                (_, events) ->
                                        values.add(events.getFirst().entry().text()));
                watching.created().join();
                watches.add(watching);
            }
            clients.add(client);
            heard.add(values);
            leases.add(client.leases().hold(Duration.ofSeconds(30)).join());
        }
        var written = new ArrayList<String>();
        Runnable write = () -> {
            written.add("" + written.size());
            kv.put("busy", written.getLast()).join();
        };
        write.run();
        write.run();
        kv.compact(kv.put("other", "").join().revision(), true).join();
        members.forEach(Relay::heal);

        // With 60 clients, a member has fewer than 3 in one of 20 million runs.
        Await.every(100).until(() -> {
            write.run();
            return members.stream().allMatch(member -> member.streams() >= 3)
                    && members.getFirst().streams() <= 45;
        });

        var calls = members.stream().map(Relay::calls).toList();
        clients.forEach(client -> client.keyValue().get("busy").join());
        for (int i = 0; i < members.size(); i++) {
            assertThat(members.get(i).calls()).isGreaterThan(calls.get(i));
        }
        await(() -> heard.stream().allMatch(values -> values.size() >= written.size()));
        assertThat(heard).containsOnly(written);
        assertThat(watches).noneMatch(watching -> watching.ended().isDone());
        assertThat(leases).allMatch(HeldLease::isHeld);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 40})
    void contendedUpdatesCostFewRaftEntries(int clientCount) {
        int updates = 400;
        var clients = IntStream.range(0, clientCount)
                .mapToObj(_ -> connect(server.url()))
                .toList();
        long before = direct.maintenance().status(server.url()).join().raftIndex();

        all(
                        updates,
                        i -> CompareAndSet.update(
                                clients.get(i % clientCount).namespace("n/").keyValue(),
                                "counter",
                                old -> "" + (Integer.parseInt(old.orElse("0")) + 1)))
                .join();

        assertThat(kv.get("n/counter").join().map(KvEntry::text)).contains("" + updates);
        assertThat(direct.maintenance().status(server.url()).join().raftIndex() - before)
                .isLessThanOrEqualTo(5L * updates);
    }
}
