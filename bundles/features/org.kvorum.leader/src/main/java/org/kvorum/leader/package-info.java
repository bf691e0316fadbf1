// SPDX-License-Identifier: Apache-2.0
/** Conditions for Declarative Services: that this framework leads an election, and that it is connected to a quorum. */
@NullMarked
package org.kvorum.leader;

import org.jspecify.annotations.NullMarked;
