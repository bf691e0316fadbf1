// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.WireFormatException;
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
