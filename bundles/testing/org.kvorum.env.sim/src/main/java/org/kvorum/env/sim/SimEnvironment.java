// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.sim;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.Origin;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;

/** A machine in a {@link Simulation}. Its disk survives a crash, its loops do not. */
public final class SimEnvironment implements Environment {
    private static final Instant BEGINNING = Instant.parse("2026-01-01T00:00:00Z");

    private final Simulation simulation;
    private final String name;
    private final RandomGenerator random;
    private final MemoryDisk disk = new MemoryDisk();
    private final List<SimEventLoop> loops = new ArrayList<>();
    private Duration wallClockOffset = Duration.ZERO;
    private MemoryBudget memory = new MemoryBudget(1L << 30);
    private long tickerOrigin;
    private double clockRate = 1;
    private boolean clocksShowStalls;
    private ToLongFunction<String> taskNanos = loop -> 0;

    SimEnvironment(Simulation simulation, String name, RandomGenerator random) {
        this.simulation = simulation;
        this.name = name;
        this.random = random;
    }

    @Override
    public InstantSource clock() {
        return () -> BEGINNING.plus(wallClockOffset).plusNanos(elapsed());
    }

    @Override
    public Ticker ticker() {
        return () -> tickerOrigin + elapsed();
    }

    /** Returns the time since the start of the simulation, as this machine measures it. */
    private long elapsed() {
        return (long) ((clocksShowStalls ? simulation.leavesAt() : simulation.nanos()) * clockRate);
    }

    /** Returns the virtual time in which the clocks of this machine advance by at least this much. */
    long virtualNanos(long ownNanos) {
        return clockRate == 1 || ownNanos == 0 ? ownNanos : (long) (ownNanos / clockRate + 2);
    }

    long taskNanos(String loopName) {
        return taskNanos.applyAsLong(loopName);
    }

    String name() {
        return name;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public MemoryDisk disk() {
        return disk;
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public boolean admits(Origin origin) {
        return true;
    }

    @Override
    public EventLoop newEventLoop(String loopName, Consumer<Throwable> failure) {
        var loop = new SimEventLoop(simulation, this, loopName, failure);
        loops.add(loop);
        simulation.add(loop);
        return loop;
    }

    /** Sets the size of the heap, 1 GiB by default. Call it before the process starts. */
    public void setHeap(long bytes) {
        memory = new MemoryBudget(bytes);
    }

    /** Sets the difference between the wall clock and the virtual time; the monotonic clock does not change. */
    public void setWallClockOffset(Duration offset) {
        wallClockOffset = offset;
    }

    /**
     * Gives the machine clocks of its own. Call it before the first loop is created.
     *
     * @param origin the value of the monotonic clock at the start of the simulation
     * @param rate the speed of both clocks and of all timers; 1 is the speed of the virtual time
     */
    public void setClocks(long origin, double rate) {
        tickerOrigin = origin;
        clockRate = rate;
    }

    /**
     * Lets a task see how long it has stalled, so that it can time a slow disk. Its clocks are then ahead of those of
     * the other loops until it ends.
     */
    public void showStallsInClocks() {
        clocksShowStalls = true;
    }

    /**
     * Sets a function that returns, for the name of a loop, how many nanoseconds the loop stays busy after the task
     * that it has just run.
     */
    public void setTaskTime(ToLongFunction<String> nanos) {
        taskNanos = nanos;
    }

    /** Returns the names of the loops of the process, in the order of their creation. */
    public List<String> loopNames() {
        return loops.stream().map(SimEventLoop::ownName).toList();
    }

    /** Returns whether the caller is a task of one of this machine's loops. */
    public boolean inLoop() {
        var current = simulation.current();
        return current != null && current.machine() == this;
    }

    /** Runs no task of the loops with this name for this time, while the other loops continue. */
    public void stall(String loopName, Duration duration) {
        long until = simulation.nanos() + duration.toNanos();
        loops.stream().filter(loop -> loop.ownName().equals(loopName)).forEach(loop -> loop.stallUntil(until));
    }

    /** Pauses the process for this time, like {@code SIGSTOP}: none of its tasks run, while the clocks continue. */
    public void pause(Duration duration) {
        long until = simulation.nanos() + duration.toNanos();
        loops.forEach(loop -> loop.stallUntil(until));
    }

    /**
     * Kills the process, like {@code kill -9}: no more tasks run, the disk keeps all written data, and locks are
     * released.
     */
    public void kill() {
        loops.forEach(SimEventLoop::kill);
        loops.clear();
        setHeap(memory.heapBytes());
        disk.forgetProcess();
    }

    /** Simulates a power failure: no more tasks run, and the disk loses or tears unsynced data. */
    public void crash() {
        loops.forEach(SimEventLoop::kill);
        loops.clear();
        setHeap(memory.heapBytes());
        disk.crash(random);
    }
}
