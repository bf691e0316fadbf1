// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.client.rpc.ChannelSource;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connection to each endpoint of a cluster, and picks one for each call. It connects on the first call,
 * starting with the first endpoint. The others follow a quarter of a second later, or as soon as one fails. A lost
 * connection is reopened with a backoff of up to two seconds. Thread-safe; only {@link #close()} blocks.
 */
@SuppressWarnings("CollectionUndefinedEquality") // a future equals only itself
public final class Balancer implements ChannelSource, AutoCloseable {
    private static final Duration HEAD_START = Duration.ofMillis(250);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(2);

    /** How long {@link Policy#ROUND_ROBIN} skips a member that has failed. */
    private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long CLOSE_MILLIS = 200;

    private final Dialer dialer;
    private final Scheduler scheduler;
    private final Policy policy;

    /** The preferred one comes first. This object's monitor guards all state, also that of the subchannels. */
    private final List<Subchannel> subchannels = new ArrayList<>();

    private final Set<CompletableFuture<RpcChannel>> waiting = new LinkedHashSet<>();

    /** The threads that dial or read, with their connection if they have one; also those of former endpoints. */
    private final Map<Thread, Optional<Connection>> running = new HashMap<>();

    private int turn;
    private boolean failFast;
    private boolean started;
    private boolean closed;

    /** How calls are divided among the members. */
    public enum Policy {
        /** All calls go to one member, until it fails. */
        PICK_FIRST,
        /** Calls go to the members in round-robin order. */
        ROUND_ROBIN
    }

    /** One endpoint and its connection. */
    private static final class Subchannel {
        final Endpoint endpoint;

        @Nullable
        Connection connection;

        /** Whether it has begun to connect. From then on, it does so again and again. */
        boolean active;

        /** Whether the last attempt to connect has failed. */
        boolean unreachable;

        int failures;
        long avoidedUntil;
        String problem = "no response yet";

        Subchannel(String endpoint, long now) {
            this.endpoint = Endpoint.parse(endpoint);
            this.avoidedUntil = now;
        }

        boolean isReady() {
            return connection != null && connection.isUsable();
        }
    }

    /**
     * Creates a balancer without connections.
     *
     * @param endpoints at least one, as {@code host:port}, or with {@code http}, {@code https}, {@code unix} or
     *     {@code unixs}. A malformed one counts as unreachable
     */
    public Balancer(List<String> endpoints, Dialer dialer, Policy policy) {
        this.dialer = dialer;
        this.scheduler = dialer.scheduler();
        this.policy = policy;
        update(endpoints);
    }

    /**
     * Lets calls fail with {@link ErrorCode#UNREACHABLE} while all endpoints are known to be unreachable, instead of
     * waiting.
     */
    public synchronized void failFast() {
        failFast = true;
    }

    /** Returns the error for calls that must not wait for a connection; {@code null} if they may. */
    private @Nullable KvorumException refusal() {
        return failFast && subchannels.stream().allMatch(each -> each.unreachable)
                ? new KvorumException(ErrorCode.UNREACHABLE, problem())
                : null;
    }

    /** Returns the endpoints, the preferred one first. */
    public synchronized List<String> endpoints() {
        return subchannels.stream().map(each -> each.endpoint.text()).toList();
    }

    /**
     * Replaces the endpoints. Running calls on removed endpoints are allowed to complete.
     *
     * @throws IllegalArgumentException if there are none
     */
    public void update(List<String> endpoints) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("a client needs at least one endpoint");
        }
        var unused = new ArrayList<Connection>();
        synchronized (this) {
            for (var old : List.copyOf(subchannels)) {
                if (!endpoints.contains(old.endpoint.text())) {
                    subchannels.remove(old);
                    Optional.ofNullable(old.connection).ifPresent(unused::add);
                }
            }
            for (var endpoint : endpoints) {
                if (subchannels.stream()
                        .noneMatch(known -> known.endpoint.text().equals(endpoint))) {
                    subchannels.add(new Subchannel(endpoint, scheduler.nanos()));
                }
            }
            if (started) {
                activateAll();
            }
        }
        unused.forEach(Connection::shutDown);
    }

    /**
     * Replaces the endpoints at intervals, until the balancer is closed. After a failed or empty response, they stay.
     * If all endpoints use TLS, those without it are not taken.
     *
     * @param source finds the current endpoints, usually with {@link RpcClient#clientUrls}
     */
    public synchronized void sync(Duration interval, Supplier<CompletableFuture<List<String>>> source) {
        if (closed) {
            return;
        }
        scheduler.schedule(interval, () -> {
            var unused = source.get().thenApply(this::withoutDowngrade).whenComplete((found, failure) -> {
                var log = LoggerFactory.getLogger(Balancer.class);
                if (failure != null) {
                    log.atWarn()
                            .addKeyValue("error", Errors.of(failure).getMessage())
                            .log("failed to refresh the member list; keeping the current endpoints");
                } else if (!found.isEmpty() && !Set.copyOf(found).equals(Set.copyOf(endpoints()))) {
                    log.atInfo().addKeyValue("endpoints", found).log("the members of the cluster have changed");
                    update(found);
                }
                sync(interval, source);
            });
        });
    }

    private List<String> withoutDowngrade(List<String> found) {
        Predicate<String> secure =
                endpoint -> Endpoint.parse(endpoint).usesTls(dialer.options().tlsByDefault());
        return endpoints().stream().allMatch(secure)
                ? found.stream().filter(secure).toList()
                : found;
    }

    @Override
    public synchronized CompletableFuture<RpcChannel> pick() {
        if (closed) {
            return CompletableFuture.failedFuture(new KvorumException(ErrorCode.CLIENT_CLOSED));
        }
        var ready = ready();
        if (ready != null) {
            return CompletableFuture.completedFuture(ready);
        }
        var refusal = refusal();
        if (refusal != null) {
            return CompletableFuture.failedFuture(refusal);
        }
        if (!started) {
            started = true;
            activate(subchannels.get(0));
            if (subchannels.size() > 1) {
                scheduler.schedule(policy == Policy.PICK_FIRST ? HEAD_START : Duration.ZERO, this::activateAll);
            }
        }
        var later = new CompletableFuture<RpcChannel>();
        waiting.add(later);
        var unused = later.whenComplete((channel, failure) -> forget(later));
        return later;
    }

    private synchronized void forget(CompletableFuture<RpcChannel> waiter) {
        waiting.remove(waiter);
    }

    private @Nullable Connection ready() {
        for (int i = 0; policy == Policy.ROUND_ROBIN && i < subchannels.size(); i++) {
            turn = (turn + 1) % subchannels.size();
            var next = subchannels.get(turn);
            if (next.isReady() && scheduler.nanos() - next.avoidedUntil >= 0) {
                return next.connection;
            }
        }
        for (var each : subchannels) {
            if (each.isReady()) {
                return each.connection;
            }
        }
        return null;
    }

    @Override
    public synchronized void avoid(RpcChannel channel) {
        subchannels.stream()
                .filter(each -> each.connection == channel)
                .findAny()
                .ifPresent(this::demote);
    }

    private void demote(Subchannel failed) {
        if (subchannels.remove(failed)) {
            subchannels.add(failed);
            failed.avoidedUntil = scheduler.nanos() + AVOIDED_NANOS;
            activateAll();
        }
    }

    @Override
    public synchronized int size() {
        return subchannels.size();
    }

    @Override
    public synchronized String problem() {
        return subchannels.stream().anyMatch(Subchannel::isReady)
                ? ""
                : subchannels.stream()
                        .map(each -> each.endpoint.text() + ": " + each.problem)
                        .sorted()
                        .collect(Collectors.joining("; "));
    }

    private synchronized void activateAll() {
        subchannels.forEach(this::activate);
    }

    private void activate(Subchannel subchannel) {
        if (!subchannel.active) {
            subchannel.active = true;
            connect(subchannel);
        }
    }

    private synchronized void connect(Subchannel subchannel) {
        if (!closed && subchannels.contains(subchannel)) {
            int failures = subchannel.failures;
            var thread = new Thread(() -> serve(subchannel, failures), "kvorum-client-reader");
            thread.setDaemon(true);
            running.put(thread, Optional.empty());
            thread.start();
        }
    }

    /** Opens a connection, and reads it until its end. */
    private void serve(Subchannel subchannel, int failures) {
        var options = dialer.options();
        Connection connection = null;
        String problem = "internal client error";
        try {
            // After a failure, a name with several addresses begins with the next one.
            var opened = dialer.dial(
                    subchannel.endpoint,
                    failures,
                    "h2",
                    options.connectTimeout(),
                    (socket, raw) -> new Connection(subchannel.endpoint, socket, raw, options, scheduler));
            connection = opened;
            connected(subchannel, opened);
            opened.whenDraining(() -> lost(subchannel, opened, "the last connection accepts no new calls"));
            problem = opened.run();
        } catch (IOException e) {
            problem = String.valueOf(e.getMessage());
        } finally {
            synchronized (this) {
                lost(subchannel, connection, problem);
                running.remove(Thread.currentThread());
            }
        }
    }

    private void connected(Subchannel subchannel, Connection connection) {
        List<CompletableFuture<RpcChannel>> served;
        synchronized (this) {
            if (closed || !subchannels.contains(subchannel)) {
                connection.abort(new KvorumException(ErrorCode.CLIENT_CLOSED));
                return;
            }
            running.put(Thread.currentThread(), Optional.of(connection));
            subchannel.connection = connection;
            subchannel.unreachable = false;
            subchannel.failures = 0;
            served = List.copyOf(waiting);
        }
        served.forEach(waiter -> waiter.complete(connection));
    }

    /** Reconnects after a backoff, unless that is already scheduled for this connection. */
    private synchronized void lost(Subchannel subchannel, @Nullable Connection connection, String problem) {
        if (subchannel.connection == connection && !closed) {
            subchannel.connection = null;
            subchannel.problem = problem;
            subchannel.unreachable = connection == null;
            demote(subchannel);
            var refusal = refusal();
            if (refusal != null) {
                var refused = List.copyOf(waiting);
                scheduler.execute(() -> refused.forEach(waiter -> waiter.completeExceptionally(refusal)));
            }
            scheduler.schedule(scheduler.backoff(subchannel.failures++ + 2, BACKOFF_MAX), () -> connect(subchannel));
        }
    }

    /**
     * Closes all connections. All calls fail with {@link ErrorCode#CLIENT_CLOSED}. Waits briefly for the threads,
     * because a JVM exits 300 ms later while one of them is in a system call.
     */
    @Override
    public void close() {
        Map<Thread, Optional<Connection>> threads;
        List<CompletableFuture<RpcChannel>> waiters;
        synchronized (this) {
            closed = true;
            threads = Map.copyOf(running);
            waiters = List.copyOf(waiting);
        }
        var reason = new KvorumException(ErrorCode.CLIENT_CLOSED);
        waiters.forEach(waiter -> waiter.completeExceptionally(reason));
        threads.forEach((thread, connection) ->
                connection.ifPresentOrElse(open -> open.abort(reason), () -> dialer.abort(thread)));
        try {
            for (var thread : threads.keySet()) {
                if (thread != Thread.currentThread()) {
                    thread.join(CLOSE_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
