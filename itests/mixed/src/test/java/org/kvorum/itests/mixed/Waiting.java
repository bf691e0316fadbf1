// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.MemberProcess;

/** Waits in real time. */
final class Waiting {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private Waiting() {}

    /** Repeats the call until its result is right; ignores failures until then. */
    static <T> T until(String what, Callable<T> query, Predicate<T> right) {
        return Await.every(50)
                .atMost(TIMEOUT)
                .ignoring(Exception.class::isInstance)
                .until(() -> what, query, right);
    }

    static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    static void pause(Duration duration) {
        MemberProcess.pause(duration);
    }
}
