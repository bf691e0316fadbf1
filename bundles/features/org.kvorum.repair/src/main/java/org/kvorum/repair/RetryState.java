// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import org.kvorum.concurrent.Backoff;

/**
 * The attempts at one kind of step. A proposal or a transfer may be lost, so a step is retried; after failures, with
 * exponential backoff.
 *
 * @param nanos the monotonic time at which the last one began, or failed
 * @param failures the number of consecutive failures
 * @param error the cause of the last one
 * @param failedKind the step that the error belongs to
 */
record RetryState(Class<?> kind, int count, long nanos, int failures, String error, Class<?> failedKind) {
    static final RetryState NONE = new RetryState(Void.class, 0, 0, 0, "", Void.class);

    private static final int TRANSIENT_FAILURES_MAX = 2;
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(32));

    Duration backoff() {
        return BACKOFF.delay(failures - TRANSIENT_FAILURES_MAX);
    }

    boolean isDue(RecoveryStep step, long now) {
        return !isRetry(step) || backoff().toNanos() <= now - nanos;
    }

    boolean isRetry(RecoveryStep step) {
        return kind.isInstance(step);
    }

    /** Returns whether the step keeps failing, and it is too early for the next attempt. */
    boolean isBackingOff(long now) {
        return TRANSIENT_FAILURES_MAX < failures && now - nanos < backoff().toNanos();
    }

    /** Returns the last error if the step keeps failing; otherwise an empty string. */
    String persistentError() {
        return TRANSIENT_FAILURES_MAX < failures ? error : "";
    }

    RetryState begun(RecoveryStep step, long now) {
        return new RetryState(step.getClass(), count + 1, now, failures, error, failedKind);
    }

    RetryState succeeded() {
        return isRetryOfInstall() ? this : new RetryState(kind, count, nanos, 0, "", Void.class);
    }

    RetryState failed(String cause, long now) {
        return isRetryOfInstall()
                ? new RetryState(kind, count, now, failures + 1, error, failedKind)
                : new RetryState(kind, count, now, failures + 1, cause, kind);
    }

    /** A failed installation is retried with a new download, whose outcome says nothing about that failure. */
    private boolean isRetryOfInstall() {
        return kind == RecoveryStep.Fetch.class && failedKind == RecoveryStep.Install.class;
    }
}
