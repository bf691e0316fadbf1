// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.io.Serial;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.RpcException;

/** A request that was rejected or whose outcome is unknown; the code says which. Has no stack trace. */
public final class RequestException extends RuntimeException implements RpcException.Source {
    @Serial
    private static final long serialVersionUID = 1;

    private final ErrorCode error;

    /** Creates the exception. */
    public RequestException(ErrorCode error) {
        super(error.text(), null, false, false);
        this.error = error;
    }

    /** Creates the exception with details, which follow the message of the error. */
    public RequestException(ErrorCode error, String details) {
        super(error.text() + ": " + details, null, false, false);
        this.error = error;
    }

    /** Returns a future that has failed with the error. */
    public static <T> CompletableFuture<T> failed(ErrorCode error) {
        return CompletableFuture.failedFuture(new RequestException(error));
    }

    /** Returns the reason. */
    public ErrorCode error() {
        return error;
    }

    @Override
    public RpcException toRpcException() {
        return new RpcException(error.status(), String.valueOf(getMessage()));
    }
}
