// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.Origin;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;

/** An environment with real threads and a fixed clock. */
class TestEnvironment implements Environment {
    private final MemoryBudget memory;

    TestEnvironment() {
        this(new MemoryBudget(1L << 30));
    }

    TestEnvironment(MemoryBudget memory) {
        this.memory = memory;
    }

    @Override
    public InstantSource clock() {
        return InstantSource.fixed(Instant.EPOCH);
    }

    @Override
    public Ticker ticker() {
        return System::nanoTime;
    }

    @Override
    public RandomGenerator random() {
        return new Random(1);
    }

    @Override
    public Disk disk() {
        throw new UnsupportedOperationException("the edge keeps no files");
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public boolean admits(Origin origin) {
        return true;
    }

    @Override
    public EventLoop newEventLoop(String name, Consumer<Throwable> failure) {
        return new Loop();
    }

    private static final class Loop implements EventLoop {
        private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();

        @Override
        public boolean inLoop() {
            return false;
        }

        @Override
        public void execute(Runnable task) {
            try {
                executor.execute(task);
            } catch (RejectedExecutionException e) {
                // closed: tasks are dropped
            }
        }

        @Override
        public Cancellable schedule(Duration delay, Runnable task) {
            try {
                var scheduled = executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
                return () -> scheduled.cancel(false);
            } catch (RejectedExecutionException e) {
                return () -> {};
            }
        }

        @Override
        public void close() {
            executor.shutdownNow();
        }
    }
}
