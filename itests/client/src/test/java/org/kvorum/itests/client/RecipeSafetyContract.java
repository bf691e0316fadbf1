// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.client.RecipeContract.NUMBER;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.SyncClient;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.client.recipe.CompareAndSet;
import org.kvorum.client.recipe.DistributedReadWriteLock;
import org.kvorum.client.recipe.DistributedSemaphore;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.PrefixCache;
import org.kvorum.client.recipe.Stm;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.Relay;

/**
 * Several clients use each recipe, while leases are revoked or expire, clients are partitioned, and the history is
 * compacted. The seed selects the faults and the operations, but not their timing. The simulator has the recipes that
 * do not block.
 */
abstract class RecipeSafetyContract extends ServerPerTest {
    private static final int CLIENTS = 3;
    private static final int FAULTS = 24;
    private static final int ACCOUNTS = 4;
    private static final int PERMITS = 2;
    private static final Duration TTL = Duration.ofSeconds(2);

    private final long seed = Long.getLong("kvorum.seed", new Random().nextLong());
    private final Map<String, AtomicInteger> successes = new ConcurrentHashMap<>();
    private final List<Throwable> violations = new CopyOnWriteArrayList<>();
    private final List<Thread> workers = new ArrayList<>();
    private final AtomicInteger uncertainUpdates = new AtomicInteger();
    private final Queue<Use> uses = new ConcurrentLinkedQueue<>();
    private volatile boolean running = true;

    /** The revisions of the first and the last write that the cluster has accepted from one holder. */
    private record Use(String kind, long token, long from, long to) {
        boolean covers(Use other) {
            return from <= other.from && other.from <= to;
        }
    }

    private interface Step {
        void run(Random random) throws Exception;
    }

    @Test
    void recipesStaySafeUnderFaults() throws Exception {
        var random = new Random(seed);
        var relays = new ArrayList<Relay>();
        for (int i = 0; i < CLIENTS; i++) {
            relays.add(relay());
            work(connect(relays.getLast().url()), "c" + i, random);
        }
        try {
            for (int i = 0; i < FAULTS; i++) {
                strike(i % 4, relays.get(random.nextInt(CLIENTS)), random);
            }
            var before = new HashMap<String, Integer>();
            successes.forEach((name, count) -> before.put(name, count.get()));
            Await.every(50)
                    .until(() -> !violations.isEmpty()
                            || successes.entrySet().stream()
                                    .allMatch(each -> each.getValue().get() > before.getOrDefault(each.getKey(), 0)));
        } finally {
            running = false;
            for (var worker : workers) {
                worker.join();
            }
        }

        assertThat(violations).as("seed " + seed).isEmpty();
        checkHolders("job", List.of("job"), 1);
        checkHolders("permit", List.of("permit"), PERMITS);
        checkHolders("write", List.of("write", "read"), 1);
        checkHolders("read", List.of("write"), 0);
        int updates = counter("update").get();
        assertThat(direct.sync().get("counter", NUMBER).orElseThrow())
                .as("seed " + seed)
                .isBetween(updates, updates + uncertainUpdates.get());
        assertThat(Stm.call(direct, RecipeSafetyContract::total))
                .as("seed " + seed)
                .isZero();
    }

    private void strike(int kind, Relay relay, Random random) throws InterruptedException {
        switch (kind) {
            case 0 ->
                direct.leases().all().join().stream()
                        .filter(_ -> random.nextBoolean())
                        .forEach(id -> direct.leases()
                                .revoke(id)
                                .exceptionally(_ -> null)
                                .join());
            case 1 -> kv.compact(kv.put("other", "").join().revision(), false).join();
            case 2 -> relay.cut();
            default -> relay.loseAnswers();
        }
        // Some partitions outlast the TTL.
        Thread.sleep(kind >= 2 && random.nextInt(5) == 0 ? 3000 : random.nextInt(300));
        if (kind >= 2) {
            relay.cut();
            relay.heal();
        }
    }

    private void work(Client client, String name, Random seeds) throws InterruptedException {
        var lock = new DistributedReadWriteLock(client, "rw", TTL);
        var semaphore = new DistributedSemaphore(client, "pool", PERMITS, TTL);
        var cache = closing(PrefixCache.open(client, "data/").join());
        var working = new AtomicBoolean();
        closing(new Election(client, "job").whileLeader(name, TTL, leadership -> {
            if (working.getAndSet(true)) {
                violations.add(new AssertionError("two runs of a job overlap"));
            }
            try {
                use(client, "job", leadership);
            } catch (KvorumException _) {
                // The next run tries again.
            } finally {
                working.set(false);
            }
        }));
        counter("job");
        repeat("write", seeds, _ -> use(client, "write", SyncClient.await(lock.writeLock())));
        repeat("read", seeds, _ -> use(client, "read", SyncClient.await(lock.readLock())));
        for (int i = 0; i < 2; i++) {
            repeat("permit", seeds, _ -> use(client, "permit", SyncClient.await(semaphore.acquire())));
        }
        repeat("update", seeds, _ -> {
            try {
                SyncClient.await(CompareAndSet.update(client.keyValue(), "counter", NUMBER, old -> old.orElse(0) + 1));
            } catch (KvorumException e) {
                uncertainUpdates.addAndGet(e.isIndeterminate() ? 1 : 0);
                throw e;
            }
        });
        repeat("transfer", seeds, random -> {
            var from = "account/" + random.nextInt(ACCOUNTS);
            var to = "account/" + random.nextInt(ACCOUNTS);
            Stm.run(client, txn -> {
                assertThat(total(txn)).isZero();
                txn.put(from, txn.get(from, NUMBER).orElse(0) - 1, NUMBER);
                txn.put(to, txn.get(to, NUMBER).orElse(0) + 1, NUMBER);
            });
        });
        repeat("cache", seeds, random -> {
            var key = "data/" + name;
            long revision = client.sync().put(key, "").revision();
            SyncClient.await(cache.awaitRevision(
                    random.nextBoolean()
                            ? revision
                            : client.sync().put("other", "").revision()));
            assertThat(cache.get(key).orElseThrow().modRevision()).isGreaterThanOrEqualTo(revision);
        });
        repeat("watch", seeds, _ -> {
            try (var stream = client.sync().watch(WatchRequest.key("counter"))) {
                long before = 0;
                for (int i = 0; i < 10 && running; i++) {
                    for (var changes :
                            stream.poll(Duration.ofMillis(200)).stream().toList()) {
                        long version = changes.events().getFirst().entry().version();
                        assertThat(before).isIn(0L, version - 1);
                        before = version;
                    }
                }
            }
        });
    }

    private static int total(Stm txn) throws InterruptedException {
        int total = 0;
        for (int i = 0; i < ACCOUNTS; i++) {
            total += txn.get("account/" + i, NUMBER).orElse(0);
        }
        return total;
    }

    private AtomicInteger counter(String name) {
        return successes.computeIfAbsent(name, _ -> new AtomicInteger());
    }

    private void repeat(String name, Random seeds, Step step) {
        var random = new Random(seeds.nextLong());
        var count = counter(name);
        workers.add(Thread.startVirtualThread(() -> {
            while (running) {
                try {
                    Thread.sleep(random.nextInt(60));
                    step.run(random);
                    count.incrementAndGet();
                } catch (KvorumException _) {
                    // A fault may fail any request.
                } catch (Exception | AssertionError e) {
                    violations.add(e);
                }
            }
        }));
    }

    /** Writes twice under a lock, also if the lock is known to be lost. */
    private void use(Client client, String kind, HeldLock lock) throws InterruptedException {
        var write = Txn.when(lock.condition()).then(Put.of("used", kind));
        try (lock) {
            var first = client.sync().txn(write);
            Thread.sleep(20);
            var last = client.sync().txn(write);
            if (first.succeeded()) {
                uses.add(
                        new Use(kind, lock.revision(), first.revision(), (last.succeeded() ? last : first).revision()));
                counter("job").addAndGet(kind.equals("job") ? 1 : 0);
            }
        }
    }

    /** Checks how many rivals were active when a holder began, and that exclusive holders have increasing tokens. */
    private void checkHolders(String kind, List<String> rivalKinds, int limit) {
        var rivals =
                uses.stream().filter(use -> rivalKinds.contains(use.kind())).toList();
        assertThat(uses.stream().filter(use -> use.kind().equals(kind)))
                .as("seed " + seed)
                .isNotEmpty()
                .allSatisfy(use -> {
                    assertThat(rivals.stream().filter(rival -> rival.covers(use)))
                            .hasSizeLessThanOrEqualTo(limit);
                    assertThat(rivals)
                            .noneMatch(rival -> limit <= 1 && rival.from() < use.from() && rival.token() > use.token());
                });
    }
}
