// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.concurrent.Ticker;
import org.kvorum.leader.Dependent.Spec;
import org.kvorum.leader.Dependent.State;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Withdraws a condition, and follows its components until they have stopped. Thread-safe.
 *
 * <p>Unregistering is not enough with Felix SCR. It notifies components one after the other, so one that blocks keeps
 * the later ones active, or has them activated after the withdrawal. And after five seconds it stops waiting for a
 * component that is busy on another thread, shows it as unsatisfied, and never deactivates it. So this class restarts
 * such components, and takes from the stacks of the threads whether one is still busy.
 *
 * <p>If a reference disappears while a constructor runs, SCR drops that instance without deactivating it. So during an
 * activation, the condition is only hidden, restarts stop the components, and SCR is notified last.
 */
final class Withdrawal {
    private static final Logger LOG = LoggerFactory.getLogger(Withdrawal.class);
    private static final Duration POLL = Duration.ofMillis(25);

    /** If the listeners return within this time, SCR has not given up on any component. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    private final ConditionService condition;
    private final Dependents dependents;
    private final Ticker ticker;
    private final BooleanSupplier exclusive;
    private final long activationDeadline;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final Thread thread;
    private volatile Set<Spec> busy = Set.of();

    /** The fields below belong to the thread. These are the components that SCR may have given up on. */
    private final Set<Spec> suspects = new HashSet<>();

    private final Set<Spec> restarted = new HashSet<>();
    private final Map<Spec, List<Thread>> activations = new HashMap<>();
    private List<Dependent> components = List.of();

    /** Whether SCR has not been notified yet. */
    private boolean deferring;

    /** The components at the start. */
    private List<Dependent> initial = List.of();

    /** Whether SCR was notified only for the bundles in which no constructor runs. */
    private boolean sparing;

    /** When a step last found no restart pending. */
    private long idleAt;

    /**
     * Starts the withdrawal.
     *
     * @param exclusive whether no successor can start yet, so that there is time to stop in the usual order
     * @param activationTimeout after which an unfinished activation does not delay {@link #stopped} any more
     */
    Withdrawal(
            ConditionService condition,
            Dependents dependents,
            Ticker ticker,
            BooleanSupplier exclusive,
            Duration activationTimeout) {
        this.condition = condition;
        this.dependents = dependents;
        this.ticker = ticker;
        this.exclusive = exclusive;
        this.activationDeadline = ticker.nanos() + activationTimeout.toNanos();
        this.thread = Tasks.start(dependents.id(), this::run);
    }

    /**
     * Completes when no component is active. The condition may then be registered again for those that are not busy.
     */
    CompletableFuture<Void> stopped() {
        return stopped;
    }

    /** Returns whether all application code has returned. */
    boolean isFinished() {
        return !thread.isAlive();
    }

    void await(Duration timeout) {
        Tasks.join(thread, timeout);
    }

    /** Returns the names of the components that delay the withdrawal. */
    List<String> busy() {
        return busy.stream().map(Spec::name).toList();
    }

    private void run() {
        long asked = ticker.nanos();
        while (!condition.notifiers().isEmpty()
                && exclusive.getAsBoolean()
                && ticker.nanos() - asked < SLOW.toNanos()) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        long start = ticker.nanos();
        var event = begin();
        idleAt = ticker.nanos();
        boolean warned = false;
        while (true) {
            boolean notified = Tasks.join(event, POLL);
            long elapsed = ticker.nanos() - start;
            boolean slow = elapsed > SLOW.toNanos();
            boolean finished = false;
            try {
                finished = step(notified, slow);
            } catch (RuntimeException e) {
                (slow && !warned ? LOG.atWarn() : LOG.atDebug())
                        .addKeyValue("condition", dependents.id())
                        .setCause(e)
                        .log("failed to check that the components have stopped; if this lasts, restart this framework");
                warned |= slow;
            }
            if (deferring && !finished && !sparing && mustNotify()) {
                event = notifyEarly();
            } else if (deferring && finished) {
                deferring = false;
                event = condition.unregister();
            } else if (finished) {
                stopped.complete(null);
                return;
            }
            LockSupport.parkNanos(Math.min(elapsed / 20, SLOW.toNanos() / 4));
        }
    }

    /** Returns the thread that notifies the listeners. */
    private Thread begin() {
        boolean announcing = !condition.notifiers().isEmpty();
        try {
            components = dependents.scan();
        } catch (RuntimeException e) {
            LOG.atDebug().setCause(e).log("failed to read the state of the components");
        }
        initial = components;
        deferring = announcing || initial.stream().anyMatch(each -> each.state() == State.ACTIVATING);
        if (!deferring) {
            return condition.unregister();
        }
        initial.forEach(each -> suspects.add(each.type()));
        return hideFrom(initial);
    }

    private Thread hideFrom(List<Dependent> deferred) {
        return condition.hide(listener -> deferred.stream()
                .anyMatch(each -> each.filters()
                                .contains(String.valueOf(listener.getFilter()).replace(" ", ""))
                        && each.type().bundle()
                                == listener.getBundleContext().getBundle().getBundleId()));
    }

    /** Restarts cannot stop the others if the thread of SCR is blocked, or an activation shares their description. */
    private boolean mustNotify() {
        boolean blocked = activations.values().stream().flatMap(List::stream).anyMatch(each -> each.getName()
                        .equals("SCR Component Actor"))
                || components.stream().anyMatch(each -> each.shared() && activations.containsKey(each.type()));
        var endangered = endangered();
        long now = ticker.nanos();
        // A restart may only be slow, so a constructor gets its time: a dropped instance would run forever.
        boolean stalled = !exclusive.getAsBoolean()
                && now - idleAt > SLOW.toNanos()
                && (endangered.isEmpty() || now - activationDeadline >= 0);
        return (blocked || stalled) && (endangered.isEmpty() || !exclusive.getAsBoolean());
    }

    private List<Spec> endangered() {
        return activations.keySet().stream().filter(Spec::injected).toList();
    }

    /** The components of a bundle share a listener, so a constructor is spared only if it is alone there. */
    private Thread notifyEarly() {
        var endangered = endangered();
        var neighbours = initial.stream()
                .filter(each -> endangered.stream()
                        .anyMatch(type -> type.bundle() == each.type().bundle()))
                .toList();
        sparing = !neighbours.isEmpty()
                && neighbours.stream().allMatch(each -> !each.shared() && endangered.contains(each.type()));
        if (sparing) {
            return hideFrom(neighbours);
        }
        if (!endangered.isEmpty()) {
            LOG.atError()
                    .addKeyValue(
                            "components", endangered.stream().map(Spec::name).toList())
                    .log("a component whose constructor blocks may never be deactivated; restart this framework");
        }
        deferring = false;
        return condition.unregister();
    }

    /** Returns whether all components have stopped, and all application code has returned. */
    private boolean step(boolean notified, boolean slow) {
        boolean announced = condition.notifiers().isEmpty();
        var restarting = new HashSet<>(dependents.restarting());
        components = dependents.scan();
        var types = stopped.isDone() ? busy : dependents.known();
        restarting.retainAll(types);
        var pending = new HashSet<>(restarting);
        for (var type : types) {
            var satisfied = components.stream()
                    .filter(each -> each.type().equals(type) && each.isSatisfied())
                    .toList();
            boolean activating = isActivating(type, satisfied);
            // An indirect singleton stops with its provider. A restart might wait for that on the thread of SCR.
            if (!activating
                    && !satisfied.isEmpty()
                    && satisfied.stream()
                            .allMatch(each -> each.isIndirect() && !(slow && each.state() == State.ACTIVE))) {
                continue;
            }
            if (activating || (slow && !satisfied.isEmpty())) {
                suspects.add(type);
            }
            if (!activating && (!satisfied.isEmpty() || suspects.contains(type)) && !restarted.contains(type)) {
                pending.add(type);
                // SCR has one thread for all restarts, so a component that blocks in its deactivation comes last.
                boolean stopping = satisfied.stream().anyMatch(each -> !each.bound());
                boolean last = slow
                        && restarting.isEmpty()
                        && components.stream()
                                .noneMatch(each -> each.bound() && !each.type().equals(type));
                if ((notified || (!exclusive.getAsBoolean() && (!stopping || last))) && dependents.restart(type)) {
                    restarted.add(type);
                }
            }
        }
        var active = stopped.isDone() ? List.<Spec>of() : stillActive();
        if (restarting.isEmpty()) {
            idleAt = ticker.nanos();
        }
        busy = Stream.of(pending, active, activations.keySet())
                .flatMap(Collection::stream)
                .collect(Collectors.toUnmodifiableSet());
        if (!notified || !active.isEmpty()) {
            return false;
        }
        boolean down = (!deferring || activations.keySet().containsAll(pending))
                && components.stream().noneMatch(each -> each.state() == State.ACTIVE);
        if (down && (!announced || !activations.isEmpty()) && ticker.nanos() - activationDeadline >= 0) {
            stopped.complete(null);
        }
        return announced && pending.isEmpty() && activations.isEmpty();
    }

    /** Any thread may be deactivating a component, also that of another condition. */
    private List<Spec> stillActive() {
        var stacks = Thread.getAllStackTraces();
        return dependents.known().stream()
                .filter(type -> !dependents
                        .callers(type, Dependents.STILL_ACTIVE, stacks)
                        .isEmpty())
                .toList();
    }

    /** Components may share a class, so this follows only the threads found while SCR showed an activation. */
    private boolean isActivating(Spec type, List<Dependent> satisfied) {
        var callers = activators(type, activations.getOrDefault(type, List.of()));
        if (callers.isEmpty() && satisfied.stream().anyMatch(each -> !each.runs())) {
            callers = activators(type, condition.notifiers());
            if (callers.isEmpty()) {
                callers = dependents.callers(type, Dependents.ACTIVATION, Thread.getAllStackTraces());
            }
        }
        // Without the event, SCR shows when the activation is over.
        if (callers.isEmpty()
                || (deferring
                        && !satisfied.isEmpty()
                        && satisfied.stream()
                                .allMatch(each -> each.state() == State.ACTIVE || each.state() == State.FAILED))) {
            activations.remove(type);
            return false;
        }
        activations.put(type, callers);
        return true;
    }

    private List<Thread> activators(Spec type, List<Thread> threads) {
        return dependents.callers(
                type,
                Dependents.ACTIVATION,
                threads.stream().collect(Collectors.toMap(each -> each, Thread::getStackTrace)));
    }
}
