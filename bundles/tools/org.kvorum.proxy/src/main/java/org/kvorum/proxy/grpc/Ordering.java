// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Messages;
import org.kvorum.proto.etcdserverpb.RangeRequest;

/** Keeps a serializable read from being older than an earlier response: if so, reads again through the leader. */
final class Ordering implements UpstreamCalls {
    private final UpstreamCalls cluster;
    private final AtomicLong newest = new AtomicLong();

    Ordering(UpstreamCalls cluster) {
        this.cluster = cluster;
    }

    @Override
    public CompletableFuture<Bytes> call(ApiMethod method, ClientMetadata identity, Bytes request) {
        var call = cluster.call(method, identity, request);
        return UpstreamCalls.linked(call, call.thenCompose(response -> {
            long revision = Messages.revision(response);
            long known = newest.accumulateAndGet(revision, Math::max);
            if (revision == known || !method.equals(ApiMethod.RANGE)) {
                return CompletableFuture.completedFuture(response);
            }
            var range = Protobuf.decode(RangeRequest.getDefaultInstance(), request);
            return range.getSerializable()
                    ? cluster.call(
                            method,
                            identity,
                            Protobuf.encode(
                                    range.toBuilder().setSerializable(false).build()))
                    : CompletableFuture.completedFuture(response);
        }));
    }
}
