// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import org.kvorum.api.transport.SendFailure;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.text.MemberUrl;
import org.kvorum.transport.net.HttpReply;
import org.kvorum.transport.net.PeerErrors;
import org.kvorum.transport.net.PeerHeaders;
import org.kvorum.transport.net.PeerUrls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages as single requests while no stream is connected.
 *
 * <p>The design follows the pipeline of etcd's package {@code rafthttp}.
 */
final class Pipeline {
    static final int QUEUED_MAX = 64;
    static final int IN_FLIGHT_MAX = 4;

    private static final Logger LOG = LoggerFactory.getLogger(Pipeline.class);

    private final long peerId;
    private final TransportContext local;
    private final PeerUrls urls;
    private final Activity activity;
    private final MessageQueue queue;
    private final int inFlightMax;
    private int inFlight;
    private String loggedClusterId = "";
    private boolean closed;

    Pipeline(long peerId, TransportContext local, PeerUrls urls, Activity activity, int inFlightMax) {
        this.peerId = peerId;
        this.local = local;
        this.urls = urls;
        this.activity = activity;
        this.inFlightMax = inFlightMax;
        this.queue = new MessageQueue(QUEUED_MAX, local.environment().memory());
    }

    /** Sends or enqueues a message. Returns {@code false} if the queue is full. */
    boolean offer(Message message) {
        if (inFlight < inFlightMax) {
            post(message);
            return true;
        }
        return queue.offer(message);
    }

    void dropQueued() {
        queue.clear();
    }

    void close() {
        closed = true;
        queue.clear();
    }

    private void post(Message message) {
        inFlight++;
        var url = urls.inUse();
        var bytes = RaftCodec.encode(message);
        var request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.POST,
                "/raft",
                Unpooled.wrappedBuffer(Backing.array(bytes), Backing.offset(bytes), bytes.length()));
        local.headers().stamp(request.headers());
        request.headers().set(PeerHeaders.BOUND_PROPOSALS, "1");
        request.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/protobuf");
        var _ = local.requests()
                .send(url, request, local.options().readTimeout())
                .whenComplete(UnexpectedErrors.logged((reply, failure) -> {
                    inFlight--;
                    if (failure == null) {
                        answered(url, bytes.length(), reply);
                    } else {
                        failed(url, SendFailure.NOT_REACHED, PeerErrors.text(url, failure));
                    }
                    next();
                }));
    }

    private void answered(MemberUrl url, int bytes, HttpReply reply) {
        if (reply.status() == 204 || reply.status() == 200) {
            local.traffic().sent(peerId, bytes);
            if (!closed) {
                activity.succeeded();
            }
            return;
        }
        if (PeerHeaders.saysRemoved(reply.status(), reply.text())) {
            LOG.atWarn()
                    .addKeyValue("peer-id", Long.toHexString(peerId))
                    .addKeyValue("response", reply.text())
                    .log("peer reports that this member was removed from the cluster");
            local.handler().removed();
        }
        var theirs = reply.headers().get(PeerHeaders.CLUSTER_ID, "");
        if (reply.text().equals(PeerHeaders.CLUSTER_ID_MISMATCH) && !theirs.equals(loggedClusterId)) {
            loggedClusterId = theirs;
            LOG.atError()
                    .addKeyValue("remote-peer-id", Long.toHexString(peerId))
                    .addKeyValue("remote-peer-cluster-id", theirs)
                    .addKeyValue("local-member-cluster-id", local.headers().clusterId())
                    .log("request sent was ignored due to cluster ID mismatch");
        }
        failed(url, SendFailure.REFUSED, reply.status() + " " + reply.text());
    }

    private void failed(MemberUrl url, SendFailure cause, String what) {
        if (closed) {
            return;
        }
        urls.failed(url);
        activity.failed("failed to write " + Long.toHexString(peerId) + " on pipeline (" + what + ")");
        local.traffic().sendFailed(peerId);
        local.handler().reportUnreachable(peerId, cause);
    }

    private void next() {
        if (!queue.isEmpty() && !closed) {
            post(queue.remove());
        }
    }
}
