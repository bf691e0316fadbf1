// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.Meter;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.ProcessUsage;
import org.kvorum.bench.load.Progress;
import org.kvorum.bench.load.Ticks;

/**
 * Three API servers and the objects of their cluster. Used for one run, by one thread at a time.
 *
 * <p>A call that fails is an {@link IOException}; a wrong answer is an {@link IllegalStateException}. After either, the
 * state of the store is unknown, and this object can only be closed.
 */
public final class ControlPlane implements AutoCloseable {

    static final int API_SERVERS = 3;

    private static final List<Resource> RESOURCES = List.of(Resource.values());
    private static final Duration START_LIMIT = Duration.ofMinutes(10);
    private static final Duration END_LIMIT = Duration.ofMinutes(2);
    private static final double COMPACTION_PHASE = 0.1;

    /** An API server has a connection for each of its dozens of resources, and opens some before those of the load. */
    private static final int IDLE_CONNECTIONS = 4;

    private final Engine engine;
    private final Engine idle;
    private final Contents contents = new Contents();
    private final Model model = new Model();
    private final EventLoop loop;
    private final Compactor compactor;
    private final AtomicLong answered = new AtomicLong();
    private final SplittableRandom balancer = new SplittableRandom(1);

    private ControlPlane(Engine engine, Engine idle) {
        this.idle = idle;
        this.engine = engine;
        this.loop = link(0, Resource.PODS).loop();
        this.compactor = new Compactor(link(0, Resource.LEASES));
    }

    /** Connects to a store, which must be new: it will be compacted. */
    public static ControlPlane open(
            List<InetSocketAddress> members, Supplier<Optional<ProcessUsage>> usage, Progress progress)
            throws IOException, InterruptedException {
        Engine idle = Engine.open(members, members.size() * IDLE_CONNECTIONS, usage, progress);
        try {
            for (Link link : idle.links().all()) {
                Exchange.await(ApiServer.currentRevision(link), END_LIMIT, "a read");
            }
            return new ControlPlane(Engine.open(members, API_SERVERS * RESOURCES.size(), usage, progress), idle);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            idle.close();
            throw failed;
        }
    }

    private Link link(int apiServer, Resource resource) {
        return engine.links().all().get(RESOURCES.indexOf(resource) * API_SERVERS + apiServer);
    }

    /** Creates the objects, starts the API servers, and runs the load. */
    public Outcome run(int nodes, Timing timing) throws IOException, InterruptedException {
        List<Write> writes = model.create(nodes);
        engine.runAll(new Fill(contents, writes), Plan.ofTotal(Engine.PREPARING_CLIENTS, writes.size()));
        Run run = new Run(loop, timing);
        List<ApiServer> servers = IntStream.range(0, API_SERVERS)
                .mapToObj(number -> new ApiServer(run, resource -> link(number, resource)))
                .toList();
        EventLeases leases = new EventLeases(run, link(0, Resource.EVENTS));
        await(
                run,
                START_LIMIT,
                "the first compaction",
                () -> CompletableFuture.allOf(compactor.compactAll(), leases.grant()));
        long startNanos = Ticks.nanos();
        await(run, START_LIMIT, "the start of the API servers", () -> all(servers, server -> server.start(model)));
        double startSeconds = (Ticks.nanos() - startNanos) / 1e9;

        loop.submit(() -> begin(run, servers, leases, nodes, timing)).sync();
        Meter meter = engine.meter(answered::get);
        List<Meter.Reading> minutes = new CopyOnWriteArrayList<>();
        var sampling = loop.scheduleAtFixedRate(() -> minutes.add(meter.read()), 0, 1, TimeUnit.MINUTES);
        engine.await(run.aborted, timing.duration(), nodes + " nodes", meter);
        Meter.Reading end = meter.read();

        await(run, END_LIMIT, "the last answers", run::idle);
        await(run, END_LIMIT, "the last events", () -> all(servers, ApiServer::catchUp));
        sampling.cancel(false);
        loop.submit(() -> servers.forEach(ApiServer::stop)).sync();
        run.ledger.requireComplete();
        return new Outcome(
                !run.aborted.isDone(),
                startSeconds,
                p99(run.writes),
                p99(run.events),
                p99(run.reads),
                end,
                List.copyOf(minutes));
    }

    private void begin(Run run, List<ApiServer> servers, EventLeases leases, int nodes, Timing timing) {
        run.begin();
        Writers writers = new Writers(
                run, model, contents, resource -> link(balancer.nextInt(API_SERVERS), resource), leases, answered);
        run.track(writers.start(nodes * Model.WRITES_PER_NODE_SECOND));
        run.every(timing.compactionNanos(), COMPACTION_PHASE, due -> compactor.turn());
        for (int i = 0; i < API_SERVERS; i++) {
            servers.get(i).read(timing, (i + 0.25) / API_SERVERS);
        }
    }

    /** Starts work on the event loop, and waits for its end or for a failure of the run. */
    private void await(Run run, Duration limit, String what, Supplier<CompletableFuture<Void>> work)
            throws IOException, InterruptedException {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(work).thenComposeAsync(Supplier::get, loop);
        Exchange.await(CompletableFuture.anyOf(run.failure, done), limit, what);
    }

    private static CompletableFuture<Void> all(
            List<ApiServer> servers, Function<ApiServer, CompletableFuture<Void>> work) {
        return CompletableFuture.allOf(servers.stream().map(work).toArray(CompletableFuture<?>[]::new));
    }

    private static double p99(Histogram nanos) {
        return nanos.getValueAtPercentile(99) / 1e6;
    }

    @Override
    public void close() {
        engine.close();
        idle.close();
    }
}
