// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client.rpc;

import java.io.Serial;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.StatusCode;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.concurrent.Futures;
import org.osgi.annotation.versioning.ConsumerType;

/** An error for the client: a gRPC status. Has no stack trace. */
public final class RpcException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final StatusCode code;

    /**
     * Creates the error.
     *
     * @param message etcd's text
     */
    public RpcException(StatusCode code, String message) {
        this(code, message, null);
    }

    private RpcException(StatusCode code, String message, @Nullable Throwable cause) {
        super(message, cause, false, false);
        this.code = code;
    }

    /** Returns the gRPC error for an error of the member. */
    public static RpcException of(ErrorCode error) {
        return new RpcException(error.status(), error.text());
    }

    /**
     * Returns the gRPC error for the failure of a future. An unexpected failure becomes the cause of the error, and the
     * edge logs it when it responds.
     */
    public static RpcException of(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        if (cause instanceof Source source) {
            return source.toRpcException();
        }
        if (cause instanceof RpcException ready) {
            return ready;
        }
        if (cause instanceof WireFormatException malformed) {
            // The same text as from grpc-go and protobuf-go.
            return new RpcException(
                    StatusCode.INTERNAL,
                    "grpc: error unmarshalling request: "
                            + (malformed.isInvalidText()
                                    ? "string field contains invalid UTF-8"
                                    : "proto: cannot parse invalid wire-format data"));
        }
        if (cause instanceof CancellationException) {
            return new RpcException(StatusCode.CANCELED, "context canceled");
        }
        var text = cause.getMessage();
        return new RpcException(StatusCode.UNKNOWN, text == null ? cause.toString() : text, cause);
    }

    /** Returns the gRPC status code. */
    public StatusCode code() {
        return code;
    }

    /** Returns the text. */
    public String text() {
        var message = getMessage();
        return message == null ? "" : message;
    }

    /** An exception that has an equivalent gRPC error. */
    @ConsumerType
    public interface Source {
        /** Returns the error that a client receives for this exception. */
        RpcException toRpcException();
    }
}
