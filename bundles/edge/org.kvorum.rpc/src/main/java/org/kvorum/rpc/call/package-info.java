// SPDX-License-Identifier: Apache-2.0
/**
 * Handles calls before and after their handlers, for gRPC and for the JSON gateway: access checks, metrics and errors.
 */
@NullMarked
package org.kvorum.rpc.call;

import org.jspecify.annotations.NullMarked;
