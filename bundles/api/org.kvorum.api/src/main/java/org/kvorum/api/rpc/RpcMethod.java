// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import org.kvorum.api.client.rpc.MethodAccess;
import org.osgi.annotation.versioning.ProviderType;

/** A method of a service. */
@ProviderType
public sealed interface RpcMethod {
    /** Returns the name, without the service. */
    String name();

    /** Returns the callers for whom the method is available while authentication is enabled. */
    MethodAccess access();

    /** One request, one response. */
    record Unary(String name, MethodAccess access, UnaryHandler handler) implements RpcMethod {}

    /** One request, many responses. */
    record ServerStreaming(String name, MethodAccess access, StreamingHandler handler) implements RpcMethod {}

    /** Many requests, many responses. */
    record Bidirectional(String name, MethodAccess access, StreamingHandler handler) implements RpcMethod {}
}
