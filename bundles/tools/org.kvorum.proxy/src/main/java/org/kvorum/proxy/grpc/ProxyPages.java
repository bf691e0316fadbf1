// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.kvorum.api.env.Environment;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.net.Balancer;
import org.kvorum.client.net.Dialer;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.web.WebPages;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.spi.web.WebResponse;
import org.kvorum.text.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP pages of a proxy: health and metrics of the cluster, and of the proxy itself. */
final class ProxyPages implements WebPages, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyPages.class);
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(5);

    private final ProxyHealthChecks health;
    private final Balancer members;
    private final Dialer dialer;
    private final Exposition own;
    private final RandomGenerator random;

    /** Reads the pages of members, which blocks. */
    private final EventLoop downloads;

    /** Makes the own metrics page, which must not wait for a member. */
    private final EventLoop scrapes;

    ProxyPages(ProxyHealthChecks health, Balancer members, Dialer dialer, Exposition own, Environment environment) {
        this.health = health;
        this.members = members;
        this.dialer = dialer;
        this.own = own;
        this.random = environment.random();
        this.downloads = environment.newEventLoop("member-pages", failure -> LOG.error("pages failed", failure));
        this.scrapes = environment.newEventLoop("metrics-page", failure -> LOG.error("pages failed", failure));
    }

    @Override
    public CompletionStage<WebResponse> respond(WebRequest request) {
        return switch (request.path()) {
            case "/metrics" -> CompletableFuture.supplyAsync(this::clusterMetrics, downloads);
            case "/health" -> health.read().thenApply(ProxyPages::health);
            case "/proxy/metrics" -> CompletableFuture.supplyAsync(() -> ownMetrics(request), scrapes);
            case "/proxy/health" ->
                health.read()
                        .thenCompose(
                                reason -> reason.isEmpty() ? health.watch() : CompletableFuture.completedFuture(reason))
                        .thenApply(ProxyPages::health);
            default -> CompletableFuture.completedFuture(WebResponse.text(404, "404 page not found\n"));
        };
    }

    private WebResponse ownMetrics(WebRequest request) {
        var page = own.page(request.header("Accept").orElse(null));
        return new WebResponse(200, page.contentType(), Map.of(), page.body());
    }

    /** Returns the page of any endpoint; of another one if the first is not reachable. */
    private WebResponse clusterMetrics() {
        var endpoints = new ArrayList<>(members.endpoints());
        Collections.rotate(endpoints, random.nextInt(endpoints.size()));
        var reason = "";
        for (var endpoint : endpoints) {
            try {
                var page = dialer.page(endpoint, "/metrics", PAGE_TIMEOUT).body();
                return new WebResponse(200, "text/plain; version=0.0.4; charset=utf-8", Map.of(), Bytes.utf8(page));
            } catch (IOException e) {
                reason = endpoint + ": " + e.getMessage();
            }
        }
        return WebResponse.text(503, "no endpoint is reachable; " + reason + "\n");
    }

    @Override
    public void close() {
        downloads.close();
        scrapes.close();
    }

    private static WebResponse health(String reason) {
        var page = new Json().put("health", String.valueOf(reason.isEmpty())).put("reason", reason);
        return new WebResponse(reason.isEmpty() ? 200 : 503, "application/json", Map.of(), Bytes.utf8(page.toString()));
    }
}
