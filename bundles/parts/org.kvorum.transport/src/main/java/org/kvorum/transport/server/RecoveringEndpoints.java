// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.RecoveringPeerHandler;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.transport.net.HttpPeerClient;
import org.kvorum.transport.net.PeerHeaders;
import org.kvorum.transport.net.PeerLoop;
import org.kvorum.transport.net.ResumeMessage;

/**
 * Responds for a member that waits for its repair. It learns which peers connect, and accepts only snapshots and
 * queries about the repair.
 */
final class RecoveringEndpoints {
    private static final int URLS_MAX = 8;

    private final PeerLoop loop;
    private final RecoveringPeerHandler handler;
    private volatile @Nullable RaftEndpoints snapshots;

    RecoveringEndpoints(PeerLoop loop, RecoveringPeerHandler handler) {
        this.loop = loop;
        this.handler = handler;
    }

    void receiveSnapshots(RaftEndpoints endpoints) {
        snapshots = endpoints;
    }

    HttpBody open(HttpExchange exchange) {
        var receiver = snapshots;
        var path = exchange.rawPath();
        if (receiver != null && (path.equals("/raft/snapshot") || path.equals(ResumeMessage.PATH))) {
            return Objects.requireNonNull(receiver.open(exchange));
        }
        if (path.equals(HttpPeerClient.LOG_PATH) && exchange.method().equals("GET")) {
            return HttpResponses.afterBody(() -> PeerRequestEndpoints.log(exchange, handler.logDigest()));
        }
        boolean report =
                path.equals(HttpPeerClient.STATUS_PATH) && exchange.method().equals("GET");
        callOf(exchange).ifPresent(handler::called);
        return report ? HttpResponses.afterBody(() -> report(exchange)) : PeerPort.refuse(exchange);
    }

    private void report(HttpExchange exchange) {
        PeerRequestEndpoints.later(
                loop,
                exchange,
                handler.report(),
                report -> PeerRequestEndpoints.status(exchange, Optional.empty(), Optional.of(report)),
                HttpResponses::internalError);
    }

    /** Returns the sender of a request for a stream or for the status. */
    static Optional<PeerCall> callOf(HttpExchange exchange) {
        var path = exchange.rawPath();
        return path.equals(HttpPeerClient.STATUS_PATH) || path.startsWith("/raft/stream/")
                ? senderOf(exchange)
                : Optional.empty();
    }

    /** Returns the sender of any request; empty if its headers name none. */
    static Optional<PeerCall> senderOf(HttpExchange exchange) {
        var headers = exchange.requestHeaders();
        var cluster = PeerHeaders.id(headers.get(PeerHeaders.CLUSTER_ID));
        var from = PeerHeaders.id(headers.get(PeerHeaders.FROM));
        var to = PeerHeaders.id(headers.get(PeerHeaders.TO));
        var urls = Stream.of(headers.get(PeerHeaders.PEER_URLS, "").split(",", -1))
                .filter(url -> !url.isEmpty())
                .limit(URLS_MAX)
                .toList();
        return cluster.isPresent() && from.isPresent()
                ? Optional.of(new PeerCall(cluster.get(), from.get(), to.orElse(0L), urls))
                : Optional.empty();
    }
}
