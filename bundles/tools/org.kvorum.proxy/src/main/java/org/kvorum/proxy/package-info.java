// SPDX-License-Identifier: Apache-2.0
/** The programs {@code kvorum gateway} and {@code kvorum grpc-proxy}: their entry point and shared options. */
@NullMarked
package org.kvorum.proxy;

import org.jspecify.annotations.NullMarked;
