// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.concurrent.FairQueue;
import org.kvorum.http.call.ResponseBuffers;

/** The threads and the buffers in which the pieces of long messages are read from the store. Thread-safe. */
public final class LargeMessageSender implements AutoCloseable {
    private static final int IDLE_SECONDS = 5;

    /** The buffers for all long messages, also for those of streams. */
    final ResponseBuffers buffers;

    private final FairQueue<Runnable> waiting = new FairQueue<>(Integer.MAX_VALUE);
    private final ThreadPoolExecutor threads;
    private final Executor executor;

    /** Creates the object without threads or buffers. It creates them when they are needed, up to this many bytes. */
    public LargeMessageSender(long bufferBytesMax) {
        this(bufferBytesMax, null);
    }

    /**
     * Like {@link #LargeMessageSender(long)}.
     *
     * @param instead runs the jobs in place of the threads, as in a simulation
     */
    public LargeMessageSender(long bufferBytesMax, @Nullable Executor instead) {
        this.buffers = new ResponseBuffers(bufferBytesMax);
        // The other processors stay free for short requests.
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        this.threads = new ThreadPoolExecutor(
                count, count, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    var thread = new Thread(task, "long-answer");
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
        this.executor = instead == null ? threads : instead;
    }

    /** Runs a job that does not wait for a client. The owners take turns. */
    void execute(String owner, Runnable job) {
        var _ = waiting.add(owner, owner, job);
        try {
            executor.execute(this::runNext);
        } catch (RejectedExecutionException closed) {
            // Jobs release their messages and end their calls, so they must run in any case.
            Thread.ofPlatform().daemon().name("long-answer").start(this::runNext);
        }
    }

    private void runNext() {
        var job = waiting.poll();
        if (job != null) {
            job.run();
        }
    }

    /** Lets the threads end. It interrupts none, because that would close the database file that it reads. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
