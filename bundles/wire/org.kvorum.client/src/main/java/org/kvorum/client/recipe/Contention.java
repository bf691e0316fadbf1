// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.kvorum.client.spi.ClientRuntime;

/** The backoff of one optimistic update. Not thread-safe. */
final class Contention {
    private static final long WINDOW_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long WINDOW_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);
    private static final int GROWTH = 4;
    /** A longer pause would mostly be spent while the key is free. */
    private static final int WINDOW_ATTEMPTS_MAX = 128;

    private final ClientRuntime runtime;
    private long windowNanos;
    private long startNanos;

    Contention(ClientRuntime runtime) {
        this.runtime = runtime;
        this.startNanos = runtime.scheduler().nanos();
    }

    /**
     * Completes when the next attempt may begin. Each conflict costs a Raft entry, so the random pause grows fast. It
     * also grows with the time of an attempt, because that is the time in which two attempts collide.
     */
    CompletableFuture<Void> pause() {
        var scheduler = runtime.scheduler();
        long attemptNanos = scheduler.nanos() - startNanos;
        long grown = Math.min(GROWTH * Math.max(windowNanos, attemptNanos), WINDOW_ATTEMPTS_MAX * attemptNanos);
        windowNanos = Math.clamp(grown, WINDOW_NANOS_MIN, WINDOW_NANOS_MAX);
        long pauseNanos = scheduler.random().nextLong(windowNanos);
        startNanos = scheduler.nanos() + pauseNanos;
        var over = new CompletableFuture<Void>();
        var _ = runtime.schedule(Duration.ofNanos(pauseNanos), () -> over.complete(null));
        return over;
    }
}
