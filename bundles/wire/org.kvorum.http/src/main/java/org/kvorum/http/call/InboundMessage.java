// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;

/**
 * A received message, or the reason to refuse it.
 *
 * @param message the encoded message; empty if it is refused
 * @param refusal the reason to refuse the message, or {@code null}
 */
public record InboundMessage(Bytes message, @Nullable RpcException refusal) {
    /** Returns a message that was received completely. */
    public static InboundMessage of(Bytes message) {
        return new InboundMessage(message, null);
    }

    /** Returns a refusal. */
    public static InboundMessage refused(RpcException error) {
        return new InboundMessage(Bytes.EMPTY, error);
    }

    /** Returns a refusal with a status code of gRPC. */
    public static InboundMessage refused(StatusCode code, String text) {
        return refused(new RpcException(code, text));
    }
}
