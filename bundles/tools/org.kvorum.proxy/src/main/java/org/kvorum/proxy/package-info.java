// SPDX-License-Identifier: Apache-2.0
/** The entry point of {@code kvorum gateway} and {@code kvorum grpc-proxy}, which run without an OSGi framework. */
@NullMarked
package org.kvorum.proxy;

import org.jspecify.annotations.NullMarked;
