// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Message;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Sends requests to other members. Thread-safe; nothing blocks. The URLs belong to one member and are tried in order
 * until one responds; the timeout applies to each URL. Stages complete on a loop of the transport. They fail with
 * {@link PeerUnavailableException} if no URL responded or the response was invalid.
 */
@ProviderType
public interface PeerClient extends AutoCloseable {
    /** Requests the members ({@code GET /members}). */
    CompletionStage<MemberList> members(List<String> urls, Duration timeout);

    /** Requests the versions ({@code GET /version}). */
    CompletionStage<PeerVersions> version(List<String> urls, Duration timeout);

    /**
     * Requests the {@linkplain Inspection#forPeers status and repair report} of a member ({@code GET /kvorum/status}).
     * Both are empty for an etcd member.
     */
    CompletionStage<Inspection> inspect(List<String> urls, Duration timeout);

    /**
     * Exchanges health reports with a member ({@code POST /kvorum/health}); the result is empty for an etcd member.
     * Both have about this much padding, to test the link. Probes without padding keep a connection of their own,
     * because a TLS handshake needs large packets.
     */
    CompletionStage<Optional<MemberHealth>> probe(String url, MemberHealth sender, int paddingBytes, Duration timeout);

    /** Requests the digest of a member's log ({@code GET /kvorum/log}); {@link LogDigest#NONE} for an etcd member. */
    CompletionStage<LogDigest> logDigest(List<String> urls, Duration timeout);

    /** Renews a lease ({@code POST /leases}). */
    CompletionStage<PeerLeaseResponse> renewLease(List<String> urls, long leaseId, Duration timeout);

    /**
     * Renews several leases ({@code POST /kvorum/leases}); see {@link PeerService#renewLeases}. The result is empty for
     * an etcd member.
     */
    CompletionStage<List<Long>> renewLeases(List<String> urls, List<Long> leaseIds, Duration timeout);

    /** Requests the remaining time of a lease ({@code POST /leases/internal}). */
    CompletionStage<PeerLeaseResponse> leaseTimeToLive(
            List<String> urls, long leaseId, boolean withKeys, Duration timeout);

    /** Promotes a learner ({@code POST /members/promote/<id>}), with the token of the requesting user. */
    CompletionStage<PromoteReply> promote(List<String> urls, long memberId, String token, Duration timeout);

    /**
     * Requests the hash of the key-value data ({@code GET /members/hashkv}); a peer of another cluster rejects the
     * request.
     */
    CompletionStage<KvHash> hashKv(List<String> urls, long clusterId, long revision, Duration timeout);

    /** Requests whether a downgrade is running ({@code GET /downgrade/enabled}). */
    CompletionStage<Boolean> downgradeEnabled(List<String> urls, Duration timeout);

    /**
     * Requests a member with {@code --auto-repair} to send its database to another one ({@code POST /kvorum/database}).
     * Completes when the transfer is over. The database goes to the address in the member list, not to the caller.
     */
    CompletionStage<Void> requestDatabase(List<String> urls, long to, Duration timeout);

    /**
     * Notifies a Kvorum member that it should fetch a query and respond to it ({@code POST /kvorum/query}). Completes
     * with the response; empty if the member accepts no such queries.
     */
    CompletionStage<Optional<Bytes>> respond(List<String> urls, PeerQuery query, Duration timeout);

    /** Fetches a query from the member that has named it ({@code POST /kvorum/ticket}); empty if it has none. */
    CompletionStage<Optional<String>> fetchQuery(List<String> urls, PeerQuery query, Duration timeout);

    /**
     * Sends a proposal for a process that takes no part in the consensus ({@code POST /raft}). Completes when the
     * member has taken it; it may still be lost.
     */
    CompletionStage<Void> propose(
            List<String> urls, TransportOptions sender, Message.Propose proposal, Duration timeout);

    /** Closes its connections. */
    @Override
    void close();

    /** The members and the cluster they belong to. */
    record MemberList(long clusterId, List<MemberInfo> members) {
        public MemberList {
            members = List.copyOf(members);
        }
    }
}
