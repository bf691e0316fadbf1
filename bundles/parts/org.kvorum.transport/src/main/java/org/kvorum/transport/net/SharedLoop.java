// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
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
    /** Owned by the thread. */
    private boolean stopped;

    SharedLoop(io.netty.channel.EventLoop thread, Consumer<Throwable> failure) {
        this.thread = thread;
        this.failure = failure;
    }

    @Override
    public boolean inLoop() {
        return thread.inEventLoop();
    }

    @Override
    public void execute(Runnable task) {
        if (closing) {
            return;
        }
        try {
            thread.execute(() -> run(task));
        } catch (RejectedExecutionException e) {
            assert thread.isShuttingDown() : e;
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
        if (stopped) {
            return;
        }
        try {
            task.run();
        } catch (Throwable broken) {
            closing = true;
            stopped = true;
            failure.accept(broken);
        }
    }

    @Override
    public void close() {
        if (inLoop()) {
            throw new IllegalStateException("a loop cannot wait for its own end");
        }
        closing = true;
        try {
            thread.submit(() -> stopped = true).awaitUninterruptibly();
        } catch (RejectedExecutionException e) {
            assert thread.isShuttingDown() : e;
        }
    }
}
