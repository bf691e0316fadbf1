// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.StepProgress;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.transport.codec.StreamKind;
import org.kvorum.transport.net.PeerHeaders;
import org.kvorum.transport.net.ResumeMessage;
import org.kvorum.transport.peer.TransportContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Handles messages, streams and snapshots. The checks are in the same order as in etcd. */
final class RaftEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(RaftEndpoints.class);
    private static final int MESSAGE_BYTES_MAX = 512 << 20;

    private final TransportContext local;
    private final Directory directory;
    private final IncomingTransfers transfers;

    RaftEndpoints(TransportContext local, Directory directory) {
        this.local = local;
        this.directory = directory;
        this.transfers = new IncomingTransfers(local);
    }

    /** Any thread. */
    StepProgress incomingSnapshot() {
        return transfers.progress();
    }

    /** Returns the receiver of the request body; {@code null} if the path belongs to other endpoints. */
    @Nullable
    HttpBody open(HttpExchange exchange) {
        var path = exchange.rawPath();
        return switch (path) {
            case "/raft" -> pipeline(exchange);
            case "/raft/snapshot" -> snapshot(exchange);
            case ResumeMessage.PATH -> HttpResponses.afterBody(() -> transfer(exchange));
            default -> path.startsWith("/raft/stream/") ? HttpResponses.afterBody(() -> stream(exchange)) : null;
        };
    }

    private HttpBody pipeline(HttpExchange exchange) {
        if (refused(exchange, "POST")) {
            // The heartbeats of another cluster arrive before a new sole voter campaigns. Its streams may come later.
            RecoveringEndpoints.senderOf(exchange).ifPresent(local.handler()::called);
            return HttpBody.IGNORED;
        }
        introduce(exchange);
        return HttpBody.whole(MESSAGE_BYTES_MAX, body -> post(exchange, body), reason -> {
            warning().addKeyValue("error", reason).log("failed to read Raft message");
            respond(exchange, 400, "error reading raft message");
        });
    }

    private void post(HttpExchange exchange, Bytes body) {
        Message message;
        try {
            message = RaftCodec.decodeMessage(body);
        } catch (WireFormatException e) {
            warning().addKeyValue("error", e.getMessage()).log("failed to unmarshal Raft message");
            respond(exchange, 400, "error unmarshalling raft message");
            sender(exchange).ifPresent(id -> local.traffic().receiveFailed(id));
            return;
        }
        local.traffic().received(message.from(), body.length());
        // A forwarded request has no term, and may come from a process that only uses the id of a member.
        if (message.term() != 0) {
            sender(exchange)
                    .map(directory::peer)
                    .ifPresent(peer -> peer.activity().identify(exchange.requestHeaders()));
        }
        process(exchange, message, taken -> {});
    }

    /**
     * Passes a message to the member, after checking its sender and receiver, and responds.
     *
     * @param outcome learns whether the member has taken the message, before the peer does
     */
    void process(HttpExchange exchange, Message message, Consumer<Boolean> outcome) {
        var refusal = refusal(message);
        boolean taken = refusal.isEmpty() && local.handler().process(message);
        outcome.accept(taken);
        exchange.header(PeerHeaders.CLUSTER_ID, local.headers().clusterId());
        if (taken) {
            exchange.empty(204);
        } else if (refusal.isPresent()) {
            boolean misled = refusal.get().equals(PeerHeaders.WRONG_RECEIVER);
            var id = Long.toHexString(misled ? message.to() : message.from());
            warning()
                    .addKeyValue(misled ? "mismatch-member-id" : "removed-member-id", id)
                    .log("rejected Raft message " + (misled ? "to mismatch member" : "from removed member"));
            // etcd responds with 403 in both cases, and an etcd sender then stops as if it had been removed.
            HttpResponses.error(exchange, misled ? 412 : 403, refusal.get());
        } else {
            warning().addKeyValue("error", "the member is busy or stopped").log("failed to process Raft message");
            local.traffic().receiveFailed(message.from());
            HttpResponses.text(exchange, 500, "error processing raft message");
        }
    }

    /** Returns the reason to reject a message, or empty. */
    Optional<String> refusal(Message message) {
        if (local.handler().isRemoved(message.from())) {
            return Optional.of("cannot process message from removed member");
        }
        return message.to() == local.options().localId() ? Optional.empty() : Optional.of(PeerHeaders.WRONG_RECEIVER);
    }

    private void stream(HttpExchange exchange) {
        if (refused(exchange, "GET")) {
            return;
        }
        var path = exchange.rawPath();
        int slash = path.lastIndexOf('/');
        var directoryPath = path.substring(0, slash + 1);
        StreamKind kind = null;
        for (var candidate : StreamKind.values()) {
            if (candidate.path().equals(directoryPath)) {
                kind = candidate;
            }
        }
        if (kind == null) {
            streamResponse(exchange, 404, "invalid path");
            return;
        }
        var from = PeerHeaders.id(path.substring(slash + 1));
        if (from.isEmpty()) {
            streamWarning("path", path.substring(slash + 1))
                    .addKeyValue("error", "not a hexadecimal member ID")
                    .log("failed to parse path into ID");
            streamResponse(exchange, 404, "invalid from");
            return;
        }
        attach(exchange, kind, from.get());
    }

    private void attach(HttpExchange exchange, StreamKind kind, long from) {
        if (local.handler().isRemoved(from)) {
            streamWarning("remote-peer-id-from", Long.toHexString(from))
                    .log("rejected stream from remote peer because it was removed");
            streamResponse(exchange, 410, "removed member");
            return;
        }
        var peer = directory.peer(from);
        if (peer == null) {
            // A member that was added is known to others before this one has applied its addition.
            introduce(exchange);
            streamWarning("remote-peer-id-from", Long.toHexString(from)).log("failed to find remote peer in cluster");
            streamResponse(exchange, 404, "error sender not found");
            return;
        }
        if (!local.headers().localId().equals(exchange.requestHeaders().get(PeerHeaders.TO))) {
            streamWarning("remote-peer-id-from", Long.toHexString(from))
                    .addKeyValue(
                            "remote-peer-id-header", exchange.requestHeaders().get(PeerHeaders.TO, ""))
                    .log("ignored streaming request; ID mismatch");
            streamResponse(exchange, 412, PeerHeaders.TO_MISMATCH);
            return;
        }
        exchange.header(PeerHeaders.VERSION, local.headers().version());
        exchange.header(PeerHeaders.CLUSTER_ID, local.headers().clusterId());
        exchange.header(PeerHeaders.BOUND_PROPOSALS, "1");
        exchange.connection().pipeline().remove(ReceivingTimeout.class);
        peer.outlet(kind).attach(exchange.takeOver());
        peer.cameAlive();
    }

    private HttpBody snapshot(HttpExchange exchange) {
        if (refused(exchange, "POST")) {
            return HttpBody.IGNORED;
        }
        introduce(exchange);
        return new SnapshotReceiver(exchange, local, this, transfers);
    }

    /** Notifies the sender of a broken transfer where to continue. */
    private void transfer(HttpExchange exchange) {
        if (refused(exchange, "GET")) {
            return;
        }
        ResumeMessage.transfer(exchange.requestHeaders())
                .flatMap(transfers::offset)
                .ifPresentOrElse(
                        offset -> {
                            exchange.header(ResumeMessage.OFFSET, Long.toHexString(offset));
                            exchange.empty(204);
                        },
                        () -> HttpResponses.notFound(exchange));
    }

    /** Deletes what waits for a sender. */
    void close() {
        transfers.close();
    }

    void respond(HttpExchange exchange, int status, String text) {
        exchange.header(PeerHeaders.CLUSTER_ID, local.headers().clusterId());
        HttpResponses.text(exchange, status, text);
    }

    private void streamResponse(HttpExchange exchange, int status, String text) {
        // Without this header, the peer assumes an old version that has no streams.
        exchange.header(PeerHeaders.VERSION, local.headers().version());
        respond(exchange, status, text);
    }

    private boolean refused(HttpExchange exchange, String method) {
        if (!HttpResponses.allow(exchange, method)) {
            return true;
        }
        var refusal = local.headers().refusal(exchange.requestHeaders());
        refusal.ifPresent(text -> {
            warn(exchange.requestHeaders(), text);
            streamResponse(exchange, 412, text);
        });
        return refusal.isPresent();
    }

    /** Begins the log line of a rejection. Scripts wait for etcd's messages and fields. */
    LoggingEventBuilder warning() {
        return LOG.atWarn().addKeyValue("local-member-id", local.headers().localId());
    }

    private LoggingEventBuilder streamWarning(String key, String value) {
        return warning()
                .addKeyValue("remote-peer-id-stream-handler", local.headers().localId())
                .addKeyValue(key, value)
                .addKeyValue("cluster-id", local.headers().clusterId());
    }

    private void warn(HttpHeaders theirs, String refusal) {
        var ours = local.headers();
        (refusal.equals(PeerHeaders.CLUSTER_ID_MISMATCH) ? warning() : warning().addKeyValue("error", refusal))
                .addKeyValue("local-member-cluster-id", ours.clusterId())
                .addKeyValue("local-member-server-version", ours.version())
                .addKeyValue(
                        "local-member-server-minimum-cluster-version",
                        local.options().minClusterVersion())
                .addKeyValue("remote-peer-server-name", theirs.get(PeerHeaders.FROM, ""))
                .addKeyValue("remote-peer-server-version", theirs.get(PeerHeaders.VERSION, ""))
                .addKeyValue(
                        "remote-peer-server-minimum-cluster-version", theirs.get(PeerHeaders.MIN_CLUSTER_VERSION, ""))
                .addKeyValue("remote-peer-cluster-id", theirs.get(PeerHeaders.CLUSTER_ID, ""))
                .log(
                        refusal.equals(PeerHeaders.CLUSTER_ID_MISMATCH)
                                ? "request cluster ID mismatch"
                                : "failed version compatibility check");
    }

    private void introduce(HttpExchange exchange) {
        var urls = exchange.requestHeaders().get(PeerHeaders.PEER_URLS);
        if (urls != null && !urls.isEmpty()) {
            sender(exchange).ifPresent(id -> directory.introduce(id, List.of(urls.split(","))));
        }
    }

    private static Optional<Long> sender(HttpExchange exchange) {
        return PeerHeaders.id(exchange.requestHeaders().get(PeerHeaders.FROM));
    }
}
