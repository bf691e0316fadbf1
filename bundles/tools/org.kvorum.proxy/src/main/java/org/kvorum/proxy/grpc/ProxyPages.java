// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.api.web.WebPages;
import org.kvorum.api.web.WebRequest;
import org.kvorum.api.web.WebResponse;
import org.kvorum.bytes.Bytes;
import org.kvorum.ctl.ChannelSettings;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;

/** The HTTP pages of a proxy: health and metrics of the cluster, and of the proxy itself. */
final class ProxyPages implements WebPages {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Calls cluster;
    private final ClusterProbe watches;
    private final List<String> endpoints;
    private final ChannelSettings connections;
    private final Exposition own;
    private final Executor blocking;

    /** Checks that watches work. */
    @FunctionalInterface
    interface ClusterProbe {
        /** Opens a watch. Completes when the cluster has created it. */
        CompletableFuture<Void> watch();
    }

    /**
     * Creates the pages.
     *
     * @param blocking runs requests to endpoints
     */
    ProxyPages(
            Calls cluster,
            ClusterProbe watches,
            List<String> endpoints,
            ChannelSettings connections,
            Exposition own,
            Executor blocking) {
        this.cluster = cluster;
        this.watches = watches;
        this.endpoints = endpoints;
        this.connections = connections;
        this.own = own;
        this.blocking = blocking;
    }

    @Override
    public CompletionStage<WebResponse> answer(WebRequest request) {
        return switch (request.path()) {
            case "/metrics" -> CompletableFuture.supplyAsync(this::clusterMetrics, blocking);
            case "/health" -> health().thenApply(ProxyPages::health);
            case "/proxy/metrics" ->
                CompletableFuture.supplyAsync(
                        () -> {
                            var page = own.page(request.header("Accept").orElse(null));
                            return new WebResponse(200, page.contentType(), Map.of(), page.body());
                        },
                        blocking);
            case "/proxy/health" ->
                health().thenCompose(
                                reason -> reason.isEmpty() ? watchHealth() : CompletableFuture.completedFuture(reason))
                        .thenApply(ProxyPages::health);
            default -> CompletableFuture.completedFuture(WebResponse.text(404, "404 page not found\n"));
        };
    }

    /** Returns the page of one endpoint; of another one if the first is not reachable. */
    private WebResponse clusterMetrics() {
        var shuffled = new ArrayList<>(endpoints);
        Collections.shuffle(shuffled);
        var reason = "";
        for (var endpoint : shuffled) {
            try {
                var page = connections.page(endpoint, "/metrics", PATIENCE);
                return new WebResponse(200, "text/plain; version=0.0.4; charset=utf-8", Map.of(), Bytes.utf8(page));
            } catch (IOException e) {
                reason = endpoint + ": " + e.getMessage();
            }
        }
        return WebResponse.text(503, "no endpoint is reachable; " + reason + "\n");
    }

    /** Returns the reason if the cluster does not answer reads, otherwise an empty text. */
    private CompletableFuture<String> health() {
        var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
        return cluster.ask(Method.RANGE, request.build(), RangeResponse.getDefaultInstance())
                .orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .handle((response, failure) -> {
                    if (failure == null) {
                        return "";
                    }
                    RpcException reason = Calls.reason(failure);
                    // without permission there is also an answer
                    return reason.code() == StatusCode.PERMISSION_DENIED ? "" : "GET ERROR:" + reason.text();
                });
    }

    private CompletableFuture<String> watchHealth() {
        return watches.watch()
                .thenApply(created -> "")
                .completeOnTimeout("WATCH TIMEOUT", 1, TimeUnit.SECONDS)
                .exceptionally(failure -> "WATCH ERROR:" + Calls.reason(failure).text());
    }

    private static WebResponse health(String reason) {
        var page = new JsonObject();
        page.addProperty("health", String.valueOf(reason.isEmpty()));
        page.addProperty("reason", reason);
        return new WebResponse(reason.isEmpty() ? 200 : 503, "application/json", Map.of(), Bytes.utf8(page.toString()));
    }
}
