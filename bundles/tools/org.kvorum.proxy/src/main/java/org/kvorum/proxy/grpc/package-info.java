// SPDX-License-Identifier: Apache-2.0
/**
 * {@code kvorum grpc-proxy}: forwards the calls of many clients to a cluster, and spares it work. A program of its own,
 * without a framework, that serves clients with the client edge of a member.
 */
@NullMarked
package org.kvorum.proxy.grpc;

import org.jspecify.annotations.NullMarked;
