// SPDX-License-Identifier: Apache-2.0
import module java.base;

import org.kvorum.api.client.Codec;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.LockRequest;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.recipe.CompareAndSet;
import org.kvorum.client.recipe.DistributedReadWriteLock;
import org.kvorum.client.recipe.DistributedSemaphore;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.PrefixCache;
import org.kvorum.client.recipe.Stm;

/** Times the recipes of the Java client under contention. recipes.go does the same for etcd's Go client. */
final class Recipes {
    private static final int CLIENTS = 8, OPERATIONS = 50, ROUNDS = 3;
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Codec<Integer> NUMBER = Codec.text(String::valueOf, Integer::valueOf);

    private final List<Session> sessions = new ArrayList<>();
    private String endpoint = "";

    private record Session(KvorumClient client, HeldLease lease, PrefixCache cache) {}

    private interface Operation {
        void run(Session session, int number) throws InterruptedException;
    }

    void main(String[] arguments) throws InterruptedException {
        endpoint = arguments[0];
        for (int i = 0; i < CLIENTS; i++) {
            var client = KvorumClient.connect(endpoint);
            sessions.add(new Session(client, client.sync().hold(TTL), PrefixCache.open(client, "cached/").join()));
        }
        measure("lock", (s, _) -> release(s.client.locks().lock(LockRequest.of("lock").lease(s.lease))));
        measure("election", (s, _) -> release(new Election(s.client, "election").campaign("me", TTL)));
        measure("read-write lock", (s, number) -> {
            var lock = new DistributedReadWriteLock(s.client, "rw", TTL);
            release(number % 5 == 0 ? lock.writeLock() : lock.readLock());
        });
        measure("semaphore", (s, _) -> release(new DistributedSemaphore(s.client, "pool", 3, TTL).acquire()));
        measure("update of one key", (s, _) -> CompareAndSet.update(
                        s.client.keyValue(), "counter", NUMBER, old -> old.orElse(0) + 1)
                .join());
        measure("transfer between two keys", (s, _) -> Stm.run(s.client, txn -> {
            txn.put("from", txn.get("from", NUMBER).orElse(0) - 1, NUMBER);
            txn.put("to", txn.get("to", NUMBER).orElse(0) + 1, NUMBER);
        }));
        measure("put, and wait for the cache", (s, _) -> s.cache
                .awaitRevision(s.client.sync().put("cached/key", "").revision())
                .join());
    }

    private static void release(CompletableFuture<HeldLock> acquiring) {
        acquiring.join().release().join();
    }

    private long raftIndex() {
        return sessions.getFirst().client.maintenance().status(endpoint).join().raftIndex();
    }

    /** Prints the last round; the earlier ones warm up. */
    private void measure(String name, Operation operation) {
        for (int round = 1; round <= ROUNDS; round++) {
            long before = raftIndex();
            long start = System.nanoTime();
            sessions.stream()
                    .gather(Gatherers.mapConcurrent(CLIENTS, session -> repeat(session, operation)))
                    .forEach(_ -> {});
            double seconds = (System.nanoTime() - start) / 1e9;
            double all = CLIENTS * OPERATIONS;
            if (round == ROUNDS) {
                double entries = (raftIndex() - before) / all;
                System.out.printf(Locale.ROOT, "%s\tJava\t%.0f\t%.1f%n", name, all / seconds, entries);
            }
        }
    }

    private static Session repeat(Session session, Operation operation) {
        try {
            for (int number = 0; number < OPERATIONS; number++) {
                operation.run(session, number);
            }
            return session;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
