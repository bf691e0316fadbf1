// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.HeldLock;
import org.kvorum.client.recipe.Election;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Ticker;
import org.kvorum.leader.Candidate.Demand;
import org.kvorum.leader.Candidate.Lock;
import org.kvorum.leader.Candidate.State;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Candidate} of one election: collects its facts, and performs the action of each state that it enters.
 *
 * <p>Thread-safe. One thread owns the state, and waits neither for application code nor for the cluster.
 */
final class Campaign {
    static final String CONDITION = "kvorum.leader.";

    private static final Logger LOG = LoggerFactory.getLogger(Campaign.class);

    private final BundleContext context;
    private final Settings settings;
    private final Singletons singletons;
    private final Problems problems;
    private final CompletableFuture<?> finished;
    private volatile CompletableFuture<Boolean> wakeUp = new CompletableFuture<>();
    private volatile State state = State.STANDBY;
    private volatile boolean closed;
    private volatile long token, resignedToken;
    private CompletableFuture<HeldLock> attempt = new CompletableFuture<>();
    private @Nullable ConditionService condition;

    record Settings(Election election, String name, String candidate, Duration ttl) {}

    Campaign(BundleContext context, Ticker ticker, Singletons singletons, Settings settings) {
        this.context = context;
        this.settings = settings;
        this.singletons = singletons;
        this.problems = new Problems(context, "election/" + settings.name());
        this.finished = Tasks.start("election-" + settings.name(), () -> run(ticker));
    }

    /** Polls, because the Service Component Runtime has no event for a failed activation. */
    private void run(Ticker ticker) {
        var candidate = new Candidate(settings.ttl().toNanos(), ticker.nanos());
        while (state != State.CLOSED) {
            wakeUp = new CompletableFuture<>();
            // The order matters: the scan must be newer than the end of the registration, and the lock newer than the
            // scan.
            boolean busy =
                    condition != null && (condition.isBusy() || (state == State.STOPPING && singletons.isStopping()));
            var found = singletons.scan();
            var lock = !attempt.isDone()
                    ? Lock.NONE
                    : !attempt.isCompletedExceptionally() && attempt.join().isHeld() ? Lock.HELD : Lock.LOST;
            var detail = state == State.CANDIDATE && lock == Lock.LOST
                    ? attempt.handle((held, failure) -> error(failure)).join()
                    : found.detail();
            var demand = closed ? Demand.CLOSE : token == resignedToken ? Demand.RESIGN : Demand.NONE;
            var next =
                    candidate.step(new Candidate.Facts(found.readiness(), lock, busy, demand), detail, ticker.nanos());
            problems.set(candidate.problems(detail, ticker.nanos()));
            if (next == state) {
                Tasks.await(wakeUp, Duration.ofSeconds(1));
            } else {
                enter(next);
                state = next;
            }
        }
    }

    private static String error(@Nullable Throwable failure) {
        return failure == null
                ? ""
                : "Cannot campaign: " + Futures.unwrap(failure).getMessage() + ".";
    }

    private void enter(State next) {
        switch (next) {
            case STANDBY -> {
                attempt.cancel(false);
                var _ = attempt.thenAccept(HeldLock::close);
                attempt = new CompletableFuture<>();
                condition = null;
            }
            case CANDIDATE -> {
                attempt = settings.election().campaign(settings.candidate(), settings.ttl());
                var _ = attempt.thenRun(this::wake);
            }
            case STARTING -> register(attempt.join());
            case STOPPING -> {
                var _ = Objects.requireNonNull(condition).unregister();
                boolean held = attempt.join().isHeld();
                (held ? LOG.atInfo() : LOG.atWarn())
                        .addKeyValue("election", settings.name())
                        .log(held ? "this framework resigns" : "this framework has lost its leadership");
            }
            case LEADER, CLOSED -> {}
        }
    }

    private void register(HeldLock lock) {
        token = lock.revision();
        LOG.atInfo()
                .addKeyValue("election", settings.name())
                .addKeyValue("token", token)
                .log("this framework is the leader");
        var properties = Map.of(
                "kvorum.leader.token", token, "kvorum.leader.key", lock.key().toStringUtf8());
        var service = new ConditionService(context, CONDITION + settings.name(), properties, this::wake);
        condition = service;
        // A loss does not wait for the next step. The lock deletes its key when this stage returns.
        var _ = lock.lost().thenRun(() -> Tasks.await(service.unregister(), settings.ttl()));
    }

    private void wake() {
        wakeUp.complete(true);
    }

    /** Returns the state and the problems, for an operator. */
    String role() {
        var all = problems.problems();
        return state.name().toLowerCase(Locale.ROOT) + (all.isEmpty() ? "" : "; " + String.join(" ", all));
    }

    /** Ends the leadership with this token. Returns {@code false} if that belongs to another framework. */
    boolean resign(long leadership) {
        if (leadership != token) {
            return false;
        }
        resignedToken = leadership;
        wake();
        return true;
    }

    /** Waits until the singletons have stopped. If one hangs, the lock and the report outlast this call. */
    void close() {
        closed = true;
        wake();
        Tasks.await(finished, Tasks.STOP_TIMEOUT);
        var _ = finished.thenRun(problems::close);
    }
}
