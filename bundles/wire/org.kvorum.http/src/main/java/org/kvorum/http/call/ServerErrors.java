// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;

/**
 * The errors with which the server itself ends calls.
 *
 * @param prefix the beginning of their messages, such as the name of the executable and a colon
 */
public record ServerErrors(String prefix) {
    /** Returns the error when the memory of the connections is used up. */
    public RpcException noMemory() {
        return new RpcException(
                StatusCode.RESOURCE_EXHAUSTED,
                prefix + "too many requests in progress, or too many unread responses: try again later");
    }

    /** Returns the error when long responses that could not wait have used up their memory. */
    public RpcException noMemoryForLargeResponses() {
        return new RpcException(
                StatusCode.RESOURCE_EXHAUSTED,
                prefix + "too many large responses are being sent: reduce the concurrency, or paginate with a limit");
    }

    /** Returns the error when the server stops. */
    public RpcException stopped() {
        return new RpcException(StatusCode.UNAVAILABLE, prefix + "server stopped");
    }
}
