// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi;

import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.osgi.annotation.versioning.ProviderType;

/** What a member offers to a plugin. Thread-safe. */
@ProviderType
public interface PluginContext {
    /** Returns the wall clock; it may jump. */
    InstantSource clock();

    /** Returns a thread-safe source of randomness. */
    RandomGenerator random();

    /** Returns the monotonic clock, in nanoseconds since an arbitrary point. */
    long nanoTime();

    /**
     * Runs a task repeatedly, each time after the delay. It has a thread of this name, and may block.
     *
     * @param failure receives the exception if the task throws; it does not run again then
     * @return ends the thread; call it when the plugin is closed
     */
    Runnable scheduleWithFixedDelay(String name, Duration delay, Runnable task, Consumer<Throwable> failure);
}
