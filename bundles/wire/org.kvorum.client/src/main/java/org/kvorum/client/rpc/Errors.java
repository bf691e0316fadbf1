// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.concurrent.Futures;

/** Converts and inspects the failures of calls. */
public final class Errors {
    private Errors() {}

    /** Returns whether a future has failed with this error. */
    public static boolean is(Throwable failure, ErrorCode code) {
        return Futures.unwrap(failure) instanceof KvorumException error && error.code() == code;
    }

    /** Returns whether a future has failed with a transient error. */
    public static boolean isRetryable(Throwable failure) {
        return Futures.unwrap(failure) instanceof KvorumException error && error.isRetryable();
    }

    /** Returns whether a failure lasts until somebody changes the request, the credentials or the permissions. */
    public static boolean isPermanent(Throwable failure) {
        var error = of(failure);
        return switch (error.status()) {
            case INVALID_ARGUMENT -> error.code() != ErrorCode.AUTH_OLD_REVISION;
            case PERMISSION_DENIED, UNAUTHENTICATED, UNIMPLEMENTED -> true;
            default -> error.code() == ErrorCode.CLIENT_CLOSED || error.code() == ErrorCode.LEASE_TTL_TOO_LARGE;
        };
    }

    /** Returns the error for a response with another cluster ID than earlier ones. */
    public static KvorumException otherCluster() {
        return new KvorumException(ErrorCode.HISTORY_CHANGED, "the endpoint now belongs to another cluster");
    }

    /** Returns the error for a linearizable read with a lower revision than an earlier response. */
    public static KvorumException revisionDecreased(long before, long now) {
        return new KvorumException(ErrorCode.HISTORY_CHANGED, "its revision decreased from " + before + " to " + now);
    }

    /**
     * Logs a warning about a failure that no caller receives. Uses the {@link System.Logger} of the client. If that
     * throws, both errors go to the thread's handler for uncaught exceptions, and the caller continues.
     */
    public static void log(String message, Throwable failure) {
        var cause = Futures.unwrap(failure);
        try {
            var log = System.getLogger("org.kvorum.client");
            if (cause instanceof KvorumException && cause.getStackTrace().length == 0) {
                log.log(System.Logger.Level.WARNING, message + ": " + cause.getMessage());
            } else {
                log.log(System.Logger.Level.WARNING, message, cause);
            }
        } catch (RuntimeException | Error loggerFailure) {
            var report = new IllegalStateException("cannot log the warning: " + message, loggerFailure);
            report.addSuppressed(cause);
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), report);
        }
    }

    /** Returns the failure of a future or of a stream as an error of the client. */
    public static KvorumException of(Throwable failure) {
        var cause = Futures.unwrap(failure);
        if (cause instanceof KvorumException known) {
            return known;
        }
        if (cause instanceof RpcException status) {
            return new KvorumException(status.code(), status.text());
        }
        return new KvorumException(
                StatusCode.INTERNAL,
                cause instanceof WireFormatException
                        ? "the response is malformed: " + cause.getMessage()
                        : cause.toString());
    }

    /** Returns the failure of a future as the status of a gRPC call. */
    public static RpcException status(Throwable failure) {
        var error = of(failure);
        return new RpcException(error.status(), error.getMessage());
    }
}
