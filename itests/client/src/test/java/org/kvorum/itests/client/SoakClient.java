// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.recipe.Candidacy;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.PrefixCache;
import org.kvorum.client.recipe.Registration;
import org.kvorum.client.recipe.ServiceDiscovery;

/**
 * The application of {@link SoakTest}. One client has a watch, a cache, a registration and a candidacy for all its
 * life, and several threads that open, close and abandon everything else. It responds to each line of its input.
 */
public final class SoakClient {
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final int WORKERS = 4;
    private static final Logger LOGGER = Logger.getLogger("org.kvorum.client");

    private final KvorumClient client;
    private final Watch.Watching watching;
    private final Registration registration;
    private final PrefixCache cache;
    private final ServiceDiscovery discovery;
    private final Candidacy candidacy;
    private final List<Thread> workers = new ArrayList<>();
    private final AtomicLong watchedVersion = new AtomicLong();
    private final AtomicLong operations = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private HeldLease lease;
    private volatile boolean working;

    private SoakClient(KvorumClient client) throws InterruptedException {
        this.client = client;
        watching = client.watch().watch(WatchRequest.key("counter").from(1), (revision, events) -> {
            long version = events.get(0).entry().version();
            if (version != watchedVersion.incrementAndGet()) {
                throw new AssertionError("the watch has skipped or repeated a change before version " + version);
            }
        });
        cache = eventually(() -> PrefixCache.open(client, "counter").get());
        discovery = eventually(() -> ServiceDiscovery.open(client, "service").get());
        registration = eventually(() ->
                ServiceDiscovery.register(client, "service", "soak:80", TTL).get());
        lease = eventually(() -> client.sync().hold(TTL));
        candidacy = new Election(client, "election").campaign("soak", TTL, new Candidacy.Listener() {
            @Override
            public void elected(HeldLock leadership) {}

            @Override
            public void deposed() {}
        });
    }

    /** The arguments are the endpoints. */
    public static void main(String[] endpoints) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fail(failure));
        // The client logs a stack trace only for a bug, or for a listener that throws.
        LOGGER.setLevel(Level.WARNING);
        LOGGER.setFilter(record -> {
            if (record.getThrown() != null) {
                fail(record.getThrown());
            }
            return false;
        });
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (var client = KvorumClient.builder()
                .endpoints(endpoints)
                .timeout(Duration.ofSeconds(2))
                .connectTimeout(Duration.ofSeconds(2))
                .keepAlive(Duration.ofSeconds(10), Duration.ofSeconds(2))
                .connect()) {
            var soak = new SoakClient(client);
            for (String line; (line = input.readLine()) != null; ) {
                System.out.println(
                        switch (line) {
                            case "work" -> soak.startWorkers();
                            case "rest" -> soak.rest();
                            case "release" -> soak.release();
                            default -> usage();
                        });
            }
        }
    }

    @SuppressWarnings("CatchAndPrintStackTrace")
    private static void fail(Throwable failure) {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    private String startWorkers() {
        working = true;
        for (int i = 0; i < WORKERS; i++) {
            var worker = new Thread(this::work, "worker");
            workers.add(worker);
            worker.start();
        }
        return "working";
    }

    private void work() {
        var random = new Random();
        try {
            while (working) {
                operations.incrementAndGet();
                if (!succeeds(() -> operate(random))) {
                    failures.incrementAndGet();
                }
                Thread.sleep(random.nextInt(100));
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Does one thing, and often gives up before it is done. */
    private Object operate(Random random) throws Exception {
        long millis = random.nextBoolean() ? random.nextInt(5) : 1000;
        var lock = LockRequest.of("temporary/lock").ttl(TTL);
        AutoCloseable opened = switch (random.nextInt(12)) {
            case 0 -> client.locks().lock(lock).get(millis, TimeUnit.MILLISECONDS);
            case 1 ->
                client.locks()
                        .lock(LockRequest.of("temporary/shared").lease(lease))
                        .get(millis, TimeUnit.MILLISECONDS);
            case 2 -> client.sync().tryLock(lock, Duration.ofMillis(millis)).orElse(null);
            case 3 -> client.leases().hold(TTL).get(millis, TimeUnit.MILLISECONDS);
            case 4 -> PrefixCache.open(client, "counter").get(millis, TimeUnit.MILLISECONDS);
            case 5 ->
                ServiceDiscovery.register(client, "temporary", "soak:80", TTL).get(millis, TimeUnit.MILLISECONDS);
            case 6 -> client.watch().watch(WatchRequest.key("counter"), (revision, events) -> {});
            default -> null;
        };
        try (opened) {
            var request = switch (random.nextInt(50)) {
                case 0 -> client.keyValue().put(Bytes.utf8("large"), Bytes.wrap(new byte[100_000]));
                case 1, 2, 3, 4, 5 -> client.keyValue().get("large");
                default -> client.keyValue().put("counter", "v");
            };
            return request.orTimeout(random.nextInt(10) == 0 ? 1 : 10_000, TimeUnit.MILLISECONDS)
                    .get();
        }
    }

    /** Stops the workers, and waits until all that is permanent works. */
    private String rest() throws InterruptedException {
        working = false;
        for (var worker : workers) {
            worker.join();
        }
        workers.clear();
        long version = eventually(() -> {
            client.sync().put("counter", "v");
            return client.sync().get("counter").orElseThrow().version();
        });
        while (watchedVersion.get() < version
                || cache.get("counter").map(KvEntry::version).orElse(0L) < version
                || !candidacy.isLeader()
                || !discovery.addresses().equals(List.of("soak:80"))) {
            Thread.sleep(50);
        }
        if (!lease.isHeld()) {
            lease = eventually(() -> client.sync().hold(TTL));
        }
        return operations + " operations, " + failures + " failed or abandoned, " + version + " watched changes";
    }

    /** Closes all that is permanent, but not the client. */
    private String release() {
        watching.close();
        cache.close();
        discovery.close();
        registration.close();
        candidacy.close();
        lease.close();
        return "released";
    }

    /** Returns the live heap in bytes, the threads of connections, and the others except idle threads of a pool. */
    private static String usage() {
        var threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getState() != Thread.State.TIMED_WAITING
                        || !thread.getName().matches("kvorum-client-(future|listener)"))
                .collect(Collectors.partitioningBy(
                        thread -> thread.getName().matches("kvorum-client-(reader|writer)"), Collectors.counting()));
        ManagementFactory.getMemoryMXBean().gc();
        // The current usage would include the allocation buffers of the threads.
        long heap = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
        return heap + " " + threads.get(true) + " " + threads.get(false);
    }

    private static <T> T eventually(Callable<T> call) throws InterruptedException {
        var results = new ArrayList<T>();
        while (!succeeds(() -> results.add(call.call()))) {
            Thread.sleep(50);
        }
        return results.get(0);
    }

    /** Only the documented errors count as failures; any other one ends the program. */
    private static boolean succeeds(Callable<?> call) {
        try {
            call.call();
            return true;
        } catch (Exception e) {
            var cause = e instanceof ExecutionException ? e.getCause() : e;
            if (cause instanceof KvorumException || cause instanceof TimeoutException) {
                return false;
            }
            throw new AssertionError(e);
        }
    }
}
