// SPDX-License-Identifier: Apache-2.0
/**
 * {@code kvorum grpc-proxy}: forwards the calls of many clients to a cluster, and spares it work. {@code ProxyServices}
 * is all of its logic. It has no socket, clock or thread of its own, so it also runs in a simulation. {@code Proxy}
 * puts it between the network server and the client.
 */
@NullMarked
package org.kvorum.proxy.grpc;

import org.jspecify.annotations.NullMarked;
