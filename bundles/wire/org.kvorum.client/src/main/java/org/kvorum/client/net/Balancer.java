// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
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
import org.kvorum.concurrent.Backoff;
import org.kvorum.concurrent.Futures;

/**
 * Keeps a connection to each address of each endpoint of a cluster, and picks one for each call. It connects on the
 * first call, starting with the first endpoint. The others follow a quarter of a second later, or as soon as one fails.
 * A lost connection is reopened with a backoff of up to two seconds; its name is resolved again each time. Thread-safe;
 * only {@link #close()} blocks.
 */
@SuppressWarnings("CollectionUndefinedEquality") // a future equals only itself
public final class Balancer implements ChannelSource, AutoCloseable {
    private static final Duration HEAD_START = Duration.ofMillis(250);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(2);

    /** How long a member that has failed counts as avoided. */
    private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The minimum age at which a connection is replaced because its member does not serve. */
    private static final long REPLACEABLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long CLOSE_MILLIS = 200;
    /** The delay before a return to the preferred member. It grows while returns fail, so that they settle. */
    private static final Backoff RETURN_DELAY = new Backoff(Duration.ofSeconds(10), Duration.ofHours(1));

    /** A return has failed if the member does not serve a call within this time. */
    private static final long RETURN_TRIAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How long a member that has failed its probe is left alone. */
    private static final long UNFIT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final MemberConnector connector;
    private final Scheduler scheduler;
    private final Policy policy;

    /** The preferred one comes first. This object's monitor guards all state, also that of the subchannels. */
    private final List<Subchannel> subchannels = new ArrayList<>();

    private final Set<CompletableFuture<RpcChannel>> waiting = new LinkedHashSet<>();
    private final Set<CompletableFuture<?>> connecting = new LinkedHashSet<>();

    /** All open connections, also those that only complete their calls. */
    private final Set<MemberConnector.Channel> open = new LinkedHashSet<>();

    /** The configured endpoints, or the result of the last synchronization. */
    private List<String> wanted = List.of();

    private int turn;
    private final AtomicLong outages = new AtomicLong();
    private boolean failFast;
    private final List<Consumer<Predicate<RpcChannel>>> moveListeners = new CopyOnWriteArrayList<>();
    private Runnable onTrouble = () -> {};
    private @Nullable Function<RpcChannel, CompletableFuture<Boolean>> fitness;
    private boolean returning;
    private int failedReturns;
    private OptionalLong returnedAt = OptionalLong.empty();
    private boolean early;
    private boolean started;
    private boolean closed;

    /** How calls are divided among the members. */
    public enum Policy {
        /** All calls go to one member, until it fails. */
        PICK_FIRST,
        /** Calls go to the members in round-robin order. */
        ROUND_ROBIN
    }

    /** One server of an endpoint, and its connection. */
    private static final class Subchannel {
        final String endpoint;

        /** Empty until the endpoint is resolved. */
        List<SocketAddress> addresses;

        MemberConnector.@Nullable Channel connection;

        /** Whether an attempt to connect is running or scheduled. */
        boolean connecting;

        /** Whether the last attempt to connect has failed. */
        boolean unreachable;

        int failures;
        long avoidedUntil;
        long attemptedAt;
        /** The client prefers the member with the lowest one. Each client draws its own, so clients spread evenly. */
        double rank;

        String problem = "no response yet";

        Subchannel(String endpoint, List<SocketAddress> addresses, long now) {
            this.endpoint = endpoint;
            this.addresses = addresses;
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
    public Balancer(List<String> endpoints, MemberConnector connector, Policy policy) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("a client needs at least one endpoint");
        }
        this.connector = connector;
        this.scheduler = connector.scheduler();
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

    /** Also connects to members that have not joined their cluster, for diagnostics. Call it before the first call. */
    public synchronized void connectEarly() {
        early = true;
    }

    /**
     * Gives the members a random order, and returns to the first one that works after each failover. Otherwise, a
     * rolling restart would leave all clients on one member. Call it before the first call.
     *
     * @param probe completes with whether the member behind a channel can serve this client
     * @param trouble runs after a member has failed; must not block
     */
    public synchronized void spread(Function<RpcChannel, CompletableFuture<Boolean>> probe, Runnable trouble) {
        fitness = probe;
        onTrouble = trouble;
        subchannels.forEach(each -> each.rank = scheduler.random().nextDouble());
        subchannels.sort(Comparator.comparingDouble(each -> each.rank));
    }

    @Override
    public void onMove(Consumer<Predicate<RpcChannel>> listener) {
        moveListeners.add(listener);
    }

    /** Returns a subchannel that was found later, with a rank above a limit. */
    private Subchannel newSubchannel(String endpoint, List<SocketAddress> addresses, double rankMin) {
        var subchannel = new Subchannel(endpoint, addresses, scheduler.nanos());
        subchannel.rank = fitness == null ? 0 : scheduler.random().nextDouble(rankMin, 1);
        return subchannel;
    }

    private synchronized void returnLater() {
        if (fitness != null && !returning && !closed && subchannels.size() > 1) {
            returning = true;
            scheduler.schedule(RETURN_DELAY.jittered(failedReturns, scheduler.random()), this::tryToReturn);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void tryToReturn() {
        Subchannel best;
        RpcChannel channel;
        boolean inUse;
        synchronized (this) {
            best = subchannels.stream()
                    .filter(this::isPreferable)
                    .min(Comparator.comparingDouble(each -> each.rank))
                    .orElse(null);
            channel = best == null ? null : best.connection;
            inUse = channel == ready();
        }
        if (best == null || channel == null) {
            endReturn();
        } else if (inUse) {
            moveStreams();
            endReturn();
        } else {
            var _ = Objects.requireNonNull(fitness)
                    .apply(channel)
                    .whenCompleteAsync(
                            (fit, failure) -> {
                                if (returnTo(best, channel, failure == null && fit)) {
                                    moveStreams();
                                }
                                endReturn();
                            },
                            scheduler.internal());
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized boolean returnTo(Subchannel best, RpcChannel probed, boolean fit) {
        if (!fit) {
            best.avoidedUntil = scheduler.nanos() + UNFIT_NANOS;
        } else if (best.connection == probed && subchannels.remove(best)) {
            subchannels.addFirst(best);
            returnedAt = OptionalLong.of(scheduler.nanos());
            return true;
        }
        return false;
    }

    /** Tries again while a better member is connected. One that connects later starts the next attempt. */
    private synchronized void endReturn() {
        returning = false;
        var ready = subchannels.stream().filter(Subchannel::isReady).toList();
        if (ready.stream().anyMatch(each -> each.rank < ready.getFirst().rank)) {
            returnLater();
        }
    }

    private void moveStreams() {
        moveListeners.forEach(listener -> listener.accept(this::isSpare));
    }

    /** A connection that takes no new calls is not spare: it may be full of streams, which would fill the next one. */
    @SuppressWarnings("ReferenceEquality")
    private synchronized boolean isSpare(RpcChannel channel) {
        return channel != ready()
                && subchannels.stream().anyMatch(each -> each.isReady() && each.connection == channel);
    }

    private void countFailedReturn() {
        returnedAt.ifPresent(at -> failedReturns = scheduler.nanos() - at < RETURN_TRIAL_NANOS ? failedReturns + 1 : 0);
        returnedAt = OptionalLong.empty();
    }

    /** Returns the error for calls that must not wait for a connection; {@code null} if they may. */
    private @Nullable KvorumException refusal() {
        return failFast && subchannels.stream().allMatch(each -> each.unreachable)
                ? new KvorumException(ErrorCode.UNREACHABLE, problem())
                : null;
    }

    /** Returns the endpoints, the preferred one first. */
    public synchronized List<String> endpoints() {
        return subchannels.stream().map(each -> each.endpoint).distinct().toList();
    }

    /**
     * Replaces the endpoints at intervals, until the balancer is closed. After a failed or empty response, they stay.
     * An endpoint that works is removed only when all new ones work, because members may advertise names that this
     * client cannot resolve or reach. If all endpoints use TLS, those without it are not taken.
     *
     * @param source finds the current endpoints, usually with {@link RpcClient#clientUrls}
     */
    public synchronized void sync(Duration interval, Supplier<CompletableFuture<List<String>>> source) {
        if (closed) {
            return;
        }
        scheduler.schedule(interval, () -> {
            var _ = source.get().thenApply(this::withoutDowngrade).whenComplete((found, failure) -> {
                if (failure == null && !found.isEmpty()) {
                    update(found);
                    removeUnwanted();
                } else if (failure != null && !Errors.is(failure, ErrorCode.CLIENT_CLOSED)) {
                    Errors.log("failed to refresh the member list; keeping the current endpoints", failure);
                }
                sync(interval, source);
            });
        });
    }

    private List<String> withoutDowngrade(List<String> found) {
        return endpoints().stream().allMatch(connector::usesTls)
                ? found.stream().filter(connector::usesTls).toList()
                : found;
    }

    private synchronized void update(List<String> endpoints) {
        wanted = endpoints.stream().distinct().toList();
        var known = endpoints();
        for (var endpoint : wanted) {
            if (!known.contains(endpoint)) {
                subchannels.add(newSubchannel(endpoint, List.of(), 0));
            }
        }
        if (started) {
            connectAll();
        }
    }

    /** Removes former endpoints. Their running calls are allowed to complete. */
    private void removeUnwanted() {
        var unused = new ArrayList<MemberConnector.Channel>();
        synchronized (this) {
            long working = subchannels.stream()
                    .filter(each -> each.isReady() && wanted.contains(each.endpoint))
                    .map(each -> each.endpoint)
                    .distinct()
                    .count();
            for (var old : List.copyOf(subchannels)) {
                if (!wanted.contains(old.endpoint) && (working == wanted.size() || (working > 0 && old.unreachable))) {
                    subchannels.remove(old);
                    Optional.ofNullable(old.connection).ifPresent(unused::add);
                }
            }
        }
        unused.forEach(MemberConnector.Channel::shutDown);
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
        var later = new CompletableFuture<RpcChannel>();
        waiting.add(later);
        var _ = later.whenComplete((channel, failure) -> forget(later));
        if (!started) {
            started = true;
            if (subchannels.size() > 1) {
                connectOthersLater();
            }
            connect(subchannels.get(0));
        }
        return later;
    }

    private synchronized void forget(CompletableFuture<?> done) {
        waiting.remove(done);
        connecting.remove(done);
    }

    private @Nullable RpcChannel ready() {
        for (int i = 0; policy == Policy.ROUND_ROBIN && i < subchannels.size(); i++) {
            turn = (turn + 1) % subchannels.size();
            if (isPreferable(subchannels.get(turn))) {
                return subchannels.get(turn).connection;
            }
        }
        for (var each : subchannels) {
            if (each.isReady()) {
                return each.connection;
            }
        }
        return null;
    }

    private boolean isPreferable(Subchannel subchannel) {
        return subchannel.isReady() && scheduler.nanos() - subchannel.avoidedUntil >= 0;
    }

    /**
     * {@inheritDoc} If there is no other member, the connection is replaced: its name may have other addresses by now,
     * a load balancer may choose another member, or the connection may be half-open.
     */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public synchronized void avoid(RpcChannel channel) {
        for (var failed : List.copyOf(subchannels)) {
            if (failed.connection != null && failed.connection == channel) {
                countFailedReturn();
                demote(failed);
                scheduler.internal().execute(onTrouble);
                returnLater();
                if (policy == Policy.PICK_FIRST
                        && subchannels.stream().noneMatch(this::isPreferable)
                        && scheduler.nanos() - failed.attemptedAt >= REPLACEABLE_NANOS) {
                    connect(failed);
                }
            }
        }
        if (channel instanceof MemberConnector.Channel connection) {
            connection.probe();
        }
    }

    private void demote(Subchannel failed) {
        if (subchannels.remove(failed)) {
            subchannels.add(failed);
            failed.avoidedUntil = scheduler.nanos() + AVOIDED_NANOS;
            connectAll();
        }
    }

    @Override
    public long outages() {
        return outages.get();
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
                        .map(each -> each.endpoint + ": " + each.problem)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining("; "));
    }

    private void connectOthersLater() {
        scheduler.schedule(policy == Policy.PICK_FIRST ? HEAD_START : Duration.ZERO, this::connectAll);
    }

    private synchronized void connectAll() {
        List.copyOf(subchannels).stream()
                .filter(each -> each.connection == null)
                .forEach(this::connect);
    }

    private void connect(Subchannel subchannel) {
        if (!subchannel.connecting) {
            subchannel.connecting = true;
            resolve(subchannel);
        }
    }

    private synchronized void resolve(Subchannel subchannel) {
        if (!closed && subchannels.contains(subchannel)) {
            subchannel.attemptedAt = scheduler.nanos();
            // Asynchronous, so that the callbacks never run with the monitor held.
            var _ = connector
                    .resolve(subchannel.endpoint)
                    .whenCompleteAsync(
                            (servers, failure) -> {
                                if (failure == null) {
                                    resolved(subchannel, servers);
                                } else {
                                    failed(subchannel, failure);
                                }
                            },
                            scheduler.internal());
        }
    }

    /** Gives each server of an endpoint a subchannel, and connects this one. */
    private synchronized void resolved(Subchannel subchannel, List<List<SocketAddress>> servers) {
        if (closed || !subchannels.contains(subchannel)) {
            return;
        }
        var added = new ArrayList<>(servers);
        subchannels.stream()
                .filter(each -> each.endpoint.equals(subchannel.endpoint))
                .forEach(each -> added.remove(each.addresses));
        if (added.size() > 1) {
            // so that the clients of a cluster do not all use the same member
            Collections.rotate(added, scheduler.random().nextInt(added.size()));
        }
        // The other addresses of a new name come after the one that was just drawn.
        double rankMin = subchannel.addresses.isEmpty() ? subchannel.rank : 0;
        if (!servers.contains(subchannel.addresses)) {
            if (added.isEmpty()) {
                // A connection that works stays, even if its address has left the DNS.
                subchannel.connecting = false;
                subchannels.removeIf(each -> each == subchannel && each.connection == null);
                return;
            }
            subchannel.addresses = added.remove(0);
        }
        // New servers come before those that have failed, but do not displace one that works.
        int place = (int) subchannels.stream()
                .takeWhile(each -> scheduler.nanos() - each.avoidedUntil >= 0)
                .count();
        added.forEach(server -> subchannels.add(place, newSubchannel(subchannel.endpoint, server, rankMin)));
        if (!added.isEmpty()) {
            connectOthersLater();
        }
        var attempt = connector.connect(subchannel.endpoint, subchannel.addresses, early);
        connecting.add(attempt);
        var _ = attempt.whenCompleteAsync(
                (connection, failure) -> {
                    forget(attempt);
                    if (failure == null) {
                        connected(subchannel, connection);
                    } else {
                        failed(subchannel, failure);
                    }
                },
                scheduler.internal());
    }

    private void connected(Subchannel subchannel, MemberConnector.Channel connection) {
        MemberConnector.Channel replaced;
        List<CompletableFuture<RpcChannel>> served;
        synchronized (this) {
            if (closed || !subchannels.contains(subchannel)) {
                connection.abort(new KvorumException(ErrorCode.CLIENT_CLOSED));
                return;
            }
            open.add(connection);
            replaced = subchannel.connection;
            subchannel.connection = connection;
            subchannel.connecting = false;
            subchannel.unreachable = false;
            subchannel.failures = 0;
            served = List.copyOf(waiting);
            returnLater();
        }
        var _ = connection.closed().thenRun(() -> closed(connection));
        var _ = connection.unusable().thenAccept(problem -> lost(subchannel, connection, problem));
        served.forEach(waiter -> waiter.complete(connection));
        if (replaced != null) {
            replaced.shutDown();
        }
        removeUnwanted();
    }

    private synchronized void closed(MemberConnector.Channel connection) {
        open.remove(connection);
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized void lost(Subchannel subchannel, MemberConnector.Channel connection, String problem) {
        if (subchannel.connection == connection) {
            subchannel.connection = null;
            if (!closed) {
                scheduler.internal().execute(onTrouble);
            }
            returnLater();
            subchannel.problem = problem;
            if (subchannels.stream().noneMatch(Subchannel::isReady)) {
                outages.incrementAndGet();
            }
            if (!subchannel.connecting) {
                reconnect(subchannel);
            }
            demote(subchannel);
        }
    }

    private synchronized void failed(Subchannel subchannel, Throwable failure) {
        subchannel.connecting = false;
        if (subchannel.connection == null && !closed) {
            subchannel.problem = String.valueOf(Futures.unwrap(failure).getMessage());
            subchannel.unreachable = true;
            if (subchannels.stream().allMatch(each -> each.unreachable)) {
                scheduler.internal().execute(onTrouble);
            }
            reconnect(subchannel);
            demote(subchannel);
            var refusal = refusal();
            if (refusal != null) {
                var refused = List.copyOf(waiting);
                scheduler.internal().execute(() -> refused.forEach(waiter -> waiter.completeExceptionally(refusal)));
            }
        }
    }

    private void reconnect(Subchannel subchannel) {
        subchannel.connecting = true;
        if (!closed) {
            scheduler.schedule(scheduler.backoff(subchannel.failures++ + 2, BACKOFF_MAX), () -> resolve(subchannel));
        }
    }

    /**
     * Closes all connections. All calls fail with {@link ErrorCode#CLIENT_CLOSED}. Waits briefly for the threads,
     * because a JVM exits 300 ms later while one of them is in a system call.
     */
    @Override
    public void close() {
        List<MemberConnector.Channel> connections;
        var pending = new ArrayList<CompletableFuture<?>>();
        synchronized (this) {
            closed = true;
            connections = List.copyOf(open);
            pending.addAll(waiting);
            pending.addAll(connecting);
        }
        var reason = new KvorumException(ErrorCode.CLIENT_CLOSED);
        pending.forEach(future -> future.completeExceptionally(reason));
        connections.forEach(connection -> connection.abort(reason));
        try {
            CompletableFuture.allOf(connections.stream()
                            .map(MemberConnector.Channel::closed)
                            .toArray(CompletableFuture<?>[]::new))
                    .get(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The threads are daemons, and end by themselves.
        }
    }
}
