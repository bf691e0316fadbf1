// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Waits in real time, with Awaitility. A condition runs in the calling thread, and its exceptions, also checked ones,
 * end the wait unless they are ignored. A timeout or an interrupt is an {@link AssertionError}.
 */
public record Await(Duration interval, Duration timeout, Predicate<Throwable> ignored) {
    /** Code that throws an {@link AssertionError} until a condition holds. */
    public interface Assertion {
        void check() throws Exception;
    }

    /** Waits for a condition that is cheap to evaluate. */
    public static void await(Callable<Boolean> condition) {
        every(5).until(condition);
    }

    public static void await(String what, Callable<Boolean> condition) {
        every(5).until(what, condition);
    }

    /** Returns a wait with this poll interval, and a timeout that is far beyond what a busy machine needs. */
    public static Await every(long millis) {
        return new Await(Duration.ofMillis(millis), Duration.ofMinutes(4), failure -> false);
    }

    public Await atMost(Duration limit) {
        return new Await(interval, limit, ignored);
    }

    public Await ignoring(Predicate<Throwable> failures) {
        return new Await(interval, timeout, failures);
    }

    public void untilAsserted(Assertion assertion) {
        ignoring(ignored.or(AssertionError.class::isInstance)).until(() -> {
            assertion.check();
            return true;
        });
    }

    public void until(Callable<Boolean> condition) {
        until("the condition", condition);
    }

    public void until(String what, Callable<Boolean> condition) {
        until(() -> what, condition);
    }

    public void until(Callable<String> what, Callable<Boolean> condition) {
        until(what, condition, holds -> holds);
    }

    /** Repeats the query until its result is right, and returns that. Calls {@code what} only after a timeout. */
    public <T> T until(Callable<String> what, Callable<T> query, Predicate<? super T> right) {
        var last = new Object() {
            T result;
            boolean polled;
            boolean accepted;
            Throwable failure;
        };
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(interval)
                    .atMost(timeout)
                    .ignoreExceptionsMatching(failure -> {
                        last.failure = failure;
                        if (failure instanceof InterruptedException) {
                            Thread.currentThread().interrupt();
                        }
                        return Thread.currentThread().isInterrupted() || ignored.test(failure);
                    })
                    .failFast(() -> {
                        // JUnit's timeout is an interrupt, which Awaitility ignores.
                        if (last.polled && Thread.currentThread().isInterrupted()) {
                            throw new AssertionError("interrupted", last.failure);
                        }
                        return false;
                    })
                    .until(() -> {
                        last.polled = true;
                        last.result = query.call();
                        last.accepted = right.test(last.result);
                        return last.accepted;
                    });
        } catch (ConditionTimeoutException e) {
            // A query that began in time counts, even if it was slow.
            if (!last.accepted) {
                throw new AssertionError(
                        "timeout after " + timeout + ": " + describe(what) + "; last result: " + last.result,
                        last.failure == null ? e : last.failure);
            }
        }
        return last.result;
    }

    private static String describe(Callable<String> what) {
        try {
            return what.call();
        } catch (Exception e) {
            return "no description: " + e;
        }
    }
}
