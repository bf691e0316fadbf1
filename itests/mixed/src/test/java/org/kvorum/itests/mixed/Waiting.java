// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Waits in real time. */
final class Waiting {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private Waiting() {}

    /** Repeats the call until its result is right; ignores failures until then. */
    static <T> T until(String what, Callable<T> query, Predicate<T> right) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        @Nullable T response = null;
        @Nullable Exception failure = null;
        while (System.nanoTime() < deadline) {
            try {
                response = query.call();
                failure = null;
                if (right.test(response)) {
                    return response;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted", e);
            } catch (Exception e) {
                failure = e;
            }
            pause(Duration.ofMillis(50));
        }
        throw new AssertionError("timeout while waiting until " + what + "; last answer: " + response, failure);
    }

    static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    static void pause(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
