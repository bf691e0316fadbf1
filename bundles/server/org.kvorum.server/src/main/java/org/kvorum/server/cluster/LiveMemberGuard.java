// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.util.stream.Stream;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.RaftCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents the repair protocol from being used against a running member. Every member that receives the proposal checks
 * it, so also the leader. Thread-safe.
 */
public record LiveMemberGuard(long memberId, MembershipFactory changes, Peers peers) {
    private static final Logger LOG = LoggerFactory.getLogger(LiveMemberGuard.class);

    /** Returns whether a forwarded entry says that a member has lost its data, although that member is connected. */
    boolean isEndangeredBy(Entry entry) {
        if (entry.type() != EntryType.CONF_CHANGE) {
            return false;
        }
        var living = Stream.concat(Stream.of(memberId), peers.connected())
                .filter(id -> entry.data().equals(RaftCodec.encode(changes.pendingReplacement(id))))
                .findFirst();
        living.ifPresent(id -> LOG.atWarn()
                .addKeyValue("member-id", Long.toHexString(id))
                .log("dropped a proposal to replace a member that is still connected"));
        return living.isPresent();
    }
}
