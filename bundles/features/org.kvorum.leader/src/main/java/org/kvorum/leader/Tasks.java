// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs what application code can block. Each task has its own thread, so that none waits for another. */
final class Tasks {
    static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

    private static final String PREFIX = "kvorum-condition-";

    private static final Logger LOG = LoggerFactory.getLogger(Tasks.class);

    private Tasks() {}

    static Thread start(String name, Runnable task) {
        var thread = new Thread(task, PREFIX + name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, error) ->
                LOG.atError().addKeyValue("task", name).setCause(error).log("a task of a cluster service has failed"));
        thread.start();
        return thread;
    }

    /** Waits for the deletion of keys, because the member may stop next. Returns whether it has succeeded. */
    static boolean awaitRelease(CompletableFuture<?> release) {
        return release.handle((done, failure) -> failure == null)
                .completeOnTimeout(false, RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Returns whether the thread has ended within the timeout. */
    static boolean join(Thread thread, Duration timeout) {
        try {
            thread.join(timeout.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }
}
