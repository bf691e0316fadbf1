// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.clients;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * The main class of the JVM that measures one library. Arguments: the library, the endpoint, the duration of each load,
 * and the number of watches. Prints each figure on a line, after {@link #MARK}.
 */
public final class ClientRun {
    /** Begins each line with a figure, which continues with its title, a tab and its value. */
    public static final String MARK = "figure\t";

    private static final int KEYS = 1000;
    private static final int CONCURRENCY = 100;
    private static final byte[] VALUE = new byte[256];

    private ClientRun() {}

    public static void main(String[] arguments) {
        try {
            measure(arguments[0], arguments[1], Duration.parse(arguments[2]), Integer.parseInt(arguments[3]));
        } catch (ExecutionException | InterruptedException | RuntimeException e) {
            System.err.println(e);
            System.exit(1);
        }
        // jetcd has threads that are not daemons.
        System.exit(0);
    }

    private static void measure(String name, String endpoint, Duration duration, int watches)
            throws ExecutionException, InterruptedException {
        long heap = liveHeap();
        int threads = threads();
        long start = System.nanoTime();
        var library = name.equals("jetcd") ? new ClientLibrary.Jetcd(endpoint) : new ClientLibrary.Own(endpoint);
        library.get(key(0)).get();
        print("time to the first response, ms", (System.nanoTime() - start) / 1e6);
        print("heap after the first response, KiB", (liveHeap() - heap) / 1024.0);

        load("put", CONCURRENCY, duration, i -> library.put(key(i % KEYS), VALUE));
        load("get", CONCURRENCY, duration, i -> library.get(key(i % KEYS)));
        load("get", 1, duration, i -> library.get(key(i % KEYS)));
        print("threads after the loads", threads() - threads);

        heap = liveHeap();
        start = System.nanoTime();
        CompletableFuture.allOf(IntStream.range(0, watches)
                        .mapToObj(i -> library.watch(key(i)))
                        .toArray(CompletableFuture<?>[]::new))
                .get();
        print(String.format(Locale.ROOT, "time to create %,d watches, ms", watches), (System.nanoTime() - start) / 1e6);
        try {
            print("heap per watch, bytes", (liveHeap() - heap) / (double) watches);
        } finally {
            Reference.reachabilityFence(library);
        }
    }

    private static void load(
            String operation, int concurrency, Duration duration, IntFunction<CompletableFuture<?>> call)
            throws ExecutionException, InterruptedException {
        var unusedWarmUp = run(concurrency, duration, call);
        long cpu = cpuNanos();
        long start = System.nanoTime();
        var latencies = run(concurrency, duration, call);
        double count = (double) latencies.getTotalCount();
        var title = operation + ", " + concurrency + " in flight: ";
        print(title + "requests/s", count * 1e9 / (double) (System.nanoTime() - start));
        print(title + "p50 latency, us", latencies.getValueAtPercentile(50) / 1e3);
        print(title + "p99 latency, us", latencies.getValueAtPercentile(99) / 1e3);
        print(title + "client CPU per request, us", (cpuNanos() - cpu) / 1e3 / count);
    }

    /** Returns the latencies in nanoseconds. */
    private static ConcurrentHistogram run(int concurrency, Duration duration, IntFunction<CompletableFuture<?>> call)
            throws ExecutionException, InterruptedException {
        var latencies = new ConcurrentHistogram(3);
        var free = new Semaphore(concurrency);
        var outcome = new CompletableFuture<Void>();
        long end = System.nanoTime() + duration.toNanos();
        int count = 0;
        do {
            free.acquire();
            long start = System.nanoTime();
            var unused = call.apply(count++).whenComplete((response, failure) -> {
                latencies.recordValue(System.nanoTime() - start);
                if (failure != null) {
                    outcome.completeExceptionally(failure);
                }
                free.release();
            });
        } while (System.nanoTime() - end < 0 && !outcome.isDone());
        free.acquire(concurrency);
        outcome.complete(null);
        outcome.get();
        return latencies;
    }

    private static byte[] key(int number) {
        return ("bench/" + number).getBytes(StandardCharsets.US_ASCII);
    }

    private static long liveHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        // The current usage would include the allocation buffers of the threads.
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    private static int threads() {
        return ManagementFactory.getThreadMXBean().getThreadCount();
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private static void print(String title, double value) {
        System.out.println(MARK + title + "\t" + value);
    }
}
