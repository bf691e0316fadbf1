// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the loops of many members on one thread in virtual time. The seed decides which of the ready loops runs next:
 * the same seed always gives the same run, another seed another interleaving. Time advances only when no loop is ready,
 * so a task takes no time unless its machine says so ({@link SimEnvironment#setTaskTime}).
 */
public final class Simulation {
    private static final LoopObserver NOBODY = (loop, nanos) -> {};

    private final SplittableRandom random;
    private final List<SimEventLoop> loops = new ArrayList<>();
    /** The loops that are ready to run; reused, to avoid an allocation in each step. */
    private final List<SimEventLoop> ready = new ArrayList<>();

    private LoopObserver observer = NOBODY;
    private @Nullable SimEventLoop current;
    private long nanos;

    /** Creates a simulation at time 0. */
    public Simulation(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Returns a new machine with an empty disk. */
    public SimEnvironment newEnvironment(String name) {
        return new SimEnvironment(this, name, random.split());
    }

    /** Returns the source of randomness of this simulation, for faults. */
    public RandomGenerator random() {
        return random;
    }

    /** Returns the virtual time in nanoseconds since the start. */
    public long nanos() {
        return nanos;
    }

    /** Sets the observer of all tasks. */
    public void setObserver(LoopObserver newObserver) {
        observer = newObserver;
    }

    /** Runs all tasks within this time, and advances the virtual time by it. */
    public void runFor(Duration duration) {
        long end = nanos + duration.toNanos();
        runUntil(() -> false, end);
        nanos = end;
    }

    /** Runs all tasks that are ready, without advancing the time. */
    public void runUntilIdle() {
        runUntil(() -> false, nanos);
    }

    /** Runs until the condition is true, and checks it after each task; returns {@code false} after the timeout. */
    public boolean runUntil(BooleanSupplier condition, Duration timeout) {
        return runUntil(condition, nanos + timeout.toNanos());
    }

    private boolean runUntil(BooleanSupplier condition, long end) {
        while (!condition.getAsBoolean()) {
            long next = findReady();
            if (!ready.isEmpty()) {
                ready.get(ready.size() == 1 ? 0 : random.nextInt(ready.size())).runOne();
            } else if (next <= end) {
                nanos = next;
            } else {
                nanos = end;
                return condition.getAsBoolean();
            }
        }
        return true;
    }

    /** Collects the ready loops; returns the next time at which another loop becomes ready. */
    private long findReady() {
        ready.clear();
        long next = Long.MAX_VALUE;
        for (var loop : loops) {
            long wakesAt = loop.wakesAt();
            if (wakesAt <= nanos) {
                ready.add(loop);
            } else {
                next = Math.min(next, wakesAt);
            }
        }
        return next;
    }

    /**
     * Makes the current loop busy for this time: its next tasks wait, and messages that it sends from now on arrive
     * afterwards, while other loops continue. Call it from a task, for example in the hook of a slow disk.
     */
    public void stall(Duration duration) {
        if (current == null) {
            throw new IllegalStateException("no loop runs");
        }
        current.stall(duration.toNanos());
    }

    /** Makes the current loop busy until a time, unless it is busy for longer already; see {@link #stall}. */
    public void stallUntil(long time) {
        if (current == null) {
            throw new IllegalStateException("no loop runs");
        }
        current.stallUntil(time);
    }

    /** Returns whether a loop of this name is running, on any machine. */
    public boolean inLoop(String name) {
        return isInside(loop -> loop.ownName().equals(name));
    }

    boolean isInside(Predicate<SimEventLoop> wanted) {
        return current != null && current.runsOn(wanted);
    }

    /** Returns when a message that is sent now arrives: after the time for which the current loop is busy. */
    long leavesAt() {
        return current == null ? nanos : Math.max(nanos, current.busyUntil());
    }

    void observe(String loop) {
        observer.runs(loop, nanos);
    }

    void add(SimEventLoop loop) {
        loops.add(loop);
    }

    void remove(SimEventLoop loop) {
        loops.remove(loop);
    }

    @Nullable
    SimEventLoop current() {
        return current;
    }

    void setCurrent(@Nullable SimEventLoop loop) {
        current = loop;
    }
}
