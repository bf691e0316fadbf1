// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.net.MemberConnector;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.SimEnvironment;

/**
 * The network and the threads of one application. A connection delivers messages in order, and detects a silent server
 * as the real one does, by pings and probes.
 */
final class SimConnector implements MemberConnector, Scheduler {
    /** A name with the addresses of all machines. */
    static final String SERVICE = "service:2379";

    /** One address that forwards each connection to any machine. */
    static final String LOAD_BALANCER = "balancer:2379";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PING_INTERVAL = Duration.ofSeconds(10);
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Run run;
    private final String name;
    private final Dice dice;
    private final SimEnvironment environment;
    private final EventLoop timers;
    private final EventLoop futures;
    private final EventLoop listeners;
    private final EventLoop network;
    private final List<Link> links = new ArrayList<>();

    /** Until when no packet passes, by machine; the empty name stands for all. */
    private final Map<String, Long> silentUntil = new HashMap<>();

    private boolean closed;

    SimConnector(Run run, String name, EventLoop network) {
        this.run = run;
        this.name = name;
        this.network = network;
        this.dice = new Dice(run.scenario.seed(), "connections of " + name);
        this.environment = run.simulation.newEnvironment(name);
        this.timers = environment.newEventLoop("timers", run.applications::broken);
        this.futures = environment.newEventLoop("futures", run.applications::broken);
        this.listeners = environment.newEventLoop("listeners", run.applications::broken);
    }

    /**
     * Causes a fault of the connections or the threads. Returns how long it lasts; a half-open connection never
     * recovers.
     */
    Duration strike(List<String> machines) {
        var time = dice.millis(100, dice.chance(0.3) ? 20_000 : 4000);
        var open = List.copyOf(links);
        var fault = dice.oneOf(List.of(
                "half-open connections",
                "silent endpoints",
                "outages",
                "resets",
                "GOAWAYs",
                "blocked listeners",
                "blocked futures",
                "pauses of an application"));
        run.trace.count(fault);
        run.trace.add(() -> name + " has " + fault + ", " + time);
        switch (fault) {
            case "half-open connections" ->
                open.stream().filter(link -> dice.chance(0.7)).forEach(link -> link.halfOpen = true);
            case "silent endpoints" -> silentUntil.merge(dice.oneOf(machines), nanos() + time.toNanos(), Math::max);
            case "outages" -> silentUntil.merge("", nanos() + time.toNanos(), Math::max);
            case "resets" -> open.forEach(link -> timers.execute(() -> link.lose("connection reset")));
            case "GOAWAYs" -> open.forEach(link -> timers.execute(link::shutDown));
            case "blocked listeners" -> environment.stall("listeners", time);
            case "blocked futures" -> environment.stall("futures", time);
            default -> environment.pause(time);
        }
        return time;
    }

    /** Returns the methods of the calls that the client has open. */
    List<String> calls() {
        return links.stream()
                .flatMap(link -> link.calls.stream())
                .map(call -> call.method)
                .toList();
    }

    int connections() {
        return links.size();
    }

    private long silence(String machine) {
        return Math.max(silentUntil.getOrDefault(machine, 0L), silentUntil.getOrDefault("", 0L)) - nanos();
    }

    private Duration latency() {
        return dice.between(Duration.ZERO, run.scenario.get(Scenario.LATENCY));
    }

    // ------------------------------------------------------------ the threads

    @Override
    public void execute(Runnable task) {
        futures.execute(task);
    }

    @Override
    public Executor listeners() {
        return listeners;
    }

    @Override
    public Executor internal() {
        return timers;
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        return timers.schedule(delay, () -> {
            if (!closed) {
                task.run();
            }
        });
    }

    @Override
    public long nanos() {
        return run.simulation.nanos();
    }

    @Override
    public RandomGenerator random() {
        return environment.random();
    }

    @Override
    public void close() {
        closed = true;
    }

    // ------------------------------------------------------------ the connections

    @Override
    public Scheduler scheduler() {
        return this;
    }

    @Override
    public boolean usesTls(String endpoint) {
        return false;
    }

    @Override
    public CompletableFuture<List<List<SocketAddress>>> resolve(String endpoint) {
        var hosts = endpoint.equals(SERVICE)
                ? run.applications.machines()
                : List.of(endpoint.substring(0, endpoint.indexOf(':')));
        return CompletableFuture.completedFuture(hosts.stream()
                .map(host -> List.<SocketAddress>of(InetSocketAddress.createUnresolved(host, 2379)))
                .toList());
    }

    @Override
    public CompletableFuture<Channel> connect(String endpoint, List<SocketAddress> addresses, boolean early) {
        var machine = endpoint.equals(LOAD_BALANCER)
                ? dice.oneOf(run.applications.machines())
                : ((InetSocketAddress) addresses.get(0)).getHostString();
        var result = new CompletableFuture<Channel>();
        var timeout = schedule(CONNECT_TIMEOUT, () -> result.completeExceptionally(new IOException("no response")));
        var unused = result.whenComplete((link, failure) -> timeout.cancel());
        network.schedule(
                latency().plusNanos(Math.max(0, silence(machine))),
                () -> run.applications
                        .edge(machine)
                        .ifPresentOrElse(
                                edge -> edge.loop.execute(() -> timers.execute(() -> {
                                    if (!result.isDone()) {
                                        result.complete(new Link(machine, edge));
                                    }
                                })),
                                () -> timers.execute(
                                        () -> result.completeExceptionally(new IOException("connection refused")))));
        return result;
    }

    private final class Link implements Channel {
        private final String machine;
        private final SimEdge edge;
        private final Pipe toServer;
        private final Pipe toClient = new Pipe(timers);
        private final Set<Call> calls = new LinkedHashSet<>();
        private final CompletableFuture<String> unusable = new CompletableFuture<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private long heard = nanos();
        private boolean halfOpen;
        private boolean probing;

        Link(String machine, SimEdge edge) {
            this.machine = machine;
            this.edge = edge;
            this.toServer = new Pipe(edge.loop);
            links.add(this);
            run.trace.add(() -> name + " is connected to " + machine);
            poll();
        }

        /** One direction. What was sent before the client has closed the connection may still arrive. */
        private final class Pipe {
            private final Executor receiver;
            private final Queue<Runnable> messages = new ArrayDeque<>();

            Pipe(Executor receiver) {
                this.receiver = receiver;
            }

            void send(Runnable message) {
                messages.add(message);
                if (messages.size() == 1) {
                    network.schedule(latency(), this::deliver);
                }
            }

            private void deliver() {
                if (silence(machine) > 0) {
                    network.schedule(Duration.ofNanos(silence(machine)), this::deliver);
                } else if (!halfOpen) {
                    messages.forEach(receiver::execute);
                    messages.clear();
                }
            }
        }

        private void respond(Runnable message) {
            toClient.send(() -> {
                heard = nanos();
                message.run();
            });
        }

        private void poll() {
            if (ended.isDone()) {
                return;
            }
            if (!edge.isRunning() && !halfOpen) {
                // After a power failure, nobody closes the connection.
                halfOpen = dice.chance(0.3);
                respond(() -> lose("the server closed it"));
            }
            if (!calls.isEmpty() && nanos() - heard > PING_INTERVAL.toNanos()) {
                probe();
            }
            schedule(POLL_INTERVAL, this::poll);
        }

        @Override
        public void probe() {
            if (!probing) {
                probing = true;
                long before = heard;
                toServer.send(() -> respond(() -> {}));
                schedule(PING_TIMEOUT, () -> {
                    probing = false;
                    if (heard == before) {
                        lose("no response to a ping");
                    }
                });
            }
        }

        @Override
        public RequestStream open(String method, Map<String, String> metadata, ResponseStream responses) {
            var call = new Call(method, responses);
            if (isUsable()) {
                calls.add(call);
                toServer.send(() -> call.server = edge.channel.open(method, metadata, call));
            } else {
                responses.fail(RpcException.of(ErrorCode.UNREACHABLE));
            }
            return call;
        }

        @Override
        public boolean isUsable() {
            return !unusable.isDone();
        }

        @Override
        public CompletableFuture<String> unusable() {
            return unusable;
        }

        @Override
        public CompletableFuture<Void> closed() {
            return ended;
        }

        @Override
        public void shutDown() {
            unusable.complete("it accepts no new calls");
            if (calls.isEmpty()) {
                links.remove(this);
                ended.complete(null);
            }
        }

        void lose(String reason) {
            abort(new KvorumException(ErrorCode.CONNECTION_LOST, reason));
        }

        @Override
        public void abort(KvorumException reason) {
            if (!ended.isDone()) {
                run.trace.add(() -> name + " loses its connection to " + machine + ": " + reason.getMessage());
            }
            var open = List.copyOf(calls);
            calls.clear();
            shutDown();
            for (var call : open) {
                call.request(RequestStream::cancelled);
                call.responses.fail(Errors.status(reason));
            }
        }

        /** Both ends of a call. */
        private final class Call implements RequestStream, ResponseStream {
            private final String method;
            private final ResponseStream responses;
            private final long opened = nanos();
            private @Nullable RequestStream server;

            Call(String method, ResponseStream responses) {
                this.method = method;
                this.responses = responses;
            }

            void request(Consumer<RequestStream> action) {
                toServer.send(() -> Optional.ofNullable(server).ifPresent(action));
            }

            @Override
            public void next(Bytes message) {
                request(stream -> stream.next(message));
            }

            @Override
            public void halfClosed() {
                request(RequestStream::halfClosed);
            }

            @Override
            public void cancelled() {
                end(() -> {
                    request(RequestStream::cancelled);
                    if (heard < opened) {
                        probe();
                    }
                });
            }

            @Override
            public boolean isReady() {
                return true;
            }

            @Override
            public void send(Bytes message) {
                respond(() -> {
                    if (calls.contains(this)) {
                        responses.send(message);
                    }
                });
            }

            @Override
            public void complete() {
                respond(() -> end(responses::complete));
            }

            @Override
            public void fail(RpcException error) {
                respond(() -> end(() -> {
                    run.trace.add(
                            () -> name + " gets an error of " + method + " from " + machine + ": " + error.text());
                    responses.fail(error);
                }));
            }

            private void end(Runnable last) {
                if (calls.remove(this)) {
                    last.run();
                    if (!isUsable()) {
                        shutDown();
                    }
                }
            }
        }
    }
}
