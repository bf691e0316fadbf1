// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;

/** Runs what application code can block. Each task has its own thread, so that none waits for another. */
final class Tasks {
    /** How long a service that stops waits for components, and then for the deletion of its key. */
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(30), RELEASE_TIMEOUT = Duration.ofSeconds(2);

    interface Task {
        void run() throws Exception;
    }

    private Tasks() {}

    /** Completes normally when the task has ended. A failure is logged. */
    static CompletableFuture<?> start(String name, Task task) {
        var ended = new CompletableFuture<Boolean>();
        var thread = new Thread(() -> {
            try {
                task.run();
            } catch (Exception e) {
                LoggerFactory.getLogger(Tasks.class).error("a task of a cluster service has failed", e);
            } finally {
                ended.complete(true);
            }
        });
        thread.setName("kvorum-condition-" + name);
        thread.setDaemon(true);
        thread.start();
        return ended;
    }

    /** Returns whether the future has succeeded within the timeout. */
    static boolean await(CompletableFuture<?> future, Duration timeout) {
        try {
            future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | TimeoutException | CancellationException e) {
            return false;
        } catch (InterruptedException e) {
            // An interrupt must not let a service stop before its components.
            boolean succeeded = await(future, timeout);
            Thread.currentThread().interrupt();
            return succeeded;
        }
    }
}
