// SPDX-License-Identifier: Apache-2.0
/** The membership, and the rules of majorities: the commit index and the result of a vote. Pure functions. */
@NullMarked
package org.kvorum.raft.quorum;

import org.jspecify.annotations.NullMarked;
