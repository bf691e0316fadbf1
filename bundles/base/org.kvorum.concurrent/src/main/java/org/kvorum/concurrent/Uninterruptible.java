// SPDX-License-Identifier: Apache-2.0
package org.kvorum.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Blocking calls for threads of an application. They keep the interrupt status, but do not react to it. */
public final class Uninterruptible {
    private Uninterruptible() {}

    /**
     * Runs a job on a new thread, and returns its result or throws its exception. So an interrupt of the caller closes
     * no file, and no thread-local value stays behind. The job must not need a lock that the caller holds.
     */
    public static <T> T call(Supplier<T> job) {
        try {
            return CompletableFuture.supplyAsync(job, task -> new Thread(task, "kvorum-call").start())
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Like {@link #call}, for a job without a result. */
    public static void run(Runnable job) {
        var _ = call(() -> {
            job.run();
            return true;
        });
    }

    /**
     * Waits until a future has any outcome, or the time has passed. {@code completeOnTimeout} would start a thread of
     * the JDK that keeps the caller's class loader forever.
     */
    public static void await(CompletableFuture<?> future, Duration limit) {
        var done = new CountDownLatch(1);
        var _ = future.whenComplete((value, failure) -> done.countDown());
        if (!future.isDone()) {
            var _ = call(() -> {
                try {
                    return done.await(limit.toNanos(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    return false;
                }
            });
        }
    }
}
