// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.rpc.WatchSource;
import org.kvorum.client.spi.Contender;
import org.kvorum.client.spi.LockQueue;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.local.HubSource;
import org.kvorum.local.LocalKeyValue;

/** The requests of one call to the member. Thread-safe; rejected requests fail the future. */
final class LocalClient {
    private static final long SESSION_TTL_SECONDS = 60;

    private final KvorumMember member;
    private final RandomGenerator random;
    private final RpcContext call;
    private final KvClient keyValue;
    private final WatchSource watches;
    private final LockQueue queue;

    /** Creates the client. It asks for the caller at each request, because a client may wait long for a lock. */
    LocalClient(KvorumMember member, RandomGenerator random, RpcContext call) {
        this.member = member;
        this.random = random;
        this.call = call;
        this.keyValue = new LocalKeyValue(member, call::caller);
        this.watches = new HubSource(member, call::caller);
        this.queue = new LockQueue(keyValue, watches, Runnable::run);
    }

    /** Completes with the given lease. For 0, creates a new lease, which the client must renew. */
    CompletableFuture<Long> session(long lease) {
        if (lease != 0) {
            return CompletableFuture.completedFuture(lease);
        }
        long id = Math.max(1, random.nextLong() & Long.MAX_VALUE);
        return member.propose(new LeaseGrantRequest(SESSION_TTL_SECONDS, id), call.caller())
                .thenApply(granted -> id);
    }

    /** Completes when the contender is the first of its queue. Fails if the call is canceled before. */
    CompletableFuture<?> awaitTurn(Contender contender) {
        var turn = queue.awaitTurn(contender);
        call.onCancel(() -> turn.completeExceptionally(RpcFailures.canceled()));
        return turn;
    }

    /** The further writes are proposed even if the call is canceled. */
    void beginCleanup() {
        var counted = call.caller().call();
        if (counted != null) {
            counted.beginCleanup();
        }
    }

    boolean isCancelled() {
        return call.isCancelled();
    }

    /** Returns the result, or throws if nobody would receive it. */
    <T> T unlessCancelled(T result) {
        if (isCancelled()) {
            throw RpcFailures.canceled();
        }
        return result;
    }

    KvClient keyValue() {
        return keyValue;
    }

    WatchSource watches() {
        return watches;
    }

    /** Returns the queues of all locks and elections. */
    LockQueue queue() {
        return queue;
    }

    /** Writes a response header as field 1. */
    WireWriter header(long revision) {
        return new WireWriter(64)
                .message(
                        1,
                        out -> out.varint(1, member.clusterId())
                                .varint(2, member.memberId())
                                .varint(3, revision)
                                .varint(4, member.term()));
    }
}
