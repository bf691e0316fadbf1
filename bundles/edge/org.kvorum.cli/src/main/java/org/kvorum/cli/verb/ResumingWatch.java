// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.Optional;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchGrpc;
import org.kvorum.proto.etcdserverpb.WatchProgressRequest;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;

/**
 * A watch that survives the loss of its server: it continues on another stream after the last revision received. One
 * thread reads; any thread may close it.
 */
final class ResumingWatch implements AutoCloseable {
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(100);
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final Channel channel;
    private final Call call;
    private final WatchCreateRequest request;
    private volatile Dialogue<WatchRequest, WatchResponse> dialogue;
    private volatile boolean closed;
    private long next;
    private boolean ended;
    private boolean stale;

    ResumingWatch(Call call, WatchCreateRequest request) {
        var headers = new Metadata();
        headers.put(HAS_LEADER, "true");
        this.channel =
                ClientInterceptors.intercept(call.client().any(), MetadataUtils.newAttachHeadersInterceptor(headers));
        this.call = call;
        this.request = request;
        this.next = request.getStartRevision();
        this.dialogue = open();
    }

    private Dialogue<WatchRequest, WatchResponse> open() {
        var opened = new Dialogue<>(
                channel,
                WatchGrpc.getWatchMethod(),
                call.client().patient(),
                call.execution().stop());
        opened.send(WatchRequest.newBuilder()
                .setCreateRequest(request.toBuilder().setStartRevision(next))
                .build());
        return opened;
    }

    /** Continues the watch on another stream; returns false if it was closed. */
    private synchronized boolean reopen() {
        if (closed) {
            return false;
        }
        dialogue = open();
        return true;
    }

    /** Requests a progress notification: the revision up to which all events were sent. */
    void requestProgress() {
        dialogue.send(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
    }

    /**
     * Waits for events, a progress notification, or the canceled response at the end of the watch; empty if the watch
     * was closed or the command was stopped.
     */
    Optional<WatchResponse> next() {
        while (!ended) {
            Optional<WatchResponse> response = dialogue.next();
            if (response.isEmpty()) {
                if (closed || dialogue.stopped()) {
                    return Optional.empty();
                }
                Status status = dialogue.end();
                if (!transientEnd(status)) {
                    ended = true;
                    return Optional.of(canceled(status));
                }
                if (call.stop(BETWEEN_ATTEMPTS) || !reopen()) {
                    return Optional.empty();
                }
            } else if (isStale(response.get()) && !stale) {
                stale = true;
                dialogue.close();
                if (!reopen()) {
                    return Optional.empty();
                }
            } else if (!response.get().getCreated() || response.get().getCanceled()) {
                note(response.get());
                return response;
            } else if (next == 0) {
                next = response.get().getHeader().getRevision() + 1;
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether the watch was canceled because the authentication token has expired, for example after a restart
     * of the server.
     */
    private static boolean isStale(WatchResponse response) {
        return response.getCanceled() && GoStatus.isStaleToken(response.getCancelReason());
    }

    private void note(WatchResponse response) {
        ended = response.getCanceled();
        stale &= ended;
        if (response.getEventsCount() > 0) {
            next = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision() + 1;
        } else if (!ended) {
            // a progress notification: all events up to this revision were received
            next = Math.max(next, response.getHeader().getRevision() + 1);
        }
    }

    private static boolean transientEnd(Status status) {
        return status.isOk() || status.getCode() == Status.Code.UNAVAILABLE;
    }

    private static WatchResponse canceled(Status status) {
        return WatchResponse.newBuilder()
                .setCanceled(true)
                .setCancelReason(GoStatus.told(status))
                .build();
    }

    @Override
    public synchronized void close() {
        closed = true;
        dialogue.close();
    }
}
