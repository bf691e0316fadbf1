// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.cluster;

import java.util.List;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.Replacement;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfChange;
import org.osgi.annotation.versioning.ProviderType;

/** Opens memberships and computes those of new clusters. */
@ProviderType
public interface MembershipFactory {
    /**
     * Opens the membership the backend holds.
     *
     * @param learnersMax how many learners the cluster may have
     */
    Membership open(Backend backend, int learnersMax);

    /**
     * Returns a membership that is kept in memory only, for a member that has no usable store.
     *
     * @param legacyStore the data of a snapshot file; empty at the start of the log
     * @throws IllegalArgumentException if it is malformed
     */
    Membership inMemory(Bytes legacyStore, int learnersMax);

    /**
     * Reads {@code --initial-cluster}.
     *
     * @param initialCluster {@code name=url} pairs, separated by commas; a name may come several times
     * @param token {@code --initial-cluster-token}
     * @throws IllegalArgumentException if it is malformed; the message says where
     */
    InitialCluster initial(String initialCluster, String token);

    /** Returns the configuration change that adds a member when a cluster is bootstrapped. */
    ConfChange bootstrapChange(MemberInfo member);

    /**
     * Returns the configuration change that adds a member at run time.
     *
     * @param requestId identifies the caller that waits until the change is applied
     * @param peerUrls the URLs at which other members will reach it
     * @param unixSeconds the time of the request; the new id is derived from it and the URLs
     */
    ConfChange addition(long requestId, List<String> peerUrls, boolean learner, long unixSeconds);

    /** Returns the configuration change by which a repair adds a learner. For etcd it is a plain addition. */
    ConfChange replacement(MemberInfo learner, Replacement mark);

    /** Returns the removal that {@code --force-new-cluster} writes. For etcd it is a plain removal. */
    ConfChange forcedRemoval(long id);

    /**
     * Returns the configuration change that removes a member which is to be replaced. For etcd it is a plain removal;
     * Kvorum members remember its address until a member has it again.
     */
    ConfChange pendingReplacement(long id);

    /** Returns the configuration change that makes a learner a voter. */
    ConfChange promotion(long requestId, long id);

    /** Returns the configuration change that sets the peer URLs of a member. */
    ConfChange update(long requestId, long id, List<String> peerUrls);
}
