// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.HeldLock;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Ticker;
import org.kvorum.leader.Dependent.State;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.service.ListenerHook;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of one framework in one election. It campaigns while no other framework can run more of the components, and
 * resigns otherwise. Only the lock makes the leadership exclusive; the offers decide who asks for it.
 *
 * <p>Thread-safe. One thread owns the state, and waits neither for application code nor for the cluster.
 */
final class Campaign {
    static final String CONDITION = "kvorum.leader.", TOKEN = "kvorum.leader.token", KEY = "kvorum.leader.key";

    private static final Logger LOG = LoggerFactory.getLogger(Campaign.class);

    /** SCR has no event for a failed activation, and announces other changes five seconds late. */
    private static final Duration POLL = Duration.ofSeconds(1), POLL_WHILE_CHANGING = Duration.ofMillis(100);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final BundleContext context;
    private final Ticker ticker;
    private final Settings settings;
    private final Election election;
    private final Dependents dependents;
    private final Listeners listeners;
    private final Failures failures;
    private final Problems problems;
    private final Offers offers;
    private final List<ServiceRegistration<?>> services;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread;
    private volatile boolean closed;
    private volatile String role = "candidate";
    private volatile CompletableFuture<String> transfer = CompletableFuture.completedFuture("");

    private List<Dependent> components = List.of();
    private @Nullable CompletableFuture<HeldLock> attempt;
    private @Nullable Term term;

    /** The earlier terms whose components have stopped, except for activations that have not returned. */
    private final List<Term> unfinished = new ArrayList<>();

    private String attemptError = "";
    private boolean transferring;
    private long successorRank;
    private long changedAt;
    private long preferredAt;
    private long announcedAt;
    private int announcements;
    private Set<String> blockedWhenElected = Set.of();

    record Settings(String prefix, String name, String candidate, Duration ttl) {
        Duration activationTimeout() {
            return ttl.plus(ttl).plus(ttl);
        }
    }

    /** One leadership, until its components have stopped. Thread-safe. */
    private final class Term {
        final HeldLock lock;
        final ConditionService condition;
        final CompletableFuture<Void> released = new CompletableFuture<>();
        volatile @Nullable Withdrawal withdrawal;

        Term(HeldLock lock) {
            this.lock = lock;
            this.condition = new ConditionService(
                    context,
                    dependents.id(),
                    Map.of(TOKEN, lock.revision(), KEY, lock.key().toStringUtf8()));
        }

        Optional<Withdrawal> withdrawal() {
            return Optional.ofNullable(withdrawal);
        }

        synchronized Withdrawal end(String reason, Duration activationTimeout) {
            var result = withdrawal;
            if (result == null) {
                boolean held = lock.isHeld();
                result = new Withdrawal(condition, dependents, ticker, lock::isHeld, activationTimeout);
                withdrawal = result;
                (held ? LOG.atInfo() : LOG.atWarn())
                        .addKeyValue("election", settings.name())
                        .addKeyValue("reason", reason)
                        .log(held ? "this framework resigns" : "this framework has lost its leadership");
                var unused =
                        result.stopped().thenCompose(done -> lock.release()).thenRun(() -> released.complete(null));
            }
            return result;
        }

        /** The lock deletes its key when this method returns. */
        void lost() {
            var started = end("its lease was not renewed, or its key was deleted", settings.activationTimeout());
            wakeUps.release();
            started.await(settings.ttl());
        }
    }

    Campaign(BundleContext context, Client client, ServiceComponentRuntime scr, Settings settings) {
        var name = settings.name();
        var scheduler = ClientRuntime.of(client).scheduler();
        this.context = context;
        this.ticker = scheduler;
        this.settings = settings;
        this.election = new Election(client, settings.prefix() + name);
        this.dependents = new Dependents(context, scr, CONDITION + name);
        this.listeners = new Listeners(dependents);
        this.failures = new Failures(settings.ttl(), settings.activationTimeout());
        this.problems = new Problems(name);
        this.changedAt = ticker.nanos();
        this.offers = new Offers(
                client,
                settings.prefix() + ".offers/" + name + "/",
                Long.toHexString(scheduler.random().nextLong()),
                settings.ttl(),
                wakeUps::release);
        Function<Duration, String> command = this::transfer;
        this.services = List.of(
                context.registerService(ListenerHook.class, listeners, null),
                context.registerService(
                        Supplier.class,
                        problems,
                        FrameworkUtil.asDictionary(Map.of(Problems.PROPERTY, "election/" + name))),
                context.registerService(
                        Function.class, command, FrameworkUtil.asDictionary(Map.of("kvorum.transfer", name))));
        this.thread = Tasks.start(dependents.id(), this::run);
    }

    /** Returns the role of this framework and its problems, for the shell. */
    String status() {
        return Stream.concat(Stream.of(role), problems.get().stream()).collect(Collectors.joining("; "));
    }

    private void run() {
        try {
            while (!closed) {
                long now = ticker.nanos();
                try {
                    step(now);
                } catch (RuntimeException e) {
                    problems.update(List.of(), List.of("The components cannot be checked: " + e + "."), now);
                }
                var poll = now - changedAt < POLL.toNanos() ? POLL_WHILE_CHANGING : POLL;
                if (wakeUps.tryAcquire(poll.toNanos(), TimeUnit.NANOSECONDS)) {
                    wakeUps.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            leave();
        }
    }

    private void step(long now) {
        if (term != null
                && term.withdrawal().filter(each -> each.stopped().isDone()).isPresent()) {
            unfinished.add(term);
            term = null;
        }
        unfinished.removeIf(each -> each.withdrawal().orElseThrow().isFinished());
        var others = offers.others();
        observe(others, now);
        var own = offer();
        boolean outranked = others.stream().anyMatch(other -> other.rank() > own.rank());
        followTransfer(own, others);
        if (term == null) {
            campaign(
                    own.eligible()
                            && !outranked
                            && !transferring
                            && offers.error().isEmpty(),
                    now);
        } else if (leads()) {
            lead(term, own, outranked, now);
        }
        var next = offer();
        offers.publish(next);
        role = leads() ? "leader" : term != null ? "stopping" : next.eligible() && !outranked ? "candidate" : "standby";
        report(next, others, now);
    }

    private Optional<Withdrawal> withdrawal() {
        return Optional.ofNullable(term).flatMap(Term::withdrawal);
    }

    /** Returns the names of the component descriptions that are still busy with an earlier term. */
    private Set<String> busy() {
        return Stream.concat(unfinished.stream(), Stream.ofNullable(term))
                .flatMap(each -> each.withdrawal().stream())
                .flatMap(each -> each.busy().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean leads() {
        return term != null && term.withdrawal == null;
    }

    private void observe(List<Offer> others, long now) {
        if (withdrawal().isPresent()) {
            return;
        }
        // A component is disabled during its restart, so it keeps its last state.
        var restarting = dependents.restarting();
        var before = components;
        components = Stream.concat(
                        dependents.scan().stream().filter(each -> !restarting.contains(each.type())),
                        before.stream().filter(each -> restarting.contains(each.type())))
                .toList();
        failures.observe(components, leads(), now);
        if (!leads()) {
            var running = running(others);
            boolean idle = running.isEmpty() && offer().runnable().isEmpty();
            components.forEach(each -> failures.expire(each, !idle && !running.contains(each.name()), now));
        }
    }

    private static Set<String> running(List<Offer> all) {
        return all.stream().flatMap(each -> each.running().stream()).collect(Collectors.toSet());
    }

    private Set<String> names(Predicate<Dependent> filter) {
        return components.stream().filter(filter).map(Dependent::name).collect(Collectors.toSet());
    }

    private Offer offer() {
        var busy = busy();
        Predicate<Dependent> canRun = each -> each.state() != State.BLOCKED
                && failures.current(each).isEmpty()
                && !busy.contains(each.type().name());
        var runnable = names(each -> !each.isIndirect() && canRun.test(each));
        boolean listens = listeners.existBeside(components);
        boolean eligible = withdrawal().isEmpty()
                && !transferring
                && (!runnable.isEmpty() || (unfinished.isEmpty() && (components.isEmpty() || listens)));
        return new Offer(
                settings.candidate(),
                eligible,
                leads(),
                listens,
                runnable,
                names(each -> each.isIndirect() && !canRun.test(each)),
                names(each -> leads() && each.runs()));
    }

    private void campaign(boolean wanted, long now) {
        var current = attempt;
        if (!wanted) {
            cancelAttempt();
        } else if (current == null) {
            attempt = election.campaign(settings.candidate(), settings.ttl());
            var unused = attempt.thenRun(wakeUps::release);
        } else if (current.isCompletedExceptionally()) {
            attemptError = current.handle((lock, failure) -> " The last campaign has failed: "
                            + Errors.of(failure).getMessage() + ".")
                    .join();
            attempt = null;
        } else if (current.isDone() && !current.join().isHeld()) {
            cancelAttempt();
        } else if (current.isDone()) {
            var lock = current.join();
            LOG.atInfo()
                    .addKeyValue("election", settings.name())
                    .addKeyValue("token", lock.revision())
                    .log("this framework is the leader");
            var started = new Term(lock);
            var unused = lock.lost().thenRun(started::lost);
            term = started;
            attempt = null;
            attemptError = "";
            blockedWhenElected = names(each -> each.state() == State.BLOCKED);
            changedAt = now;
            preferredAt = now;
            announcedAt = now;
            announcements = 0;
        }
    }

    private void cancelAttempt() {
        if (attempt != null && !attempt.cancel(false)) {
            var unused = attempt.thenAccept(HeldLock::close);
        }
        attempt = null;
    }

    private void lead(Term current, Offer own, boolean outranked, long now) {
        boolean announcing = !current.condition.notifiers().isEmpty();
        var activating = names(each -> each.state() == State.ACTIVATING);
        var failed = names(each -> failures.current(each).isPresent());
        // A slow activation may finish if there is no better framework.
        boolean preferred = !outranked && (own.eligible() || (announcing && !activating.isEmpty()));
        if (preferred) {
            preferredAt = now;
        }
        // The update of a bundle or a configuration must not move the leadership, so one poll is not enough.
        if (transferring || (!preferred && (!failed.isEmpty() || now - preferredAt > 3 * POLL.toNanos() / 2))) {
            var reason = transferring
                    ? "an operator transfers the leadership"
                    : outranked ? "another framework can run more components" : "no component can run";
            current.end(reason, activationTimeout(now));
            changedAt = now;
            return;
        }
        if (announcing
                && now - announcedAt > settings.ttl().toNanos()
                && announcements < components.size()
                && components.stream().anyMatch(each -> each.state() == State.WAITING && !each.bound())) {
            announcedAt = now;
            announcements++;
            current.condition.announceAgain();
        }
        for (var each : components) {
            // SCR would lose track of an instance whose activation is still running.
            if (each.isSatisfied() && failures.takeRestart(each, now) && !isBeingActivated(each.type())) {
                dependents.restart(each.type());
            }
        }
    }

    /** Returns how long a withdrawal waits for activations. It does not wait again for those that have timed out. */
    private Duration activationTimeout(long now) {
        var busy = busy();
        var activating = names(each -> each.state() == State.ACTIVATING);
        var overdue = names(each ->
                failures.isOverdue(each, now) || busy.contains(each.type().name()));
        return !activating.isEmpty() && overdue.containsAll(activating) ? Duration.ZERO : settings.activationTimeout();
    }

    private boolean isBeingActivated(Dependent.Spec type) {
        return components.stream().anyMatch(each -> each.type().equals(type) && each.state() == State.ACTIVATING)
                && !dependents
                        .callers(type, Dependents.ACTIVATION, Thread.getAllStackTraces())
                        .isEmpty();
    }

    private void report(Offer own, List<Offer> others, long now) {
        var certain = new ArrayList<String>();
        var suspected = new ArrayList<String>();
        var all = Stream.concat(Stream.of(own), others.stream()).toList();
        var running = running(all);
        var leader = all.stream().filter(Offer::leads).findAny();
        var keys = settings.prefix() + settings.name() + "/";
        for (var each : components) {
            var start = "The component " + each.name();
            boolean runs = running.contains(each.name());
            var failure = runs ? failures.current(each) : failures.last(each);
            if (failure.isPresent()) {
                certain.add(start + " cannot run in this framework: " + failure.get() + ".");
            } else if (!runs && (own.leads() || each.state() == State.BLOCKED)) {
                suspected.add(start + " runs nowhere. In this framework, " + each.reason() + ".");
            } else if (!runs && leader.isPresent()) {
                suspected.add(start + " does not run in the leader "
                        + leader.get().candidate() + ". Check it there, or give it its own election.");
            } else if (!runs) {
                suspected.add(start + " runs nowhere, because no framework leads.");
            }
        }
        if (withdrawal().isPresent() || !unfinished.isEmpty()) {
            var busy = busy();
            suspected.add("A leadership has ended, but "
                    + (busy.isEmpty() ? "a service listener" : String.join(", ", busy))
                    + " has not returned. Take a thread dump, and restart this framework.");
        }
        offers.problem()
                .ifPresent(
                        error -> suspected.add("Cannot use the keys below " + settings.prefix() + ": " + error + "."));
        if (leader.isEmpty() && (attempt != null || !attemptError.isEmpty())) {
            suspected.add("No framework leads. Check who owns the oldest key below " + keys + "." + attemptError);
        }
        if (own.leads() && components.isEmpty() && !own.listens()) {
            suspected.add("Nothing in the leader requires the condition " + dependents.id()
                    + ". Start the application bundle, or correct the name.");
        }
        problems.update(certain, suspected, now);
    }

    private void followTransfer(Offer own, List<Offer> others) {
        var request = transfer;
        if (request.isDone()) {
            transferring = false;
            return;
        }
        if (!transferring && !leads()) {
            var leader =
                    others.stream().filter(Offer::leads).map(Offer::candidate).findAny();
            request.completeExceptionally(new IllegalStateException("this framework is not the leader"
                    + leader.map(name -> "; run the command in " + name).orElse("")));
            return;
        }
        if (!transferring) {
            // Only a leader sees the services that singletons register without SCR.
            var unexpected = names(each -> each.runs() && blockedWhenElected.contains(each.name()));
            successorRank = own.rank() - 2L * unexpected.size();
        }
        var successors = others.stream()
                .filter(other -> other.eligible() && other.rank() >= successorRank)
                .toList();
        transferring = !successors.isEmpty();
        if (successors.isEmpty()) {
            request.completeExceptionally(new IllegalStateException(
                    "no other framework can run as many components; run 'elections' in the others"));
        } else if (!leads()) {
            successors.stream()
                    .filter(other -> other.leads() && other.running().containsAll(other.runnable()))
                    .forEach(other -> request.complete(other.candidate()));
        }
    }

    /**
     * Resigns, and returns the name of the next leader when its components run.
     *
     * @throws IllegalStateException with a message for the operator, if that is refused or takes too long
     */
    private synchronized String transfer(Duration timeout) {
        var request = new CompletableFuture<String>();
        transfer = request;
        wakeUps.release();
        try {
            return request.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(Futures.unwrap(e).getMessage(), e);
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "no other framework runs the components yet; this framework: " + status(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } finally {
            request.cancel(false);
            wakeUps.release();
        }
    }

    private void leave() {
        cancelAttempt();
        var released = offers.close();
        var last = term != null || unfinished.isEmpty() ? term : unfinished.get(unfinished.size() - 1);
        if (last != null) {
            last.end("the election is stopping", activationTimeout(ticker.nanos()))
                    .await(STOP_TIMEOUT);
            released = CompletableFuture.allOf(released, last.released);
        }
        if (!Tasks.awaitRelease(released)) {
            LOG.atWarn()
                    .addKeyValue("election", settings.name())
                    .addKeyValue("busy-components", busy())
                    .log("failed to leave the election; the successor may have to wait for the TTL");
        }
    }

    /**
     * Deactivates the singletons first. Then waits for the release, because the member may stop next. If a component
     * blocks, the key stays after this method has returned.
     */
    void close() {
        closed = true;
        wakeUps.release();
        Tasks.join(thread, STOP_TIMEOUT.plus(Tasks.RELEASE_TIMEOUT));
        services.forEach(ServiceRegistration::unregister);
    }
}
