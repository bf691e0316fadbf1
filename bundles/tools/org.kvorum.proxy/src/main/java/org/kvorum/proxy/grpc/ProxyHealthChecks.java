// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.command.RangeRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;

/**
 * Checks whether the cluster responds. Each future completes with the problem, or with an empty string. Thread-safe.
 */
record ProxyHealthChecks(UpstreamCalls cluster, ClusterWatches watches, Scheduler scheduler) {
    private static final Bytes KEY = Bytes.utf8("a");
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(1);

    /** Reads a key. */
    CompletableFuture<String> read() {
        var result = within(READ_TIMEOUT, "GET ERROR:context deadline exceeded");
        var call = cluster.call(
                ApiMethod.RANGE,
                ClientMetadata.PROXY,
                RangeRequest.of(KEY, Bytes.EMPTY).encode());
        var _ = call.whenComplete((response, failure) -> {
            // without permission there is also a response
            boolean answered = failure == null || Errors.of(failure).status() == StatusCode.PERMISSION_DENIED;
            result.complete(answered ? "" : "GET ERROR:" + Errors.of(failure).getMessage());
        });
        return result.whenComplete((problem, failure) -> call.cancel(false));
    }

    /** Opens a watch. */
    CompletableFuture<String> watch() {
        var result = within(WATCH_TIMEOUT, "WATCH TIMEOUT");
        var watch = watches.open(KeyRange.single(KEY), new ClusterWatches.Receiver() {
            @Override
            public void received(WatchResponse response) {
                result.complete("");
            }

            @Override
            public void ended(RpcException reason) {
                result.complete("WATCH ERROR:" + reason.text());
            }
        });
        return result.whenComplete((problem, failure) -> watch.close());
    }

    private CompletableFuture<String> within(Duration timeout, String problem) {
        var result = new CompletableFuture<String>();
        scheduler.schedule(timeout, () -> result.complete(problem));
        return result;
    }
}
