// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The members of the cluster, as one of them sees and changes them.
 *
 * <p>The rules of {@link Member} for threads, failures and the admission apply.
 */
@ProviderType
public interface MemberCluster {
    /** Returns the members as applied here. */
    List<MemberInfo> members();

    /**
     * Adds a member; completes with all members when this member has applied the change. The new id is derived from the
     * URLs and the time.
     *
     * @param peerUrls the URLs at which others will reach it, well-formed
     * @param learner whether it starts without a vote
     */
    CompletableFuture<MemberChange> addMember(List<String> peerUrls, boolean learner, Caller caller);

    /** Removes a member permanently; completes with all members when this member has applied the change. */
    CompletableFuture<MemberChange> removeMember(long id, Caller caller);

    /** Changes the peer URLs of a member; completes with all members when this member has applied the change. */
    CompletableFuture<MemberChange> updateMember(long id, List<String> peerUrls, Caller caller);

    /**
     * Makes a learner a voter if it has caught up; completes with all members when this member has applied the change.
     * A follower forwards the request to the leader, which checks the permissions of the caller again.
     */
    CompletableFuture<MemberChange> promoteMember(long id, Caller caller);
}
