// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Random;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.Origin;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.kvorum.env.sim.InlineEventLoop;

/** An environment with seeded random numbers, and a time that the test sets. */
final class FixedEnvironment implements Environment {
    private final MemoryBudget memory = new MemoryBudget(1L << 30);
    private final Random random = new Random(11);
    long nanos;

    @Override
    public InstantSource clock() {
        return InstantSource.fixed(Instant.EPOCH);
    }

    @Override
    public Ticker ticker() {
        return () -> nanos;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Disk disk() {
        throw new UnsupportedOperationException();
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
        return new InlineEventLoop();
    }
}
