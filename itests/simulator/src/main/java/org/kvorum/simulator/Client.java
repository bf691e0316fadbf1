// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.checker.history.Compare;
import org.kvorum.checker.history.HistoryRecorder;
import org.kvorum.checker.history.KeyRange;
import org.kvorum.checker.history.Outcome;
import org.kvorum.checker.history.Request;
import org.kvorum.checker.history.Response;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;

/** A client that reads and writes, one request after the other, and records the results. */
final class Client {
    static final int TTL_SECONDS_MAX = 8;

    /**
     * All clients together slow down after this many requests, and write short values after this many bytes, so that
     * every run is short.
     */
    private static final int FAST_REQUESTS_MAX = 1200;

    private static final long LARGE_BYTES_MAX = 1_200_000;
    private static final Duration SLOW_THINK = Duration.ofMillis(300);
    private static final int COLD_KEYS = 150;

    /**
     * The client's timeouts. With short ones, many requests have an unknown outcome; with long ones, the client is idle
     * for longer.
     */
    private static final List<Duration> TIMEOUT =
            List.of(Duration.ofMillis(200), Duration.ofMillis(700), Duration.ofSeconds(2), Duration.ofSeconds(9));

    private final World world;
    private final EventLoop loop;
    private final HistoryRecorder recorder;
    private final Dice dice;
    private final Clock clock;
    private final Scenario scenario;
    private final int number;
    private final List<Long> leases;

    private Machine home;
    private long lastRevision;
    private int requests;
    private long bytes;
    private int values;
    private int lives;
    private boolean stopped;
    private boolean busy;
    private boolean goodbye;

    Client(World world, int number, Machine home, List<Long> leases) {
        this.world = world;
        this.loop = world.loop();
        this.recorder = world.recorder();
        this.clock = world.clock();
        this.scenario = world.scenario();
        this.dice = world.dice("client " + number);
        this.lastRevision = world.startRevision();
        this.number = number;
        this.home = home;
        this.leases = leases;
    }

    void start() {
        think();
    }

    /** Stops sending requests. */
    void stop() {
        stopped = true;
    }

    /** Sends a last write, so that all watchers receive an event. */
    void sayGoodbye() {
        stopped = true;
        goodbye = true;
        if (!busy) {
            next();
        }
    }

    boolean isIdle() {
        return stopped && !goodbye && !busy;
    }

    private void think() {
        busy = false;
        // The fast requests are spread over the whole run.
        double part = Math.min(
                1, (world.clock().now() + 2e9) / scenario.get(Scenario.FAULTY).toNanos());
        boolean fast = ++requests * scenario.get(Scenario.CLIENTS) < FAST_REQUESTS_MAX * part;
        loop.schedule(dice.between(Duration.ZERO, fast ? scenario.get(Scenario.THINK) : SLOW_THINK), this::next);
    }

    private void next() {
        if (stopped && !goodbye) {
            return;
        }
        if (goodbye || dice.chance(0.05)) {
            home = dice.oneOf(world.machines());
        }
        var member = home.member();
        if (member.isEmpty()) {
            home = dice.oneOf(world.machines());
            loop.schedule(Duration.ofMillis(50), this::next);
            return;
        }
        busy = true;
        if (goodbye) {
            new Exchange(put(0)).begin(member.get());
        } else if (dice.chance(0.02)) {
            aside(member.get());
        } else if (!member.get().maintenance().alarms(0).isEmpty() && !scenario.hasApplications() && dice.chance(0.5)) {
            new Exchange(dice.chance(0.5) ? new Request.Delete(keys(), false) : compact()).begin(member.get());
        } else {
            new Exchange(request()).begin(member.get());
        }
    }

    /** A request and its response. */
    private final class Exchange {
        private final Request request;
        private final int id;
        private Authorization.@Nullable Sent sent;
        private boolean over;

        Exchange(Request request) {
            this.request = request;
            this.id = recorder.invoke(number + 1000 * lives, clock.now(), request);
            world.trace().add(() -> "client " + number + " #" + id + " at " + home.name() + " " + request);
        }

        void begin(KvorumMember member) {
            loop.schedule(dice.oneOf(TIMEOUT), () -> end(Outcome.UNKNOWN));
            CompletableFuture<Response> reply;
            try {
                sent = world.authorization().send(member, caller(member, request), request);
                reply = Translation.call(member, request, sent.caller());
            } catch (RuntimeException e) {
                reply = CompletableFuture.failedFuture(e);
            }
            var machine = home;
            int incarnation = machine.incarnation();
            var unused = reply.whenComplete((response, failure) -> {
                if (response != null && isLinearizable(request)) {
                    world.freshness().acknowledged(response.revision());
                }
                // The response takes some time, and may be lost.
                if (!dice.chance(0.01)) {
                    loop.schedule(
                            dice.between(Duration.ofNanos(20_000), scenario.get(Scenario.LATENCY)),
                            () -> end(outcome(response, failure, machine, incarnation)));
                }
            });
        }

        private Outcome outcome(
                @Nullable Response response, @Nullable Throwable failure, Machine machine, int incarnation) {
            if (response != null) {
                check(null);
                return new Outcome.Done(response);
            }
            var cause = Futures.unwrap(Objects.requireNonNull(failure));
            if (cause instanceof RequestException refused) {
                check(refused.error());
            }
            var outcome = cause == null ? null : Translation.outcome(cause);
            if (cause instanceof RequestException refused) {
                world.trace().add(() -> "client " + number + " #" + id + " hears " + refused.error());
                if (refused.error() == ErrorCode.LEARNER_UNSUPPORTED) {
                    home = dice.oneOf(world.machines());
                }
            }
            if (outcome != null) {
                return outcome;
            }
            // A failing member may return any error to its clients.
            if (machine.runs(incarnation) && !machine.mayFail()) {
                world.violation(
                        "client",
                        "request " + request + " ended with " + (cause == null ? "nothing" : World.stack(cause)));
            }
            return Outcome.UNKNOWN;
        }

        private void check(@Nullable ErrorCode refusal) {
            if (sent != null) {
                world.authorization().check(sent, refusal);
            }
        }

        private void end(Outcome outcome) {
            if (over) {
                return;
            }
            over = true;
            world.trace()
                    .count(
                            outcome instanceof Outcome.Unknown
                                    ? "requests of unknown outcome"
                                    : "requests with an answer");
            recorder.complete(id, clock.now(), outcome);
            world.trace().add(() -> "client " + number + " #" + id + " " + brief(outcome));
            if (outcome instanceof Outcome.Unknown) {
                // In the checker's model, a client makes one call after the other; this one may still be running, so
                // continue as a new client.
                lives++;
            } else if (outcome instanceof Outcome.Done done) {
                goodbye = false;
                remember(done.response());
            }
            think();
        }
    }

    /**
     * Returns the user that sends the request. Requests for which the model does not know the rules come from the
     * process itself.
     */
    private Caller caller(KvorumMember member, Request request) {
        if (!scenario.get(Scenario.USERS) || goodbye || !isAboutKeys(request) || usesLease(request)) {
            return Caller.process();
        }
        return member.users().auth().isEnabled()
                ? member.users().auth().identify("", Administrator.userOf(number))
                : Caller.unknown();
    }

    private static boolean isAboutKeys(Request request) {
        return request instanceof Request.Range
                || request instanceof Request.Put
                || request instanceof Request.Delete
                || request instanceof Request.Txn;
    }

    private static boolean isLinearizable(Request request) {
        return isAboutKeys(request) && !Authorization.isSerializable(request);
    }

    private static boolean usesLease(Request request) {
        return request instanceof Request.Put put
                ? put.lease() != 0
                : request instanceof Request.Txn txn
                        && Stream.concat(txn.success().stream(), txn.failure().stream())
                                .anyMatch(Client::usesLease);
    }

    private static String brief(Outcome outcome) {
        return outcome instanceof Outcome.Done done ? done.response().toString() : outcome.toString();
    }

    private void remember(Response response) {
        lastRevision = Math.max(lastRevision, response.revision());
        if (response instanceof Response.Granted granted) {
            leases.add(granted.lease());
        }
    }

    /** Sends a request that is not part of the history. */
    private void aside(KvorumMember member) {
        switch (dice.below(4)) {
            case 0 -> home.defragment();
            case 1 -> {
                var unused = member.leases().leaseTimeToLive(lease(), dice.chance(0.5), Caller.process());
            }
            case 2 -> member.leases().lessor().leases();
            default -> member.status();
        }
        think();
    }

    // ------------------------------------------------------------ what to ask

    private Request request() {
        var data = scenario.get(Scenario.DATA);
        if (data != Scenario.Data.SMALL && hasBytesLeft() && dice.chance(data == Scenario.Data.LARGE ? 0.1 : 0.03)) {
            return bulk();
        }
        return switch (dice.weighted(scenario.get(Scenario.ASKS))) {
            case PUT -> put(0);
            case PUT_WITH_LEASE -> put(lease());
            case RANGE -> range();
            case DELETE -> new Request.Delete(keys(), dice.chance(0.4));
            case TXN -> txn();
            case COMPACT -> compact();
            case GRANT ->
                new Request.Grant(dice.chance(0.2) ? 0 : dice.between(1, 1 << 30), dice.between(1, TTL_SECONDS_MAX));
            case REVOKE -> new Request.Revoke(lease());
            case KEEP_ALIVE -> new Request.KeepAlive(lease());
        };
    }

    private long lease() {
        return leases.isEmpty() || dice.chance(0.02)
                ? dice.between(1, 1 << 30)
                : leases.get(leases.size() - 1 - dice.below(Math.min(8, leases.size())));
    }

    private Bytes key() {
        return Bytes.utf8("k" + dice.below(scenario.get(Scenario.HOT_KEYS)));
    }

    /** Returns a revision a little before the last one that this client has seen. */
    private long recentRevision(int distanceMax) {
        return Math.max(world.startRevision(), lastRevision - dice.below(distanceMax));
    }

    private Request compact() {
        return new Request.Compact(recentRevision(20));
    }

    /** Returns a transaction that writes many keys which other requests seldom touch. */
    private Request bulk() {
        var puts = new ArrayList<Request>();
        boolean large = scenario.get(Scenario.DATA) == Scenario.Data.LARGE;
        int first = dice.below(COLD_KEYS);
        for (int i = 5 + dice.below(25); i > 0; i--) {
            int length = !large ? 0 : dice.chance(0.1) ? dice.below(20_000) : dice.below(3000);
            puts.add(Request.Put.of(Bytes.utf8("kz" + (first + i) % COLD_KEYS), value(length)));
        }
        return new Request.Txn(List.of(), puts, List.of());
    }

    private Bytes value(int filling) {
        bytes += filling;
        return Bytes.utf8("c" + number + "-" + values++ + (hasBytesLeft() ? "x".repeat(filling) : ""));
    }

    private boolean hasBytesLeft() {
        return bytes * scenario.get(Scenario.CLIENTS) < LARGE_BYTES_MAX;
    }

    private KeyRange keys() {
        // With much data, few requests read or delete all of it.
        boolean few = scenario.get(Scenario.DATA) != Scenario.Data.SMALL && dice.chance(0.95);
        return switch (dice.below(6)) {
            case 0 -> few ? new KeyRange(Bytes.utf8("a"), Bytes.utf8("k9")) : KeyRange.all();
            case 1 -> new KeyRange(key(), key());
            case 2 -> KeyRange.prefix(Bytes.utf8(few ? "kz1" + dice.below(10) : "k"));
            default -> KeyRange.single(key());
        };
    }

    private Request.Put put(long lease) {
        // Values are usually short, but sometimes a log entry should span several sectors.
        return new Request.Put(key(), value(dice.chance(0.1) ? dice.below(3000) : 0), lease, dice.chance(0.3));
    }

    private Request.Range range() {
        long revision = dice.chance(0.15) ? recentRevision(15) : 0;
        return new Request.Range(keys(), revision, dice.chance(0.3), dice.chance(0.2) ? 1 + dice.below(3) : 0);
    }

    private Request.Txn txn() {
        var compares = new ArrayList<Compare>();
        for (int i = dice.below(3); i > 0; i--) {
            compares.add(compare());
        }
        return new Request.Txn(compares, branch(), branch());
    }

    private Compare compare() {
        var target = dice.oneOf(List.of(Compare.Target.values()));
        var range = dice.chance(0.1) ? keys() : KeyRange.single(key());
        return new Compare(
                target,
                dice.oneOf(List.of(Compare.Result.values())),
                range,
                switch (target) {
                    case VERSION -> dice.below(4);
                    case LEASE -> dice.chance(0.5) ? 0 : lease();
                    case VALUE -> 0;
                    default -> Math.max(0, lastRevision - dice.below(10));
                },
                target == Compare.Target.VALUE
                        ? Bytes.utf8("c" + dice.below(scenario.get(Scenario.CLIENTS)) + "-" + dice.below(values + 1))
                        : Bytes.EMPTY);
    }

    /** Creates a branch that writes no key twice, as the edge requires. */
    private List<Request> branch() {
        var branch = new ArrayList<Request>();
        var written = new ArrayList<Bytes>();
        for (int i = dice.below(4); i > 0; i--) {
            if (dice.chance(0.3)) {
                branch.add(new Request.Range(keys(), 0, dice.chance(0.3), dice.chance(0.2) ? 1 + dice.below(3) : 0));
                continue;
            }
            var put = put(dice.chance(0.1) ? lease() : 0);
            if (!written.contains(put.key())) {
                written.add(put.key());
                branch.add(dice.chance(0.25) ? new Request.Delete(KeyRange.single(put.key()), dice.chance(0.4)) : put);
            }
        }
        return branch;
    }
}
