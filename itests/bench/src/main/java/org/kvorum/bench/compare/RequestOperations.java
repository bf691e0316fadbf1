// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import static org.kvorum.bench.compare.Operation.rate;
import static org.kvorum.bench.compare.Operation.time;
import static org.kvorum.bench.compare.Site.check;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Codec;
import org.kvorum.api.client.HeldLock;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.h2.Payload;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.Load;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.PutLoad;
import org.kvorum.bench.load.RangeLoad;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.TxnLoad;
import org.kvorum.bench.load.Values;
import org.kvorum.bench.load.Watches;
import org.kvorum.bench.load.Wire;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.recipe.DistributedSemaphore;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.Stm;

/** The operations whose cost is that of an interface, and not that of the stored data. */
final class RequestOperations {
    private static final Keys KEYS = new Keys("bench/", 1_000);
    private static final Keys LARGE_KEYS = new Keys("large/", 1);
    private static final Keys WATCHED = new Keys("watched/", 1);
    private static final Values VALUES = new Values(256, 1);
    private static final Values LARGE_VALUES = new Values(1_000_000, 1);
    private static final Load PUT = new PutLoad(KEYS, VALUES);
    private static final Load READ = new RangeLoad(KEYS);
    private static final String KEY = "bench/0000000000";
    private static final String TEXT = "text";
    private static final String VALUE = "v".repeat(256);
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Codec<Integer> NUMBER = Codec.text(String::valueOf, Integer::valueOf);
    private static final int CONTENDERS = 8;

    private static final Operation ONE_PUTS = rate("put, one client", site -> site.rate(PUT, 1, 1_000));
    private static final Operation ONE_READS = rate("read, one client", site -> site.rate(READ, 1, 3_000));
    private static final Operation MANY_PUT = rate("put, 1,000 clients", site -> site.rate(PUT, 1_000, 20_000));
    private static final Operation LARGE_PUT =
            rate("put 1 MB", site -> site.rate(new PutLoad(LARGE_KEYS, LARGE_VALUES), 1, 60));
    private static final Operation LARGE_READ = rate("read 1 MB", site -> site.rate(new RangeLoad(LARGE_KEYS), 1, 200));
    private static final Operation WATCH_LATENCY = time("watch: from a put to its event", site -> events(site, 1, 300));
    private static final Operation CTL_GET =
            time("ctl get, as a process", site -> site.median(5, _ -> site.ctl(VALUE, "get", TEXT)));

    private RequestOperations() {}

    /** Writes the keys that the operations read. */
    static void prepare(Site site) throws IOException, InterruptedException {
        try (Engine engine = site.engine(1)) {
            engine.fill(KEYS, VALUES);
            engine.fill(LARGE_KEYS, LARGE_VALUES);
        }
        site.client().sync().put(TEXT, VALUE);
    }

    /** The optimizing compiler begins to profile a method after 262,144 calls. */
    static void warmUp(Site site) throws IOException, InterruptedException {
        site.rate(PUT, 1_000, 400_000);
        site.rate(READ, 1_000, 500_000);
    }

    static List<Operation> ofOneMember() {
        String key = "{\"key\":\"" + StoreOperations.base64(TEXT) + "\"";
        String value = "\"value\":\"" + StoreOperations.base64(VALUE) + "\"";
        return List.of(
                ONE_PUTS,
                ONE_READS,
                rate("transaction, one client", site -> site.rate(new TxnLoad(KEYS, VALUES), 1, 400)),
                LARGE_PUT,
                LARGE_READ,
                rate(
                        "JSON put",
                        site -> site.rate(1, 500, _ -> site.http("/v3/kv/put", key + "," + value + "}", "revision"))),
                rate("JSON get", site -> site.rate(1, 1_000, _ -> site.http("/v3/kv/range", key + "}", value))),
                time("watch: create 20,000", RequestOperations::createWatches),
                WATCH_LATENCY,
                time("watch: from a put to 1,000 watchers", site -> events(site, 1_000, 60)),
                MANY_PUT,
                rate("read, 1,000 clients", site -> site.rate(READ, 1_000, 30_000)),
                rate(
                        "lease: grant and revoke",
                        site -> site.rate(
                                1,
                                100,
                                _ -> site.client().leases().revoke(lease(site)).join())),
                rate("lease: renew", RequestOperations::renew),
                rate("lock service: lock and unlock", site -> acquire(site, "v3lockpb.Lock/", "Lock", "Unlock")),
                rate(
                        "election service: campaign and resign",
                        site -> acquire(site, "v3electionpb.Election/", "Campaign", "Resign")),
                rate(
                        "Java client: put",
                        site -> site.rate(1, 300, _ -> site.client().sync().put(TEXT, VALUE))),
                rate("Java client: get", site -> site.rate(1, 1_000, _ -> get(site.client()))),
                rate(
                        "Java client: lock",
                        site -> contend(site, 1, () -> site.client().locks().lock("lock"))),
                rate(
                        "Java client: election",
                        site -> contend(site, 1, () -> new Election(site.client(), "election").campaign("me", TTL))),
                rate(
                        "Java client: semaphore",
                        site -> contend(site, 3, new DistributedSemaphore(site.client(), "pool", 3, TTL)::acquire)),
                rate("Java client: STM", RequestOperations::increment),
                rate("gateway: read", site -> proxied(site, "gateway", READ, 1_500)),
                rate("gRPC proxy: put", site -> proxied(site, "grpc-proxy", PUT, 300)),
                rate("gRPC proxy: read", site -> proxied(site, "grpc-proxy", READ, 1_000)),
                CTL_GET,
                time("shell get, as a process (etcd: ctl get)", RequestOperations::shellGet),
                time("log in and get", RequestOperations::logIn));
    }

    /** @param tool etcd's tool {@code benchmark}; without it, this program's clients send the same loads */
    static List<Operation> ofThreeMembers(@Nullable Path tool) {
        List<Operation> all = new ArrayList<>();
        all.add(time("p99 latency at 300 writes/s", RequestOperations::steady));
        if (tool == null) {
            all.addAll(List.of(ONE_PUTS, ONE_READS, MANY_PUT));
        } else {
            var etcdTool = new EtcdTool(tool);
            var put = List.of("put", "--sequential-keys", "--key-space-size=100000", "--val-size=256");
            var read = List.of("range", KEY, "--consistency=l");
            all.add(rate("etcd's tool: put, one client", site -> etcdTool.rate(site, put, 1, 800)));
            all.add(rate("etcd's tool: read, one client", site -> etcdTool.rate(site, read, 1, 2_500)));
            all.add(rate("etcd's tool: put, 1,000 clients", site -> etcdTool.rate(site, put, 1_000, 15_000)));
            all.add(rate("etcd's tool: read, 1,000 clients", site -> etcdTool.rate(site, read, 1_000, 20_000)));
        }
        all.add(WATCH_LATENCY);
        all.add(time("transfer leadership", RequestOperations::moveLeader));
        return all;
    }

    static List<Operation> withTls() {
        return List.of(
                time(
                        "connect and read",
                        site -> site.median(50, _ -> {
                            try (Engine engine = site.engine(1)) {
                                engine.runAll(READ, Plan.ofTotal(1, 1));
                            }
                        })),
                ONE_PUTS,
                LARGE_PUT,
                LARGE_READ,
                MANY_PUT,
                CTL_GET);
    }

    private static void get(KvorumClient client) throws InterruptedException {
        String value = client.sync().get(TEXT).orElseThrow().text();
        check(value.equals(VALUE), "a get", value);
    }

    private static double steady(Site site) throws IOException, InterruptedException {
        // A new prefix, or the first compare of each key would fail.
        Load load = new TxnLoad(new Keys(Ticks.nanos() + "/", 3_000), new Values(2_000, 1));
        try (Engine engine = site.engine(3)) {
            var plan = new Plan(300, Duration.ZERO, Duration.ZERO, site.scaled(1_800), 300);
            return engine.runAll(load, plan).latencyMicros(99) / 1e3;
        }
    }

    private static double createWatches(Site site) throws Exception {
        int count = site.scaled(20_000);
        try (Engine engine = site.engine(10)) {
            var watches = new Watches(engine);
            return Site.millis(() -> {
                watches.ofKeys(new Keys("idle/", count), count, 0);
                watches.await(count);
            });
        }
    }

    /** Returns the median time from a put until the last watcher has its event. */
    private static double events(Site site, int watchers, int puts) throws Exception {
        try (Engine engine = site.engine(Math.min(watchers, 10))) {
            var watches = new Watches(engine);
            watches.ofKeys(WATCHED, watchers, 0);
            watches.await(watchers);
            Link link = engine.links().all().getFirst();
            Payload put = new PutLoad(WATCHED, VALUES).session(0, 1, 1);
            List<Double> times = new ArrayList<>();
            while (times.size() < site.scaled(puts)) {
                long start = Ticks.nanos();
                var response = Exchange.start(link, Method.PUT, put, _ -> {});
                watches.await(watchers * (times.size() + 2L));
                times.add((Ticks.nanos() - start) / 1e6);
                Exchange.await(response, Site.LIMIT, "a put");
            }
            return Measurements.median(times).orElseThrow();
        }
    }

    /** The lease outlasts the run, so that its expiry falls into no measurement. */
    private static long lease(Site site) {
        return site.client().leases().grant(Duration.ofDays(1)).join().id();
    }

    private static double renew(Site site) throws Exception {
        long id = lease(site);
        return site.rate(1, 2_000, _ -> {
            Duration remaining = site.client().leases().renew(id).join();
            check(remaining.isPositive(), "a renewal", remaining);
        });
    }

    /** Both services take a name and a lease, and return in field 2 what the release takes in field 1. */
    private static double acquire(Site site, String service, String take, String release) throws Exception {
        long lease = lease(site);
        try (Engine engine = site.engine(1)) {
            Link link = engine.links().all().getFirst();
            double rate = site.rate(1, 100, _ -> {
                byte[] held = call(link, service + take, out -> {
                    Wire.bytes(out, 1, take.getBytes(StandardCharsets.US_ASCII));
                    Wire.number(out, 2, lease);
                });
                check(held.length > 0, take, "no key");
                call(link, service + release, out -> Wire.bytes(out, 1, held));
            });
            StoreOperations.checkCount(site, take, 0);
            return rate;
        }
    }

    /** Returns field 2 of the response. */
    private static byte[] call(Link link, String method, Payload request) throws IOException, InterruptedException {
        var field = Unpooled.buffer();
        var ended = Exchange.start(link, new Method("/" + method), request, response -> {
            if (response.find(2)) {
                field.writeBytes(response.content());
            }
        });
        Exchange.await(ended, Site.LIMIT, method);
        return ByteBufUtil.getBytes(field);
    }

    private static double contend(Site site, int permits, Supplier<CompletableFuture<HeldLock>> acquire)
            throws Exception {
        var holders = new AtomicInteger();
        return site.rate(CONTENDERS, 15, _ -> {
            HeldLock held = acquire.get().join();
            check(holders.incrementAndGet() <= permits && held.isHeld(), "a lock", holders + " holders");
            holders.decrementAndGet();
            held.release().join();
        });
    }

    private static double increment(Site site) throws Exception {
        site.client().sync().put("sum", 0, NUMBER);
        double rate = site.rate(
                CONTENDERS,
                20,
                _ -> Stm.run(
                        site.client(),
                        txn -> txn.put("sum", txn.get("sum", NUMBER).orElseThrow() + 1, NUMBER)));
        int sum = site.client().sync().get("sum", NUMBER).orElseThrow();
        check(sum == CONTENDERS * site.scaled(20), "STM", sum);
        return rate;
    }

    private static double proxied(Site site, String proxy, Load load, int calls) throws Exception {
        try (Engine engine = site.engine(List.of(site.proxy(proxy)), 1)) {
            return engine.runAll(load, Plan.ofTotal(1, site.scaled(calls))).perSecond();
        }
    }

    private static double shellGet(Site site) throws Exception {
        if (site.isEtcd()) {
            return CTL_GET.measure().at(site);
        }
        site.awaitLog("serving the shell");
        var words = List.of("shell", "--data-dir=" + site.file("m1/data"), "-c", "get " + TEXT);
        return site.median(5, _ -> site.run(site.program("ctl"), VALUE, words));
    }

    private static double logIn(Site site) throws Exception {
        var auth = site.client().auth();
        if (auth.users().join().isEmpty()) {
            auth.addUser("root", "secret").join();
            auth.addRole("root").join();
            auth.grantRole("root", "root").join();
        }
        auth.enable().join();
        var builder = KvorumClient.builder()
                .endpoints(site.url())
                .user("root", "secret")
                .timeout(Site.LIMIT);
        try {
            return site.median(3, _ -> {
                try (var client = builder.connect()) {
                    get(client);
                }
            });
        } finally {
            try (var root = builder.connect()) {
                root.auth().disable().join();
            }
        }
    }

    private static double moveLeader(Site site) throws Exception {
        int next = (site.findLeader() + 1) % site.cluster().size();
        var admin = site.client().maintenance();
        long id = admin.status(site.cluster().clientUrl(next)).join().memberId();
        double millis = Site.millis(() -> admin.moveLeader(site.url(), id).join());
        check(site.findLeader() == next, "a transfer", "another leader");
        return millis;
    }
}
