// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;

/** A loop without a thread and without a clock: its owner runs the tasks, and a delay takes no time. Thread-safe. */
final class InlineLoop implements EventLoop {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    @Override
    public boolean inLoop() {
        return true;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    /** Runs the tasks, and those that they add. Returns whether there was one. */
    boolean drain() {
        boolean ran = false;
        for (var task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
            ran = true;
        }
        return ran;
    }

    @Override
    public void close() {
        drain();
    }
}
