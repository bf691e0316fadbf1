// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.RecoveringPeerHandler;
import org.kvorum.transport.net.HttpPeerClient;
import org.kvorum.transport.net.PeerHeaders;
import org.kvorum.transport.net.PeerLoop;
import org.kvorum.transport.net.ResumeMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds for a member that waits for its repair. It learns which peers connect, and accepts only snapshots and
 * queries about the repair.
 */
final class RecoveringEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveringEndpoints.class);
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

    RequestBody open(PeerExchange exchange) {
        var receiver = snapshots;
        if (receiver != null && exchange.path().equals("/raft/snapshot")) {
            return receiver.snapshot(exchange);
        }
        if (receiver != null && exchange.path().equals(ResumeMessage.PATH)) {
            return PeerRouter.noBody(exchange, receiver::transfer);
        }
        boolean report = exchange.path().equals(HttpPeerClient.STATUS_PATH) && exchange.is("GET");
        if (report || exchange.path().startsWith("/raft/stream/")) {
            callOf(exchange.request().headers()).ifPresent(handler::called);
        }
        return report
                ? new GatheredBody(0, body -> report(exchange), () -> report(exchange))
                : PeerPort.refuse(exchange);
    }

    private void report(PeerExchange exchange) {
        var unused = handler.report()
                .whenComplete((report, failure) -> loop.run(() -> {
                    if (failure == null) {
                        exchange.answer(PeerRequestEndpoints.status(Optional.empty(), Optional.of(report)));
                    } else {
                        LOG.atWarn().addKeyValue("error", failure.toString()).log("failed to handle a peer request");
                        exchange.answer(HttpResponses.internalError());
                    }
                }));
    }

    private static Optional<PeerCall> callOf(HttpHeaders headers) {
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
