// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;

/** The errors of writes that were applied. */
public final class AppliedWrites {
    private AppliedWrites() {}

    /**
     * Returns the error for a write whose response has failed. A client would take the status of the cause, such as
     * {@code ResourceExhausted} or {@code OutOfRange}, to mean that nothing has changed.
     */
    public static RpcException responseFailed(RpcException cause) {
        return switch (cause.code()) {
            case UNKNOWN, UNAVAILABLE, CANCELED, DEADLINE_EXCEEDED -> cause;
            default ->
                new RpcException(
                        StatusCode.UNKNOWN,
                        "etcdserver: the write was applied, but its response failed: " + cause.text());
        };
    }
}
