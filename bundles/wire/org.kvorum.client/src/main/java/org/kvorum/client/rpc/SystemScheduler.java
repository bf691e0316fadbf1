// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.concurrent.Cancellable;

/**
 * One thread for the client's own tasks, two bounded pools for code of the application, and one without a bound for the
 * notices of losses. All threads end when they are idle.
 */
final class SystemScheduler implements Scheduler {
    private static final long IDLE_SECONDS = 10;
    private static final int POOL_THREADS_MAX = 64;
    private static final Duration STALL_TIME = Duration.ofSeconds(5);

    private final Random random = new Random();
    private final @Nullable Executor application;
    private final ThreadPoolExecutor futures = pool("kvorum-client-future");
    private final ThreadPoolExecutor listeners = pool("kvorum-client-listener");
    /** Not virtual threads: jobs that compute may occupy all their carriers. */
    private final ThreadPoolExecutor urgent = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            threads("kvorum-client-loss"));

    private final ScheduledThreadPoolExecutor timers =
            new ScheduledThreadPoolExecutor(1, threads("kvorum-client-timer"), new ThreadPoolExecutor.DiscardPolicy());

    /** Creates a scheduler. If there is an executor of the application, it replaces both pools. */
    SystemScheduler(@Nullable Executor application) {
        this.application = application;
        timers.setRemoveOnCancelPolicy(true);
        timers.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        timers.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timers.allowCoreThreadTimeOut(true);
    }

    /** Accepts a task only for an idle thread, so that the pool starts another thread instead of queueing it. */
    @SuppressWarnings("serial") // never serialized
    private static final class HandOffQueue extends LinkedTransferQueue<Runnable> {
        @Override
        public boolean offer(Runnable task) {
            return tryTransfer(task);
        }
    }

    private ThreadPoolExecutor pool(String name) {
        var queue = new HandOffQueue();
        var checking = new AtomicBoolean();
        return new ThreadPoolExecutor(
                0, POOL_THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, queue, threads(name), (task, pool) -> {
                    queue.put(task);
                    if (pool.getPoolSize() == 0 && queue.remove(task)) {
                        // All threads have ended meanwhile.
                        pool.execute(task);
                    } else if (!checking.getAndSet(true)) {
                        long completed = pool.getCompletedTaskCount();
                        schedule(STALL_TIME, () -> {
                            // After a warning, the flag stays set, so that there is only one.
                            if (pool.getCompletedTaskCount() != completed) {
                                checking.set(false);
                            } else {
                                Errors.log(
                                        "futures or listeners are delayed",
                                        new KvorumException(
                                                StatusCode.RESOURCE_EXHAUSTED,
                                                "the application blocks all " + POOL_THREADS_MAX + " threads named "
                                                        + name));
                            }
                        });
                    }
                });
    }

    private static ThreadFactory threads(String name) {
        return body -> {
            var thread = new Thread(body, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public void execute(Runnable task) {
        submit(task, futures);
    }

    @Override
    public Executor listeners() {
        return task -> submit(task, listeners);
    }

    @Override
    public Executor urgent() {
        return task -> urgent.execute(() -> SerialExecutor.run(task));
    }

    @Override
    public Executor jobs() {
        return task -> Thread.ofVirtual().name("kvorum-client-job").start(() -> SerialExecutor.run(task));
    }

    private void submit(Runnable task, Executor pool) {
        Runnable logged = () -> SerialExecutor.run(task);
        try {
            (application == null ? pool : application).execute(logged);
        } catch (RejectedExecutionException e) {
            // A lost task would leave a future or a watch waiting forever.
            pool.execute(logged);
        }
    }

    @Override
    public Executor internal() {
        return task -> {
            var once = new FutureTask<Void>(() -> SerialExecutor.run(task), null);
            timers.execute(once);
            if (timers.isShutdown()) {
                once.run();
            }
        };
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        var timer = timers.schedule(
                () -> SerialExecutor.run(task), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
        return () -> timer.cancel(false);
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public void close() {
        timers.shutdown();
        // No shutdown: late futures must still complete, and not on the calling thread, which may be one of a member.
        futures.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        listeners.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        urgent.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
