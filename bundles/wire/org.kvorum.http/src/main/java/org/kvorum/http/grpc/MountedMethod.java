// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.StreamingHandler;

/**
 * A callable method of a service.
 *
 * @param fullName such as {@code grpc.health.v1.Health/Check}
 * @param method its access and its handler
 * @param metrics counts its calls
 */
public record MountedMethod(String fullName, RpcMethod method, MethodMetrics metrics) {
    /** Returns the handler of a method that is not unary. */
    public StreamingHandler streamHandler() {
        return method instanceof RpcMethod.ServerStreaming streaming
                ? streaming.handler()
                : ((RpcMethod.Bidirectional) method).handler();
    }
}
