// SPDX-License-Identifier: Apache-2.0
/** Tests of the conversions between JSON and protobuf. */
@NullMarked
package org.kvorum.rpc.gateway;

import org.jspecify.annotations.NullMarked;
