// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.cluster;

import java.util.List;
import org.kvorum.api.member.MemberInfo;

/**
 * The members a new cluster begins with. Ids are derived from peer URLs and the token, so every member computes the
 * same ones.
 *
 * @param clusterId the cluster ID that etcd computes
 * @param members the members, by ascending id (unsigned)
 */
public record InitialCluster(long clusterId, List<MemberInfo> members) {
    public InitialCluster {
        members = List.copyOf(members);
    }

    /**
     * Returns the cluster ID of a new history of this cluster. Every member, also etcd, rejects peers with another
     * cluster ID, so two histories cannot mix.
     *
     * @param salt random, or derived from the state that the history begins with
     * @return never {@link #clusterId}; its upper half is the same, so that {@link #describes} holds
     */
    public long newClusterId(long salt) {
        return clusterId ^ (1 + Long.remainderUnsigned(salt, 0xffff_ffffL));
    }

    /** Returns whether a cluster with this ID was bootstrapped or restored with these members and this token. */
    public boolean describes(long id) {
        return (id ^ clusterId) >>> Integer.SIZE == 0;
    }
}
