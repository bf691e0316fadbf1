// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;

/**
 * A received message, or the reason to reject it.
 *
 * @param message the encoded message; empty if it is rejected
 * @param refusal the reason to reject the message, or {@code null}
 */
public record InboundMessage(Bytes message, @Nullable RpcException refusal) {
    /** Returns a message that was received completely. */
    public static InboundMessage of(Bytes message) {
        return new InboundMessage(message, null);
    }

    /** Returns a rejection. */
    public static InboundMessage refused(RpcException error) {
        return new InboundMessage(Bytes.EMPTY, error);
    }

    /** Returns a rejection with a gRPC status code. */
    public static InboundMessage refused(StatusCode code, String text) {
        return refused(new RpcException(code, text));
    }
}
