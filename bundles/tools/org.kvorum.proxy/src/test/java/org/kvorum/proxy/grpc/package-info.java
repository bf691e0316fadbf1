// SPDX-License-Identifier: Apache-2.0
/** Tests of the gRPC proxy with members in the same process. */
@NullMarked
package org.kvorum.proxy.grpc;

import org.jspecify.annotations.NullMarked;
