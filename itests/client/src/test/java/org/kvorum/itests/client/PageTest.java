// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Codec;
import org.kvorum.api.client.ConnectionState;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnCondition;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.client.ClusterAdmin;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.recipe.Candidacy;
import org.kvorum.client.recipe.CompareAndSet;
import org.kvorum.client.recipe.DistributedReadWriteLock;
import org.kvorum.client.recipe.DistributedSemaphore;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.PrefixCache;
import org.kvorum.client.recipe.ServiceDiscovery;
import org.kvorum.client.recipe.Stm;
import org.kvorum.itests.support.Await;

/** The code that docs/extend/client.md shows. */
@SuppressWarnings("try") // a registration is held and not asked anything
@Tag("full")
final class PageTest {
    private final Queue<String> measured = new ConcurrentLinkedQueue<>();
    private final Queue<KeyEvent> applied = new ConcurrentLinkedQueue<>();
    private Server server;

    @BeforeEach
    void start(@TempDir Path directory) {
        server = new Server(false, directory, "http://127.0.0.1:PORT");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void findsServices() throws Exception {
        var endpoints = server.url();
        var changes = new LinkedBlockingQueue<List<String>>();
        try (Client client = KvorumClient.connect(endpoints)) {
            // Each instance registers itself. If it crashes, its address expires after ten seconds.
            var ttl = Duration.ofSeconds(10);
            var me = ServiceDiscovery.register(client, "shop", "10.0.0.7:8080", ttl)
                    .join();

            // Each caller watches the live instances, and is notified of every change.
            var shop = ServiceDiscovery.open(client, "shop", changes::add).join();
            List<String> addresses = shop.addresses();

            // On a graceful shutdown, the address is removed immediately.
            me.close();
            assertThat(addresses).containsExactly("10.0.0.7:8080").isEqualTo(changes.take());
            assertThat(changes.take()).isEmpty();
        }
    }

    @Test
    void usesTheServices() throws Exception {
        var listener = new Heard();
        try (var client = KvorumClient.connect(server.url())) {
            var kv = client.keyValue();
            kv.put("conf/limit", "10").join();
            List<KvEntry> all = kv.get(Get.prefix("conf/").limit(100)).join().entries();
            var claim = Txn.when(TxnCondition.absent("owner")).then(Put.of("owner", "me"));
            boolean mine = kv.txn(claim).join().succeeded();

            var sync = client.namespace("shop/").sync();
            sync.put("items/1", "tea");
            long items = sync.scan(Get.prefix("items/"), 1000).count();

            var watching = client.watch().watch(WatchRequest.prefix("conf/"), listener);

            var ttl = Duration.ofSeconds(10);
            var lease = client.leases().hold(ttl).join();
            kv.put(Put.of("alive/me", "yes").lease(lease.id())).join();

            try (var lock = client.locks().lock("nightly-job").join()) {
                long fencingToken = lock.revision();
                kv.txn(Txn.when(lock.condition()).then(Put.of("conf/limit", "20")))
                        .join();
                assertThat(fencingToken).isPositive();
            }

            var request = LockRequest.of("report").ttl(Duration.ofSeconds(30));
            Optional<HeldLock> acquired = client.sync().tryLock(request, Duration.ofSeconds(5));
            acquired.ifPresent(HeldLock::close);

            var worker = new Worker();
            var candidacy = new Election(client, "primary").campaign("node1", ttl, new Candidacy.Listener() {
                @Override
                public void elected(HeldLock leadership) {
                    worker.start(leadership);
                }

                @Override
                public void deposed() {
                    worker.stop();
                }
            });
            var conf = PrefixCache.open(client, "conf/").join();

            List<ClusterAdmin.Member> members = client.cluster().members().join();
            long bytes = client.maintenance()
                    .status(members.get(0).clientUrls().get(0))
                    .join()
                    .dbBytes();
            client.auth().addRole("reader").join();

            assertThat(all).extracting(KvEntry::text).containsExactly("10");
            assertThat(mine).isTrue();
            assertThat(items).isOne();
            assertThat(bytes).isPositive();
            listener.expect("limit=20");
            assertThat(conf.get("conf/limit").map(KvEntry::text)).contains("20");
            worker.started.get();
            candidacy.close();
            worker.stopped.get();
            watching.close();
        }
    }

    @Test
    void usesTheRecipes() throws Exception {
        var endpoints = server.url();
        var builder = KvorumClient.builder().endpoints(endpoints).interceptor(call -> {
            call.setHeader("traceparent", currentTraceparent());
            long start = System.nanoTime();
            call.onEnd(status -> record(call.method(), status, System.nanoTime() - start));
        });
        try (var client = builder.connect()) {
            var kv = client.keyValue();
            var sync = client.sync();
            var ttl = Duration.ofSeconds(10);

            Codec<Long> number = Codec.text(String::valueOf, Long::valueOf);
            sync.put("stock", 12L, number);
            long stock = sync.get("stock", number).orElse(0L);

            var catalog = new DistributedReadWriteLock(client, "catalog", ttl);
            var exports = new DistributedSemaphore(client, "exports", 3, ttl);
            try (var reading = catalog.readLock().join();
                    var permit = exports.acquire().join()) {
                kv.txn(Txn.when(reading.condition(), permit.condition()).then(Put.of("exported", "yes")))
                        .join();
            }

            try (var stream = client.sync().watch(WatchRequest.key("heartbeat"))) {
                var candidacy = new Election(client, "primary").whileLeader("node1", ttl, leadership -> {
                    while (true) {
                        client.sync().txn(Txn.when(leadership.condition()).then(Put.of("heartbeat", "node1")));
                        Thread.sleep(1000);
                    }
                });
                assertThat(stream.iterator().next().events()).hasSize(1);
                candidacy.release().join();
            }

            var ready = new AtomicBoolean();
            client.onConnectionState(state -> ready.set(state == ConnectionState.CONNECTED));
            Await.await("the connection", ready::get);

            var conf = PrefixCache.open(client, "conf/").join();
            conf.awaitRevision(kv.put("conf/limit", "30").join().revision()).join();
            String limit = conf.get("conf/limit").orElseThrow().text();

            CompareAndSet.update(kv, "log", old -> old.orElse("") + "one more;").join();

            Stm.run(client, txn -> {
                txn.put("alice", txn.get("alice", number).orElse(0L) - 10, number);
                txn.put("bob", txn.get("bob", number).orElse(0L) + 10, number);
            });

            assertThat(List.of(stock, limit, sync.get("bob", number).orElseThrow()))
                    .isEqualTo(List.of(12L, "30", 10L));
            assertThat(measured).contains("etcdserverpb.KV/Put OK");
        }
    }

    private static String currentTraceparent() {
        return "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    }

    private void record(String method, StatusCode status, long nanos) {
        assertThat(nanos).isNotNegative();
        measured.add(method + " " + status);
    }

    @Test
    void watchesInALoop() {
        try (var client = KvorumClient.connect(server.url())) {
            var loop = new FutureTask<Void>(() -> {
                try (var watch = client.sync().watch(WatchRequest.prefix("conf/"))) {
                    for (var changes : watch) {
                        apply(changes.revision(), changes.events());
                    }
                }
                return null;
            });
            var thread = Thread.ofVirtual().start(loop);

            Await.await("a change", () -> {
                client.keyValue().put("conf/limit", "10").join();
                return !applied.isEmpty();
            });
            thread.interrupt();

            assertThatThrownBy(loop::get).hasCauseInstanceOf(KvorumException.class);
        }
    }

    private void apply(long revision, List<KeyEvent> events) {
        assertThat(events).allMatch(event -> event.entry().modRevision() == revision);
        applied.addAll(events);
    }

    private static final class Worker {
        final CompletableFuture<HeldLock> started = new CompletableFuture<>();
        final CompletableFuture<Void> stopped = new CompletableFuture<>();

        void start(HeldLock leadership) {
            started.complete(leadership);
        }

        void stop() {
            stopped.complete(null);
        }
    }
}
