// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.doctor;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.GoStatus;
import org.kvorum.admin.diagnosis.ClusterObservations;
import org.kvorum.api.client.KvorumException;
import org.kvorum.concurrent.Futures;

/**
 * The outcome of a request.
 *
 * @param value empty if it has failed
 * @param cause empty if it has not failed
 */
record ProbeResult<T>(Optional<T> value, Optional<Throwable> cause) {
    /**
     * Waits for a request.
     *
     * @throws AdminException if the thread is interrupted
     */
    static <T> ProbeResult<T> of(Future<T> request) {
        try {
            return new ProbeResult<>(Optional.of(request.get()), Optional.empty());
        } catch (ExecutionException failed) {
            return new ProbeResult<>(Optional.empty(), Optional.of(Futures.unwrap(failed)));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw AdminException.canceled();
        }
    }

    /** Returns why it has failed; empty if it has not. */
    String error() {
        return cause.map(ProbeResult::text).orElse("");
    }

    /** Returns its failure as a fact about the endpoint. */
    Optional<ClusterObservations.Failure> failure() {
        return cause.map(
                thrown -> new ClusterObservations.Failure(text(thrown), !(thrown instanceof Doctor.NotAskedException)));
    }

    /** Returns whether nothing listens on the endpoint, or its name does not resolve. */
    boolean cannotConnect() {
        return cause.filter(thrown -> thrown.getCause() instanceof ConnectException
                        || thrown.getCause() instanceof UnknownHostException)
                .isPresent();
    }

    private static String text(Throwable failure) {
        if (failure instanceof KvorumException refusal) {
            return GoStatus.told(refusal);
        }
        if (failure instanceof TimeoutException) {
            return "no response within --command-timeout";
        }
        return failure instanceof IOException || failure instanceof AdminException
                ? String.valueOf(failure.getMessage())
                : failure.toString();
    }
}
