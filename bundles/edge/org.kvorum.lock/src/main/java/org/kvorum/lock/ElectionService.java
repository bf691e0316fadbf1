// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Messages;
import org.kvorum.client.spi.Contender;
import org.kvorum.client.spi.LockQueue;

/**
 * {@code v3electionpb.Election}: the oldest key below the name is the leader, and its value is what the leader
 * proclaims, as in etcd's design.
 */
public final class ElectionService extends QueueService {
    /** Creates the service. */
    public ElectionService(KvorumMember member, Environment environment) {
        super(member, environment);
    }

    @Override
    public String name() {
        return "v3electionpb.Election";
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                unary(ApiMethod.CAMPAIGN, ElectionService::campaign),
                unary(ApiMethod.PROCLAIM, ElectionService::proclaim),
                unary(ApiMethod.LEADER, ElectionService::leader),
                new RpcMethod.ServerStreaming(
                        ApiMethod.OBSERVE.name(),
                        MethodAccess.CHECKED_BY_METHOD,
                        (context, responses) -> new Observer(client(context), responses)),
                unary(ApiMethod.RESIGN, ElectionService::resign));
    }

    private static CompletableFuture<Bytes> campaign(Bytes message, LocalClient client) {
        var request = NameLeaseValue.decode(message);
        return client.session(request.lease())
                .thenCompose(lease -> client.queue().enter(request.name(), lease, request.value()))
                .thenCompose(contender -> proclaimAgain(contender, request.value(), client))
                .thenCompose(contender -> win(contender, client))
                .thenApply(contender -> {
                    var leader = new LeaderKey(
                            request.name(), contender.key(), contender.createRevision(), contender.lease());
                    return client.header(contender.revision())
                            .message(2, leader::writeTo)
                            .toBytes();
                });
    }

    /** Updates the value if the lease was in the queue already. */
    private static CompletableFuture<Contender> proclaimAgain(Contender contender, Bytes value, LocalClient client) {
        if (contender.value().equals(value)) {
            return CompletableFuture.completedFuture(contender);
        }
        return write(client, contender.key(), contender.createRevision(), value, contender.lease())
                .thenApply(revision -> contender)
                .exceptionallyCompose(failure -> leave(contender, client, failure));
    }

    private static CompletableFuture<Contender> win(Contender contender, LocalClient client) {
        return client.awaitTurn(contender)
                .thenApply(come -> client.unlessCancelled(contender))
                .exceptionallyCompose(failure -> client.isCancelled()
                        ? leave(contender, client, failure)
                        : CompletableFuture.failedFuture(failure));
    }

    private static CompletableFuture<Contender> leave(Contender contender, LocalClient client, Throwable failure) {
        client.beginCleanup();
        return client.queue().leave(contender.key(), contender.createRevision()).handle((left, _) -> {
            throw RpcFailures.of(failure);
        });
    }

    private static CompletableFuture<Bytes> proclaim(Bytes message, LocalClient client) {
        var request = LeaderMessage.decode(message);
        var leader = present(request);
        return client.session(leader.lease())
                .thenCompose(lease -> write(client, leader.key(), leader.createRevision(), request.value(), lease))
                .thenApply(revision -> client.header(revision).toBytes());
    }

    private static CompletableFuture<Long> write(
            LocalClient client, Bytes key, long createRevision, Bytes value, long lease) {
        return client.queue().setValue(key, createRevision, value, lease).thenApply(done -> {
            if (!done.succeeded()) {
                throw RpcFailures.unknown("election: not leader");
            }
            return done.revision();
        });
    }

    private static CompletableFuture<Bytes> leader(Bytes message, LocalClient client) {
        var name = NameLeaseValue.decode(message).name();
        return client.keyValue().get(LockQueue.first(name)).thenApply(found -> {
            if (found.entries().isEmpty()) {
                throw RpcFailures.unknown("election: no leader");
            }
            return client.header(found.revision())
                    .bytesPresent(2, Messages.encode(found.entries().get(0)))
                    .toBytes();
        });
    }

    private static CompletableFuture<Bytes> resign(Bytes message, LocalClient client) {
        var leader = present(LeaderMessage.decode(message));
        return client.session(leader.lease())
                .thenCompose(lease -> client.queue().leave(leader.key(), leader.createRevision()))
                .thenApply(done -> client.header(done.revision()).toBytes());
    }

    private static LeaderKey present(LeaderMessage request) {
        var leader = request.leader();
        if (leader == null) {
            throw RpcFailures.unknown("\"leader\" field must be provided");
        }
        return leader;
    }
}
