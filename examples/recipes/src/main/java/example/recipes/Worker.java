// SPDX-License-Identifier: Apache-2.0
package example.recipes;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Codec;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.SyncClient;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.recipe.CompareAndSet;
import org.kvorum.client.recipe.DistributedReadWriteLock;
import org.kvorum.client.recipe.DistributedSemaphore;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.PrefixCache;
import org.kvorum.client.recipe.ServiceDiscovery;
import org.kvorum.client.recipe.Stm;

/**
 * One process of a job queue. The leader creates numbered jobs, and every process competes for them. Each job is added
 * to a sum exactly once, also while members restart. Arguments: the endpoints, and a name. It stops when its input
 * ends.
 */
public final class Worker {
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Codec<Long> NUMBER = Codec.text(String::valueOf, Long::valueOf);

    private final Client client;
    private final PrefixCache settings;
    private final ServiceDiscovery workers;

    /** Workers share it. The leader takes it alone, for a report that needs several requests. */
    private final DistributedReadWriteLock ledger;

    /** Stands for a database that takes only two writers. */
    private final DistributedSemaphore writers;

    private Worker(Client client, PrefixCache settings, ServiceDiscovery workers) {
        this.client = client;
        this.settings = settings;
        this.workers = workers;
        this.ledger = new DistributedReadWriteLock(client, "ledger", TTL);
        this.writers = new DistributedSemaphore(client, "writers", 2, TTL);
    }

    /** Runs a worker. */
    @SuppressWarnings("try") // the registration and the candidacy are only held
    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length != 2) {
            System.err.println("usage: Worker ENDPOINTS NAME");
            System.exit(2);
        }
        var name = arguments[1];
        var calls = new LongAdder();
        try (var connection = KvorumClient.builder()
                .endpoints(arguments[0])
                .interceptor(_ -> calls.increment())
                .connect()) {
            var client = connection.namespace("queue/");
            client.onConnectionState(state -> System.out.println("connection: " + state));
            try (var registration = ServiceDiscovery.register(client, "workers", name, TTL)
                            .join();
                    var workers = ServiceDiscovery.open(client, "workers").join();
                    var settings = PrefixCache.open(client, "settings/").join()) {
                CompareAndSet.update(client.keyValue(), "starts", NUMBER, starts -> starts.orElse(0L) + 1)
                        .join();
                var worker = new Worker(client, settings, workers);
                try (var candidacy = new Election(client, "leader").whileLeader(name, TTL, worker::lead)) {
                    var consumer = Thread.startVirtualThread(worker::consume);
                    System.in.transferTo(OutputStream.nullOutputStream());
                    consumer.interrupt();
                    consumer.join();
                }
            }
        }
        System.out.println("stopped after " + calls + " calls");
    }

    /** Runs until it is interrupted. After an exception, the next candidate takes over. */
    private void lead(HeldLock leadership) throws InterruptedException {
        System.out.println("leading with the fencing token " + leadership.revision());
        while (true) {
            long job = Stm.call(client, txn -> {
                txn.require(leadership.condition());
                long next = txn.get("created", NUMBER).orElse(0L) + 1;
                txn.put("created", next, NUMBER);
                txn.put("jobs/" + next, next, NUMBER);
                return next;
            });
            if (job % 10 == 0) {
                report(job);
            }
            Thread.sleep(settings.get("settings/pause-millis", NUMBER).orElse(200L));
        }
    }

    private void report(long created) throws InterruptedException {
        try (var lock = SyncClient.await(ledger.writeLock())) {
            long done = client.sync().get("done", NUMBER).orElse(0L);
            long waiting = client.sync().get(Get.prefix("jobs/").countOnly()).count();
            if (lock.isHeld()) {
                System.out.printf(
                        "%d jobs: %d done, %d waiting; workers %s%s%n",
                        created, done, waiting, workers.addresses(), workers.isStale() ? " (stale)" : "");
            }
        }
    }

    /** Takes the waiting jobs, and then each new one. After an error, it begins again, so it misses none. */
    private void consume() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try (var changes =
                        client.sync().watch(WatchRequest.prefix("jobs/").putsOnly())) {
                    for (var job : client.sync().get(Get.prefix("jobs/")).entries()) {
                        take(job.keyText());
                    }
                    for (var revision : changes) {
                        for (var event : revision.events()) {
                            take(event.keyText());
                        }
                    }
                } catch (KvorumException e) {
                    Thread.sleep(1000);
                    System.out.println("retrying after: " + e.getMessage());
                }
            }
        } catch (InterruptedException _) {
            // The process stops.
        }
    }

    private void take(String job) throws InterruptedException {
        try (var permit = SyncClient.await(writers.acquire());
                var shared = SyncClient.await(ledger.readLock())) {
            Stm.run(client, txn -> {
                var number = txn.get(job, NUMBER);
                if (number.isPresent()) {
                    txn.require(permit.condition());
                    txn.require(shared.condition());
                    txn.delete(job);
                    txn.put("done", txn.get("done", NUMBER).orElse(0L) + 1, NUMBER);
                    txn.put("sum", txn.get("sum", NUMBER).orElse(0L) + number.get(), NUMBER);
                }
            });
        }
    }
}
