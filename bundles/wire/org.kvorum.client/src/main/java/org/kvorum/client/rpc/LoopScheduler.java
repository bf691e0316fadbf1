// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;

/** Runs on an event loop, with injected time and randomness. */
record LoopScheduler(EventLoop loop, Ticker ticker, RandomGenerator random) implements Scheduler {
    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        return loop.schedule(delay, task);
    }

    @Override
    public long nanos() {
        return ticker.nanos();
    }

    @Override
    public void close() {
        // The loop belongs to the caller.
    }
}
