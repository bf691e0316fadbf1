// SPDX-License-Identifier: Apache-2.0
/** The entry point of {@code kvorum gateway} and {@code kvorum grpc-proxy}, programs without a framework. */
@NullMarked
package org.kvorum.proxy;

import org.jspecify.annotations.NullMarked;
