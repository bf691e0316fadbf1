// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.List;
import java.util.Optional;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireFormatException;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.transport.codec.StreamKind;
import org.kvorum.transport.net.PeerHeaders;
import org.kvorum.transport.net.ResumeMessage;
import org.kvorum.transport.peer.TransportContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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

    RequestBody pipeline(PeerExchange exchange) {
        if (refused(exchange, "POST")) {
            return new GatheredBody(0, body -> {}, () -> {});
        }
        introduce(exchange);
        return new GatheredBody(
                MESSAGE_BYTES_MAX,
                body -> post(exchange, body),
                () -> exchange.answer(answer(400, "error reading raft message")));
    }

    private void post(PeerExchange exchange, Bytes body) {
        Message message;
        try {
            message = RaftCodec.decodeMessage(body);
        } catch (WireFormatException e) {
            exchange.answer(answer(400, "error unmarshalling raft message"));
            sender(exchange).ifPresent(id -> local.traffic().receiveFailed(id));
            return;
        }
        local.traffic().received(message.from(), body.length());
        exchange.answer(process(message));
    }

    /** Passes a message to the member, after checking its sender and receiver. */
    FullHttpResponse process(Message message) {
        var refusal = refusal(message);
        if (refusal.isPresent()) {
            // etcd responds with 403 in both cases, and an etcd sender then stops as if it had been removed.
            int status = refusal.get().equals(PeerHeaders.WRONG_RECEIVER) ? 412 : 403;
            return HttpResponses.withCluster(HttpResponses.error(status, refusal.get()), local.headers());
        }
        if (local.handler().process(message)) {
            return HttpResponses.withCluster(HttpResponses.noContent(), local.headers());
        }
        local.traffic().receiveFailed(message.from());
        return answer(500, "error processing raft message");
    }

    /** Returns the reason to reject a message, or empty. */
    Optional<String> refusal(Message message) {
        if (local.handler().isRemoved(message.from())) {
            return Optional.of("cannot process message from removed member");
        }
        return message.to() == local.options().localId() ? Optional.empty() : Optional.of(PeerHeaders.WRONG_RECEIVER);
    }

    void stream(PeerExchange exchange) {
        if (refused(exchange, "GET")) {
            return;
        }
        var path = exchange.path();
        int slash = path.lastIndexOf('/');
        var directoryPath = path.substring(0, slash + 1);
        StreamKind kind = null;
        for (var candidate : StreamKind.values()) {
            if (candidate.path().equals(directoryPath)) {
                kind = candidate;
            }
        }
        if (kind == null) {
            exchange.answer(streamAnswer(404, "invalid path"));
            return;
        }
        var from = PeerHeaders.id(path.substring(slash + 1));
        if (from.isEmpty()) {
            exchange.answer(streamAnswer(404, "invalid from"));
            return;
        }
        attach(exchange, kind, from.get());
    }

    private void attach(PeerExchange exchange, StreamKind kind, long from) {
        if (local.handler().isRemoved(from)) {
            exchange.answer(streamAnswer(410, "removed member"));
            return;
        }
        var peer = directory.peer(from);
        if (peer == null) {
            // A member that was added is known to others before this one has applied its addition.
            introduce(exchange);
            exchange.answer(streamAnswer(404, "error sender not found"));
            return;
        }
        if (!local.headers().localId().equals(exchange.request().headers().get(PeerHeaders.TO))) {
            exchange.answer(streamAnswer(412, PeerHeaders.TO_MISMATCH));
            return;
        }
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        head.headers()
                .set(PeerHeaders.VERSION, local.headers().version())
                .set(PeerHeaders.CLUSTER_ID, local.headers().clusterId());
        HttpUtil.setTransferEncodingChunked(head, true);
        exchange.stream(peer.outlet(kind), head);
        peer.cameAlive();
    }

    RequestBody snapshot(PeerExchange exchange) {
        if (refused(exchange, "POST")) {
            return new GatheredBody(0, body -> {}, () -> {});
        }
        introduce(exchange);
        return new SnapshotReceiver(exchange, local, this, transfers);
    }

    /** Notifies the sender of a broken transfer where to continue. */
    void transfer(PeerExchange exchange) {
        if (refused(exchange, "GET")) {
            return;
        }
        var offset = ResumeMessage.transfer(exchange.request().headers()).flatMap(transfers::offset);
        var answer = offset.isPresent() ? HttpResponses.noContent() : HttpResponses.notFound();
        offset.ifPresent(bytes -> ResumeMessage.setOffset(answer.headers(), bytes));
        exchange.answer(answer);
    }

    /** Deletes what waits for a sender. */
    void close() {
        transfers.close();
    }

    FullHttpResponse answer(int status, String text) {
        return HttpResponses.withCluster(HttpResponses.text(status, text), local.headers());
    }

    private FullHttpResponse streamAnswer(int status, String text) {
        var answer = answer(status, text);
        // Without this header, the peer assumes an old version that has no streams.
        answer.headers().set(PeerHeaders.VERSION, local.headers().version());
        return answer;
    }

    private boolean refused(PeerExchange exchange, String method) {
        if (!exchange.is(method)) {
            exchange.answer(HttpResponses.methodNotAllowed(method));
            return true;
        }
        var refusal = local.headers().refusal(exchange.request().headers());
        refusal.ifPresent(text -> {
            warn(exchange.request().headers(), text);
            exchange.answer(streamAnswer(412, text));
        });
        return refusal.isPresent();
    }

    private void warn(HttpHeaders theirs, String refusal) {
        var ours = local.headers();
        LOG.atWarn()
                .addKeyValue("local-member-id", ours.localId())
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

    private void introduce(PeerExchange exchange) {
        var urls = exchange.request().headers().get(PeerHeaders.PEER_URLS);
        if (urls != null && !urls.isEmpty()) {
            sender(exchange).ifPresent(id -> directory.introduce(id, List.of(urls.split(","))));
        }
    }

    private static Optional<Long> sender(PeerExchange exchange) {
        return PeerHeaders.id(exchange.request().headers().get(PeerHeaders.FROM));
    }
}
