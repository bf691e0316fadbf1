// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.RpcClient;

/** The cluster behind the proxy. Clients retry their calls themselves, so each is sent once. Thread-safe. */
final class Upstream implements UpstreamCalls {
    private static final CallOptions ONCE = CallOptions.within(Duration.ZERO).once();

    private final RpcClient cluster;

    Upstream(RpcClient cluster) {
        this.cluster = cluster;
    }

    @Override
    public CompletableFuture<Bytes> call(ApiMethod method, ClientMetadata identity, Bytes request) {
        return cluster.call(method, request, ONCE.with(identity.metadata()));
    }

    /** Opens a stream to the cluster, which is read no faster than {@code responses} takes its messages. */
    RequestStream open(ApiMethod method, ClientMetadata identity, ResponseStream responses) {
        return cluster.open(method, identity.metadata(), responses);
    }
}
