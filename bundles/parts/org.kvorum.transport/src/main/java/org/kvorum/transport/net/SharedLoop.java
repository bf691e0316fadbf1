// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;

/**
 * A loop on the thread of the connections. A message from a peer then reaches the state that it changes without waking
 * another thread, and so does the response. It ends earlier than the thread.
 */
final class SharedLoop implements EventLoop {
    private final io.netty.channel.EventLoop thread;
    private final Consumer<Throwable> failure;
    private volatile boolean closing;
    /** Held while a task runs, on whichever thread. */
    private final ReentrantLock turn = new ReentrantLock();

    /** The tasks that are enqueued or running, without timers. */
    private final AtomicInteger unfinished = new AtomicInteger();

    /** Guarded by {@link #turn}. */
    private boolean stopped;

    SharedLoop(io.netty.channel.EventLoop thread, Consumer<Throwable> failure) {
        this.thread = thread;
        this.failure = failure;
    }

    @Override
    public boolean inLoop() {
        return thread.inEventLoop() || turn.isHeldByCurrentThread();
    }

    @Override
    public void execute(Runnable task) {
        if (closing) {
            return;
        }
        unfinished.incrementAndGet();
        try {
            thread.execute(() -> {
                run(task);
                unfinished.decrementAndGet();
            });
        } catch (RejectedExecutionException e) {
            assert thread.isShuttingDown() : e;
        }
    }

    @Override
    public void dispatch(Runnable task) {
        if (inLoop() || !turn.tryLock()) {
            execute(task);
            return;
        }
        try {
            if (closing || 0 < unfinished.get()) {
                execute(task);
            } else {
                run(task);
            }
        } finally {
            turn.unlock();
        }
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        if (closing) {
            return () -> {};
        }
        try {
            var timer = thread.schedule(() -> run(task), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException e) {
            assert thread.isShuttingDown() : e;
            return () -> {};
        }
    }

    private void run(Runnable task) {
        turn.lock();
        try {
            if (!stopped) {
                task.run();
            }
        } catch (Throwable broken) {
            closing = true;
            stopped = true;
            failure.accept(broken);
        } finally {
            turn.unlock();
        }
    }

    @Override
    public void close() {
        if (inLoop()) {
            throw new IllegalStateException("a loop cannot wait for its own end");
        }
        closing = true;
        try {
            thread.submit(() -> run(() -> stopped = true)).awaitUninterruptibly();
        } catch (RejectedExecutionException e) {
            assert thread.isShuttingDown() : e;
        }
    }
}
