// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import org.kvorum.raft.RaftRole;

/**
 * A snapshot of the consensus for other threads.
 *
 * @param term the term
 * @param leader the leader, 0 for none
 * @param role the role of this member
 * @param commit the commit index
 * @param decidesAlone whether this member is the only voter and has committed an entry as the leader of the term.
 *     {@code commit} is then the index for a linearizable read, without a ReadIndex round: see
 *     docs/internals/decisions/0001
 */
public record ConsensusView(long term, long leader, RaftRole role, long commit, boolean decidesAlone) {}
