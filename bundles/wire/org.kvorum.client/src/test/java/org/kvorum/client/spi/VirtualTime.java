// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.Cancellable;

/** A scheduler whose time passes only on request. */
final class VirtualTime implements Scheduler {
    private final TreeMap<Long, Runnable> tasks = new TreeMap<>();
    long now;

    void runUntil(long seconds) {
        while (!tasks.isEmpty() && tasks.firstKey() <= TimeUnit.SECONDS.toNanos(seconds)) {
            now = tasks.firstKey();
            tasks.pollFirstEntry().getValue().run();
        }
        now = TimeUnit.SECONDS.toNanos(seconds);
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        long at = now + delay.toNanos();
        while (tasks.putIfAbsent(at, task) != null) {
            at++;
        }
        long key = at;
        return () -> tasks.remove(key, task);
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public long nanos() {
        return now;
    }

    @Override
    public RandomGenerator random() {
        return new Random(1);
    }

    @Override
    public void close() {}
}
