// SPDX-License-Identifier: Apache-2.0
/** The JSON gateway, which calls the same handlers as gRPC does. */
@NullMarked
package org.kvorum.rpc.gateway;

import org.jspecify.annotations.NullMarked;
