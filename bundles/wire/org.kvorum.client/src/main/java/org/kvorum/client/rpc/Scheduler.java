// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.kvorum.concurrent.Backoff;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.osgi.annotation.versioning.ConsumerType;

/** The time, the randomness and the threads of a client. Thread-safe. */
@ConsumerType
public interface Scheduler extends Executor, Ticker, AutoCloseable {
    /** Returns a scheduler with the system's clock. It starts daemon threads when they are needed. */
    static Scheduler system() {
        return new SystemScheduler(null);
    }

    /** Returns a scheduler with the system's clock that runs all code of the application on an executor. */
    static Scheduler system(Executor application) {
        return new SystemScheduler(application);
    }

    /** Returns a scheduler that runs all tasks on a loop, so they must not block. Closing it leaves the loop open. */
    static Scheduler of(EventLoop loop, Ticker ticker, RandomGenerator random) {
        return new LoopScheduler(loop, ticker, random);
    }

    /** Runs a task that completes a future of the application, in no particular order. The task may block. */
    @Override
    void execute(Runnable task);

    /** Returns the executor for listeners of the application. They may block without delaying any future. */
    default Executor listeners() {
        return this;
    }

    /** Returns the executor for the client's own tasks, which must not block. The application cannot delay them. */
    default Executor internal() {
        return this;
    }

    /** Returns the executor for the notice of a loss. Each task may block, and waits for no other task. */
    default Executor urgent() {
        return this;
    }

    /** Returns the executor for jobs of the application, which may run for ever. Each gets a virtual thread. */
    default Executor jobs() {
        return listeners();
    }

    /** Runs a task after the delay. It must not block. */
    Cancellable schedule(Duration delay, Runnable task);

    /** Returns the source of randomness. */
    RandomGenerator random();

    /**
     * Returns the backoff after a failed attempt. It begins at 10 ms and doubles up to a limit. It has jitter, so that
     * clients do not retry at the same time.
     *
     * @param failures how many attempts have failed before this one
     */
    default Duration backoff(int failures, Duration longest) {
        return new Backoff(Duration.ofMillis(10), longest).jittered(failures, random());
    }

    /** Drops the tasks that are scheduled for later, and lets the threads end. Does not wait. */
    @Override
    void close();
}
