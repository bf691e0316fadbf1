// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.concurrency;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.text.Utf8;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.spi.Contender;
import org.kvorum.client.spi.LockQueue;
import org.kvorum.client.spi.RemoteClient;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;

/**
 * This client in the queue of a lock or an election. Its lease is renewed until it is closed, and then expires, as with
 * etcdctl. Errors are thrown as {@link KvorumException}. Not thread-safe.
 */
final class QueueEntry implements AutoCloseable {
    private final Invocation call;
    private final Client services;
    private final LockQueue queue;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final HeldLease lease;
    private final Contender contender;

    /** Takes a lease, and enters the queue. */
    QueueEntry(Invocation call, String name, String value, long ttlSeconds) {
        this.call = call;
        RpcClient rpc = call.client().patient();
        services = RemoteClient.over(rpc, BlockingClient.PATIENT);
        queue = new LockQueue(services.keyValue(), rpc.watches(CallOptions.REQUIRE_LEADER), rpc.scheduler());
        lease = call.client().await(services.leases().hold(Duration.ofSeconds(ttlSeconds)));
        call.execution().stop().onStop(() -> stopped.complete(null));
        contender = complete(() -> queue.enter(bytes(name), lease.id(), bytes(value)));
    }

    static Bytes bytes(String text) {
        return Bytes.wrap(Utf8.bytes(text).toByteArray());
    }

    String key() {
        return contender.key().toStringUtf8();
    }

    /** Waits until this client is the first, and returns the current state of its key. On a failure it leaves. */
    RangeResponse awaitTurn() {
        var turn = queue.awaitTurn(contender);
        var _ = stopped.thenRun(() -> turn.cancel(false));
        try {
            call.client().await(turn);
        } catch (KvorumException failure) {
            leave();
            throw failure;
        }
        var own = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(contender.key().asByteBuffer()));
        return call.askWithoutTimeout(ApiMethod.RANGE, RangeResponse.parser(), own.build());
    }

    /**
     * Waits until the command is stopped, and leaves.
     *
     * @param lost the text of the failure if the lease is lost before
     */
    void hold(String lost) {
        var loss = lease.lost();
        try {
            call.client().await(CompletableFuture.anyOf(loss, stopped));
        } catch (KvorumException interrupted) {
            // An interrupt is a stop.
        }
        if (loss.isDone()) {
            throw new CommandFailure(CommandFailure.ERROR, lost);
        }
        leave();
    }

    void leave() {
        var _ = complete(() -> queue.leave(contender.key(), contender.createRevision()));
    }

    /** Makes a call that has to complete even after an interrupt. */
    private <T> T complete(Supplier<CompletableFuture<T>> request) {
        boolean interrupted = Thread.interrupted();
        try {
            return call.client().await(request.get());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() {
        services.close();
    }
}
