// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Responds to the requests of other members. Called on a loop of the transport; must not block. Stages may complete on
 * any thread; a failed one is answered as an internal error.
 */
@ConsumerType
public interface PeerService {
    /** Returns the members, as this member has applied them. */
    List<MemberInfo> members();

    /** Returns the state of this member. Its revision is 0 if it has no usable store, and only votes. */
    MemberStatus status();

    /** Returns the versions this member knows. */
    PeerVersions versions();

    /** Renews a lease, on the primary lessor. */
    CompletionStage<PeerLeaseResponse> renewLease(long leaseId);

    /**
     * Renews the leases that need no wait, except for one confirmation of the leader. Completes with the TTL of each in
     * seconds; 0 means that only {@link #renewLease} can decide.
     */
    CompletionStage<List<Long>> renewLeases(List<Long> leaseIds);

    /** Returns the remaining time of a lease, on the primary lessor. */
    CompletionStage<PeerLeaseResponse> leaseTimeToLive(long leaseId, boolean withKeys);

    /**
     * Promotes a learner, on the leader.
     *
     * @param token the token of the requesting user, empty if there is none
     */
    CompletionStage<PromoteReply> promote(long memberId, String token);

    /** Returns the hash of the key-value data up to the revision, 0 for the current one. */
    CompletionStage<KvHash> hashKv(long revision);

    /** Returns whether a downgrade is running, read linearizably. */
    CompletionStage<Boolean> downgradeEnabled();

    /** Returns the report of this member; empty without {@code --auto-repair}. */
    CompletionStage<Optional<RepairReport>> repairReport();

    /** Takes the health report of a peer, and returns that of this member. */
    default CompletionStage<MemberHealth> health(MemberHealth sender) {
        var own = status();
        return CompletableFuture.completedFuture(
                MemberHealth.unmeasured(own.memberId(), own.clusterId(), own.leaderPriority()));
    }

    /** Returns the digest of the log in memory. */
    CompletionStage<LogDigest> logDigest();

    /** Sends the database to a member that says that it needs it. Completes when the transfer is over. */
    CompletionStage<Void> sendDatabase(long to);

    /** Fetches a query from its sender, and responds to it; empty if there is no such topic, member or query. */
    CompletionStage<Optional<Bytes>> respond(PeerQuery query);

    /** Returns a query that this member has for the sender, and forgets it; empty if there is none. */
    Optional<String> fetchQuery(PeerQuery query);
}
