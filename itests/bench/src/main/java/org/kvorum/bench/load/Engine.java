// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Links;

/** The connections to a server, for running loads one after the other. One thread at a time. */
public final class Engine implements AutoCloseable {

    private static final Duration UP_TIMEOUT = Duration.ofSeconds(10);
    private static final long REPORT_MILLIS = 1_000;
    private static final long LAST_ANSWERS_MILLIS = 10_000;
    public static final int PREPARING_CLIENTS = 64;
    private static final int FILL_BATCH = 100;

    private final Links links;
    private final Supplier<Optional<ProcessUsage>> server;
    private final Progress progress;

    private Engine(Links links, Supplier<Optional<ProcessUsage>> server, Progress progress) {
        this.links = links;
        this.server = server;
        this.progress = progress;
    }

    /** Connects, and waits until all connections are up. */
    public static Engine open(
            List<InetSocketAddress> endpoints,
            int connections,
            Supplier<Optional<ProcessUsage>> server,
            Progress progress)
            throws IOException, InterruptedException {
        Links links = Links.open(endpoints, connections);
        try {
            links.awaitUp(UP_TIMEOUT);
        } catch (IOException | InterruptedException failed) {
            links.close();
            throw failed;
        }
        return new Engine(links, server, progress);
    }

    public Links links() {
        return links;
    }

    public Meter meter(LongSupplier operations) {
        return new Meter(operations, server);
    }

    /** Runs a load for a total of operations, and throws unless all of them succeed. */
    public Result runAll(Load load, Plan plan) throws InterruptedException {
        Result result = run(load, plan);
        if (result.operations() != plan.total()) {
            throw new IllegalStateException(load.name() + " failed: " + result.errors());
        }
        return result;
    }

    /** Writes each key once. */
    public void fill(Keys keys, Values values) throws InterruptedException {
        FillLoad fill = new FillLoad(keys, values, FILL_BATCH, 0);
        runAll(fill, Plan.ofTotal(PREPARING_CLIENTS, fill.operations()));
    }

    /** Runs a load, and measures it as planned. */
    public Result run(Load load, Plan plan) throws InterruptedException {
        List<Link> all = links.all();
        EventLoop loop = all.get(0).loop();
        Worker worker = new Worker(loop, plan.total() == 0 ? Long.MAX_VALUE : plan.total(), plan.ratePerSecond());
        for (int i = 0; i < plan.clients(); i++) {
            worker.add(all.get(i % all.size()), load.session(i, plan.clients(), i + 1L));
        }
        CompletableFuture<Void> finished = worker.finished();
        Meter meter = meter(worker::completed);
        if (plan.total() == 0) {
            loop.submit(worker::start).await();
            await(finished, plan.warmup(), load.name() + " (warming up)", meter);
        }
        loop.submit(() -> worker.record(true)).await();
        Meter.Reading before = meter.read();
        if (plan.total() > 0) {
            loop.submit(worker::start).await();
        }
        await(finished, plan.total() == 0 ? plan.duration() : Duration.ofMinutes(30), load.name(), meter);
        Meter.Reading after = meter.read();
        loop.submit(() -> worker.record(false)).await();
        loop.submit(worker::stop).await();
        await(finished, Duration.ofMillis(LAST_ANSWERS_MILLIS), load.name() + " (last answers)", meter);
        loop.submit(worker::cancelAll).await();
        return new Result(before, after, new TreeMap<>(worker.errors()), worker.latencies());
    }

    /** Waits for the end of the run, at most for {@code limit}, and reports the progress. */
    public void await(CompletableFuture<Void> finished, Duration limit, String what, Meter meter)
            throws InterruptedException {
        long startNanos = Ticks.nanos();
        long endNanos = startNanos + limit.toNanos();
        Meter.Reading last = meter.read();
        while (endNanos - Ticks.nanos() > 0 && !finished.isDone()) {
            long slice = Math.min(TimeUnit.MILLISECONDS.toNanos(REPORT_MILLIS), endNanos - Ticks.nanos());
            try {
                finished.get(Math.max(1, slice), TimeUnit.NANOSECONDS);
            } catch (TimeoutException tick) {
                Meter.Reading now = meter.read();
                double perSecond = (now.operations() - last.operations()) / now.secondsSince(last);
                progress.report(what, (now.nanos() - startNanos) / 1e9, perSecond);
                last = now;
            } catch (ExecutionException broken) {
                throw new IllegalStateException(broken.getCause());
            }
        }
    }

    @Override
    public void close() {
        links.close();
    }
}
