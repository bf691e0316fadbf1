// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.env;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.kvorum.spi.PluginContext;
import org.osgi.annotation.versioning.ProviderType;

/** Access to time, randomness, disk, memory and threads. One instance for each member. */
@ProviderType
public interface Environment extends PluginContext {

    /** Returns the monotonic clock. */
    Ticker ticker();

    /** Returns the disk. */
    Disk disk();

    /** Returns the budget for the heap; the same for all members of a process. */
    MemoryBudget memory();

    /**
     * Returns whether enough file descriptors are free to keep a connection that was just accepted. Fast enough for
     * event loops.
     */
    boolean admits(Origin origin);

    /** Returns the number of processors that this process may use, and has enough memory for. */
    default int processors() {
        return 1;
    }

    /** Returns a new reader of the CPU delays of this process; empty if time is simulated. Does not block. */
    default Optional<CpuDelays> cpuDelays() {
        return Optional.empty();
    }

    /** Returns what happens at the fail points. Always the same object. */
    default FailPoints failPoints() {
        return FailPoints.NONE;
    }

    /**
     * Starts a loop.
     *
     * @param name the name of its thread
     * @param failure receives the exception if a task throws; the loop has stopped then
     */
    EventLoop newEventLoop(String name, Consumer<Throwable> failure);

    @Override
    default long nanoTime() {
        return ticker().nanos();
    }

    @Override
    default Runnable scheduleWithFixedDelay(String name, Duration delay, Runnable task, Consumer<Throwable> failure) {
        var loop = newEventLoop(name, failure);
        repeat(loop, delay, task);
        return loop::close;
    }

    private static void repeat(EventLoop loop, Duration delay, Runnable task) {
        var _ = loop.schedule(delay, () -> {
            task.run();
            repeat(loop, delay, task);
        });
    }
}
