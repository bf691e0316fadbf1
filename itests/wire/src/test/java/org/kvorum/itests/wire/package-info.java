// SPDX-License-Identifier: Apache-2.0
/** Compares the hand-written decoders with protobuf. */
@NullMarked
package org.kvorum.itests.wire;

import org.jspecify.annotations.NullMarked;
