// SPDX-License-Identifier: Apache-2.0
/**
 * {@code kvorum gateway}: forwards TCP connections of clients to the members of a cluster. A separate command, without
 * a framework.
 */
@NullMarked
package org.kvorum.proxy.gateway;

import org.jspecify.annotations.NullMarked;
