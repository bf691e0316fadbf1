// SPDX-License-Identifier: Apache-2.0
/**
 * The rules of majorities: the commit index and the result of a vote, for one set of voters or for two. Pure functions.
 */
@NullMarked
package org.kvorum.raft.quorum;

import org.jspecify.annotations.NullMarked;
