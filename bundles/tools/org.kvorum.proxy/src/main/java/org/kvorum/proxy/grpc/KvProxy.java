// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Errors;
import org.kvorum.command.Command;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.PutRequest;
import org.kvorum.command.TxnRequest;
import org.kvorum.concurrent.Ticker;
import org.kvorum.proto.etcdserverpb.CompactionRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;

/**
 * Serves serializable reads from a cache, as far as possible.
 *
 * <p>The design follows etcd's gRPC proxy.
 */
final class KvProxy implements UpstreamCalls {
    private final UpstreamCalls cluster;
    private final RangeCache cache;

    KvProxy(UpstreamCalls cluster, Ticker ticker, Metrics metrics) {
        this.cluster = cluster;
        this.cache = new RangeCache(ticker, metrics);
    }

    @Override
    public CompletableFuture<Bytes> call(ApiMethod method, ClientMetadata identity, Bytes request) {
        return switch (method.name()) {
            case "Range" -> range(identity, request);
            case "Put" -> write(method, identity, request, PutRequest::decode);
            case "DeleteRange" -> write(method, identity, request, DeleteRangeRequest::decode);
            case "Txn" -> write(method, identity, request, TxnRequest::decode);
            case "Compact" -> {
                long revision = Protobuf.decode(CompactionRequest.getDefaultInstance(), request)
                        .getRevision();
                var call = cluster.call(method, identity, request);
                yield UpstreamCalls.linked(call, call.whenComplete((response, failure) -> {
                    if (failure == null) {
                        cache.compacted(revision);
                    }
                }));
            }
            default -> cluster.call(method, identity, request);
        };
    }

    private CompletableFuture<Bytes> range(ClientMetadata identity, Bytes request) {
        var range = Protobuf.decode(RangeRequest.getDefaultInstance(), request);
        var key = RangeCache.Key.of(identity, range);
        if (range.getSerializable()) {
            var known = cache.find(key);
            if (known != null) {
                return CompletableFuture.completedFuture(known);
            }
        }
        long writes = cache.writes();
        var call = cluster.call(ApiMethod.RANGE, identity, request);
        // before the client gets the response, because its next serializable read must not find an older one
        return UpstreamCalls.linked(call, call.thenApply(response -> {
            cache.add(key, response, writes);
            return response;
        }));
    }

    private CompletableFuture<Bytes> write(
            ApiMethod method, ClientMetadata identity, Bytes request, Function<Bytes, Command> decoder) {
        // Also the keys that it reads: if a comparison fails, the client may have an old response, and must not get it
        // again.
        var touches = Protobuf.touches(decoder, request);
        var written = touches.stream()
                .filter(touch -> touch.lease() == 0)
                .map(KeyAccess::keys)
                .toList();
        // also after a failure: the write may have happened nevertheless
        var call = cluster.call(method, identity, request);
        var done = call.whenComplete((response, failure) -> written.forEach(cache::remove));
        boolean readsAndChanges = touches.stream().anyMatch(KeyAccess::changes)
                && touches.stream().anyMatch(touch -> touch.operation() != null && !touch.changes());
        return UpstreamCalls.linked(call, readsAndChanges ? done.exceptionally(KvProxy::failWrite) : done);
    }

    /** A response that is too large for the proxy has the status of a refusal, although its write was applied. */
    private static Bytes failWrite(Throwable failure) {
        var error = Errors.of(failure);
        if (error.code() == ErrorCode.OTHER && error.status() == StatusCode.RESOURCE_EXHAUSTED) {
            throw new KvorumException(StatusCode.UNKNOWN, "the write may have been applied: " + error.getMessage());
        }
        throw error;
    }

    /** Forwards a call that may change permissions, and forgets all responses. */
    CompletableFuture<Bytes> changePermissions(ApiMethod method, ClientMetadata identity, Bytes request) {
        var call = cluster.call(method, identity, request);
        return UpstreamCalls.linked(call, call.whenComplete((response, failure) -> cache.clear()));
    }
}
