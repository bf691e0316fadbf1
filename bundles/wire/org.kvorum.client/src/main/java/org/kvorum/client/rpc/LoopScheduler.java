// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.kvorum.api.env.Cancellable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.EventLoop;

/** Takes everything from an environment. */
record LoopScheduler(Environment environment, EventLoop loop) implements Scheduler {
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
        return environment.ticker().nanos();
    }

    @Override
    public RandomGenerator random() {
        return environment.random();
    }

    @Override
    public void close() {
        // The loop belongs to the caller.
    }
}
