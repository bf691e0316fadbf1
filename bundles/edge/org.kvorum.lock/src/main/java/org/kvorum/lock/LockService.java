// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.DeleteResult;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.spi.Contender;

/** {@code v3lockpb.Lock}: the oldest key below the name holds the lock, as in etcd's design. */
public final class LockService extends QueueService {
    /** Creates the service. */
    public LockService(KvorumMember member, Environment environment) {
        super(member, environment);
    }

    @Override
    public String name() {
        return "v3lockpb.Lock";
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(unary(ApiMethod.LOCK, LockService::lock), unary(ApiMethod.UNLOCK, LockService::unlock));
    }

    private static CompletableFuture<Bytes> lock(Bytes message, LocalClient client) {
        var request = NameLeaseValue.decode(message);
        return client.session(request.lease())
                .thenCompose(lease -> client.queue().enter(request.name(), lease, Bytes.EMPTY))
                .thenCompose(contender -> hold(contender, client));
    }

    private static CompletableFuture<Bytes> hold(Contender contender, LocalClient client) {
        return client.awaitTurn(contender)
                .thenCompose(come -> confirm(contender, client))
                .thenApply(client::unlessCancelled)
                .exceptionallyCompose(failure -> release(contender, client, failure))
                .thenApply(confirmed -> client.header(confirmed.orElseThrow(LockService::expired))
                        .bytes(2, contender.key())
                        .toBytes());
    }

    /**
     * Completes with the revision of the response's header. A contender that had to wait is read again, because its
     * lease may have ended meanwhile; the result is empty then.
     */
    private static CompletableFuture<Optional<Long>> confirm(Contender contender, LocalClient client) {
        if (contender.first()) {
            return CompletableFuture.completedFuture(Optional.of(contender.revision()));
        }
        return client.queue().find(contender);
    }

    private static CompletableFuture<Optional<Long>> release(
            Contender contender, LocalClient client, Throwable failure) {
        client.beginCleanup();
        return delete(contender.key(), client).handle((revision, _) -> {
            throw RpcFailures.of(failure);
        });
    }

    /** Completes with the revision, also if there was no such key. */
    private static CompletableFuture<Long> delete(Bytes key, LocalClient client) {
        return client.keyValue().delete(Delete.of(KeyRange.single(key))).thenApply(DeleteResult::revision);
    }

    private static RpcException expired() {
        return RpcFailures.unknown("mutex: session is expired");
    }

    private static CompletableFuture<Bytes> unlock(Bytes message, LocalClient client) {
        // The key is field 1, as the name is in the other requests.
        return delete(NameLeaseValue.decode(message).name(), client)
                .thenApply(revision -> client.header(revision).toBytes());
    }
}
