// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Cancellable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The members of the cluster, as one of them sees and changes them.
 *
 * <p>The rules of {@link KvorumMember} for threads, failures and the admission apply.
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

    /**
     * Approves the repair of another member, which then quarantines its data and rejoins with a new ID. Needs a quorum.
     * The approval is not durable: it ends when either member stops. Fails with {@link ErrorCode#STALE_APPROVAL} if the
     * state is not the one that it names.
     */
    CompletableFuture<?> approveRepair(RepairApproval approval, Caller caller);

    /** Changes the peer URLs of a member; completes with all members when this member has applied the change. */
    CompletableFuture<MemberChange> updateMember(long id, List<String> peerUrls, Caller caller);

    /**
     * Makes a learner a voter if it has caught up; completes with all members when the leader has applied the change,
     * and the promoted member too, unless that is unreachable or takes more than a second. A follower forwards the
     * request to the leader, which checks the permissions of the caller again.
     */
    CompletableFuture<MemberChange> promoteMember(long id, Caller caller);

    /**
     * Sends a query to a bundle of another member, over the peer port. Needs no quorum, and checks no permissions. The
     * query is delivered at most once.
     *
     * @param topic as the bundle has given it to {@link #handleQueries}
     * @param timeout the time for the response. A member that does not accept the query times out after a few seconds
     * @return the response; empty if the member accepts no queries of this topic, as an etcd does. Fails with
     *     {@link ErrorCode#MEMBER_NOT_FOUND}, with {@link ErrorCode#UNREACHABLE} if the member has not received the
     *     query, or with {@link ErrorCode#TIMEOUT} if it has received it, but its response is missing
     */
    CompletableFuture<Optional<Bytes>> query(long id, String topic, String request, Duration timeout);

    /**
     * Registers a handler for the {@linkplain #query queries} of other members. Only those in the member list can send
     * them.
     *
     * @param topic lower-case letters and dots, such as the name of the bundle; replaces an earlier handler of it
     * @param handler called on an event loop; must not block
     * @return unregisters the handler
     */
    Cancellable handleQueries(String topic, Function<String, CompletionStage<Bytes>> handler);
}
