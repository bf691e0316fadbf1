// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks one at a time and in order, on the threads of another executor. State that only these tasks use needs no
 * lock. A task that throws is logged, and the next one runs. Thread-safe.
 */
public final class SerialExecutor implements Executor {
    private final Executor threads;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean running;

    /**
     * Creates an executor.
     *
     * @param threads runs the tasks; with {@code Runnable::run}, that is a thread that adds one
     */
    public SerialExecutor(Executor threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            tasks.add(task);
            if (running) {
                return;
            }
            running = true;
        }
        threads.execute(() -> {
            for (var next = next(); next != null; next = next()) {
                run(next);
            }
        });
    }

    private synchronized @Nullable Runnable next() {
        running = !tasks.isEmpty();
        return tasks.poll();
    }

    static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error failure) {
            Errors.log("a task of the client has failed", failure);
        }
    }
}
