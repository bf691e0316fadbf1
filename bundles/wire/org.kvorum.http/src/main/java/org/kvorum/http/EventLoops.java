// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.kvorum.sockets.Sockets;

/** The event loops that all listeners share. */
public final class EventLoops implements AutoCloseable {
    private static final long QUIET_MILLIS = 0;
    private static final long STOP_MILLIS = 1_000;

    /** A loop looks at its sockets after running tasks for this long. Netty would let them wait for a second. */
    private static final long TASKS_MILLIS = 2;

    private final Sockets sockets;
    private final EventLoopGroup boss;
    private final EventLoopGroup workers;

    private EventLoops(Sockets sockets, int workerThreads) {
        this.sockets = sockets;
        this.boss =
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("kvorum-accept", true), sockets.handlers());
        this.workers =
                new MultiThreadIoEventLoopGroup(
                        workerThreads, new DefaultThreadFactory("kvorum-rpc", true), sockets.handlers()) {
                    @Override
                    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... unused) {
                        return new SingleThreadIoEventLoop(
                                this,
                                executor,
                                handlers,
                                Integer.MAX_VALUE,
                                RejectedExecutionHandlers.reject(),
                                TASKS_MILLIS);
                    }
                };
    }

    /** Creates the loops. Their threads start with the first connection. */
    public static EventLoops start(int workerThreads) {
        return new EventLoops(Sockets.fastest(), workerThreads);
    }

    /** Starts the threads. Call this in the background. */
    public void startThreads() {
        // Later, the process may have reached its thread limit, and the connections of a loop without a thread would
        // fail.
        workers.forEach(loop -> loop.execute(() -> {}));
    }

    EventLoopGroup boss() {
        return boss;
    }

    EventLoopGroup workers() {
        return workers;
    }

    Sockets sockets() {
        return sockets;
    }

    @Override
    public void close() {
        var _ = boss.shutdownGracefully(QUIET_MILLIS, STOP_MILLIS, TimeUnit.MILLISECONDS);
        workers.shutdownGracefully(QUIET_MILLIS, STOP_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * STOP_MILLIS);
    }
}
