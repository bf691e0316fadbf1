// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.sim;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;

/** An event loop that is run by the simulation. */
final class SimEventLoop implements EventLoop {
    private static final long FAST_NANOS = 500_000;

    private final Simulation simulation;
    private final SimEnvironment machine;
    private final String ownName;
    private final String name;
    private final Consumer<Throwable> failure;
    /** Tasks and timers, sorted by the earliest time at which they may run. */
    private final PriorityQueue<Job> jobs =
            new PriorityQueue<>(Comparator.comparingLong(Job::from).thenComparingLong(Job::order));

    /** The loop whose task has dispatched the one that this loop runs now. */
    private @Nullable SimEventLoop lender;

    private long jobsMade;
    private long busyUntil;
    private boolean stopped;

    SimEventLoop(Simulation simulation, SimEnvironment machine, String ownName, Consumer<Throwable> failure) {
        this.simulation = simulation;
        this.machine = machine;
        this.ownName = ownName;
        this.name = machine.name() + "/" + ownName;
        this.failure = failure;
    }

    /** A task or timer with its earliest time. Closing the loop still runs its tasks, but not its timers. */
    private record Job(long from, long order, boolean timer, Runnable task) {}

    @Override
    public boolean inLoop() {
        return simulation.isInside(loop -> loop == this);
    }

    /** Returns whether this loop matches, or one whose thread it runs on. */
    boolean runsOn(Predicate<SimEventLoop> wanted) {
        return wanted.test(this) || (lender != null && lender.runsOn(wanted));
    }

    /**
     * A caller that is stalled goes on in the future, so its task cannot run now. After a fast fsync it does, as if the
     * disk had been faster still.
     */
    @Override
    public void dispatch(Runnable task) {
        long now = simulation.nanos();
        if (stopped
                || inLoop()
                || now < busyUntil
                || now + FAST_NANOS < simulation.leavesAt()
                || jobs.stream().anyMatch(job -> !job.timer())) {
            execute(task);
            return;
        }
        stallUntil(simulation.leavesAt());
        lender = simulation.current();
        run(task);
        lender = null;
        stall(machine.taskNanos(ownName));
    }

    @Override
    public void execute(Runnable task) {
        if (!stopped) {
            jobs.add(new Job(simulation.leavesAt(), jobsMade++, false, task));
        }
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        long deadline;
        try {
            deadline = Math.addExact(simulation.leavesAt(), machine.virtualNanos(Math.max(0, delay.toNanos())));
        } catch (ArithmeticException e) {
            deadline = Long.MAX_VALUE;
        }
        var job = new Job(deadline, jobsMade++, true, task);
        if (!stopped && deadline != Long.MAX_VALUE) {
            jobs.add(job);
        }
        return () -> jobs.remove(job);
    }

    @Override
    public void close() {
        if (inLoop()) {
            throw new IllegalStateException("loop " + name + " cannot wait for its own end");
        }
        long given = jobsMade;
        for (var job = nextTask(given); job != null && !stopped; job = nextTask(given)) {
            jobs.remove(job);
            run(job.task());
        }
        kill();
    }

    private @Nullable Job nextTask(long before) {
        return jobs.stream()
                .filter(job -> !job.timer() && job.order() < before)
                .min(Comparator.comparingLong(Job::from).thenComparingLong(Job::order))
                .orElse(null);
    }

    void kill() {
        stopped = true;
        jobs.clear();
        simulation.remove(this);
    }

    /** Returns the time of the next task; {@link Long#MAX_VALUE} if there is none. */
    long wakesAt() {
        var job = jobs.peek();
        return job == null ? Long.MAX_VALUE : Math.max(busyUntil, job.from());
    }

    void runOne() {
        run(jobs.remove().task());
        stall(machine.taskNanos(ownName));
    }

    SimEnvironment machine() {
        return machine;
    }

    /** Returns the name without that of the machine. */
    String ownName() {
        return ownName;
    }

    void stall(long nanos) {
        busyUntil = Math.max(busyUntil, simulation.nanos()) + nanos;
    }

    void stallUntil(long time) {
        busyUntil = Math.max(busyUntil, time);
    }

    long busyUntil() {
        return busyUntil;
    }

    private void run(Runnable task) {
        simulation.observe(name);
        var caller = simulation.current();
        simulation.setCurrent(this);
        try {
            task.run();
        } catch (Throwable broken) {
            kill();
            failure.accept(broken);
        } finally {
            simulation.setCurrent(caller);
        }
    }
}
