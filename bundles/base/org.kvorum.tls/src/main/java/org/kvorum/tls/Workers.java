// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.util.NettyRuntime;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Threads that read files and compute handshakes, so that event loops do not wait for it. Idle threads exit. */
final class Workers {
    private static final long IDLE_SECONDS = 10;

    private Workers() {}

    static ExecutorService start() {
        // The launcher limits this number by the memory.
        int threads = NettyRuntime.availableProcessors();
        var workers = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("kvorum-tls", true));
        workers.allowCoreThreadTimeOut(true);
        return workers;
    }

    static void unlessClosed(ExecutorService workers, Runnable task) {
        try {
            workers.execute(task);
        } catch (RejectedExecutionException closed) {
            // The files are not used any more.
        }
    }
}
