// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.doctor;

import java.io.IOException;
import java.net.ConnectException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.env.Futures;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.GoStatus;

/**
 * The outcome of a request.
 *
 * @param value empty if it has failed
 * @param error why it has failed; empty if it has not
 * @param refusedConnection whether nothing listens at the endpoint
 */
record Answer<T>(Optional<T> value, String error, boolean refusedConnection) {
    /**
     * Waits for a request.
     *
     * @throws CommandFailure if the thread is interrupted
     */
    static <T> Answer<T> of(Future<T> request) {
        try {
            return new Answer<>(Optional.of(request.get()), "", false);
        } catch (ExecutionException failed) {
            var cause = Futures.unwrap(failed);
            return new Answer<>(Optional.empty(), text(cause), cause.getCause() instanceof ConnectException);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(CommandFailure.INTERRUPTED, GoStatus.CANCELED);
        }
    }

    private static String text(Throwable failure) {
        if (failure instanceof KvorumException refusal) {
            return GoStatus.told(refusal);
        }
        if (failure instanceof TimeoutException) {
            return "no answer within --command-timeout";
        }
        return failure instanceof IOException || failure instanceof CommandFailure
                ? String.valueOf(failure.getMessage())
                : failure.toString();
    }
}
