// SPDX-License-Identifier: Apache-2.0
package org.kvorum.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Runs tasks one at a time, in the order in which they were submitted. State that only one loop uses needs no lock.
 *
 * <p>An exception or {@link AssertionError} thrown by a task is a broken invariant: the loop reports it to its failure
 * handler and runs no more tasks.
 */
@ProviderType
public interface EventLoop extends Executor, AutoCloseable {
    /** Returns whether the current thread runs a task of this loop, or is its thread. */
    boolean inLoop();

    /** Enqueues a task. Thread-safe. Tasks submitted after {@link #close()} are dropped. */
    @Override
    void execute(Runnable task);

    /**
     * Like {@link #execute}, but if the loop is idle, the calling thread may run the task at once, which saves waking
     * another thread. The task still runs after all earlier ones, and alone. It must be brief and must not block, and
     * the caller must hold no monitor.
     */
    default void dispatch(Runnable task) {
        execute(task);
    }

    /** Enqueues a task after the delay. Thread-safe. */
    Cancellable schedule(Duration delay, Runnable task);

    /**
     * Runs the tasks that are already enqueued, then stops the loop and returns. Must not be called on the loop itself
     * (deadlock).
     */
    @Override
    void close();

    /**
     * Like {@link #close()}, but returns after the timeout if a task hangs. The enqueued tasks may then still run
     * later. A loop without its own thread ignores the timeout.
     */
    default void close(Duration timeout) {
        close();
    }
}
