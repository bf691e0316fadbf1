// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.time.Duration;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.kvorum.concurrent.Cancellable;

/** One thread for timers, and as many as needed for code of the application, which therefore may block. */
final class SystemScheduler implements Scheduler {
    private static final long IDLE_SECONDS = 10;

    private final Random random = new Random();
    private final ScheduledThreadPoolExecutor timers =
            new ScheduledThreadPoolExecutor(1, SystemScheduler::thread, new ThreadPoolExecutor.DiscardPolicy());

    /** After the end, tasks run on the calling thread, so that every future still completes. */
    private final ExecutorService callbacks = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            SystemScheduler::thread,
            (task, closed) -> task.run());

    SystemScheduler() {
        timers.setRemoveOnCancelPolicy(true);
        timers.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    private static Thread thread(Runnable body) {
        var thread = new Thread(body, "kvorum-client");
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void execute(Runnable task) {
        callbacks.execute(() -> SerialExecutor.run(task));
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
        callbacks.shutdown();
    }
}
