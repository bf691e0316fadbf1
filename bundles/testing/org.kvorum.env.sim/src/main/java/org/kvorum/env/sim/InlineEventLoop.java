// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.sim;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;

/**
 * A loop without a thread and without a simulation, for tests of one part. It runs each task immediately on the thread
 * that submits it, one after the other. Timers never fire. Any thread.
 */
public final class InlineEventLoop implements EventLoop {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();

    /** Creates a loop. */
    public InlineEventLoop() {}

    @Override
    public boolean inLoop() {
        return true;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (waiting.getAndIncrement() > 0) {
            return;
        }
        do {
            tasks.remove().run();
        } while (waiting.decrementAndGet() > 0);
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        return () -> {};
    }

    @Override
    public void close() {}
}
