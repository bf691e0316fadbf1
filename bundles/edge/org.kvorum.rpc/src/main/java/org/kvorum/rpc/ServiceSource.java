// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.rpc.RpcServiceFactory;

/**
 * The gRPC services of another bundle.
 *
 * @param registered the service or the factory, for the log
 * @param member the name of their member, {@code null} for all members
 */
record ServiceSource(Object registered, @Nullable Object member, RpcServiceFactory factory) {}
