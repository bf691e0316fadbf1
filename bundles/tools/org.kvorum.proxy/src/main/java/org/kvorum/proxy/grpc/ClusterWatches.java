// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RequestStream;
import org.kvorum.api.rpc.ResponseStream;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.proto.etcdserverpb.WatchCancelRequest;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;

/**
 * The watches of the cluster. All watches of one identity share a stream. If it is lost, they continue on another one,
 * each after its last event. Thread-safe.
 */
final class ClusterWatches {
    private static final long RETRY_MILLIS = 200;
    /** A client that requires a leader waits this long for a connection. */
    private static final int ATTEMPTS_MAX = 25;

    private static final String NO_LEADER = "etcdserver: no leader";

    private final Upstream upstream;
    private final ScheduledExecutorService timer;

    /** The current stream of each identity. This object's monitor protects all state. */
    private final Map<Identity, Stream> streams = new HashMap<>();

    /** Receives what happens to a watch. Called without a lock. */
    interface Receiver {
        /** Called for each response, and only once for the creation. */
        void received(WatchResponse response);

        /** Called when the watch cannot continue. */
        void ended(RpcException reason);
    }

    ClusterWatches(Upstream upstream, ScheduledExecutorService timer) {
        this.upstream = upstream;
        this.timer = timer;
    }

    /** Opens a watch. */
    synchronized Watch open(Identity identity, WatchCreateRequest request, Receiver receiver) {
        var watch = new Watch(identity, request, receiver);
        connect(watch);
        return watch;
    }

    private void connect(Watch watch) {
        var stream = streams.get(watch.identity);
        if (stream == null) {
            stream = new Stream(watch.identity);
            streams.put(watch.identity, stream);
            stream.requests = upstream.open(Method.WATCH, watch.identity, stream);
        }
        stream.create(watch);
    }

    private synchronized void reconnect(Watch watch) {
        if (!watch.closed) {
            connect(watch);
        }
    }

    /** A watch of the cluster. */
    final class Watch implements AutoCloseable {
        private final Identity identity;
        private final WatchCreateRequest request;
        private final Receiver receiver;
        private @Nullable Stream stream;
        private long id;
        private long next;
        private boolean created;
        private boolean closed;
        /** The number of lost streams since the last response. */
        private int attempts;

        private Watch(Identity identity, WatchCreateRequest request, Receiver receiver) {
            this.identity = identity;
            this.request = request;
            this.receiver = receiver;
            this.next = request.getStartRevision();
        }

        @Override
        public void close() {
            synchronized (ClusterWatches.this) {
                if (!closed) {
                    closed = true;
                    if (stream != null) {
                        stream.cancel(this);
                    }
                }
            }
        }

        /** Updates the position. Returns whether the receiver must see the response. */
        private boolean take(WatchResponse response) {
            attempts = 0;
            int events = response.getEventsCount();
            if (events > 0) {
                next = response.getEvents(events - 1).getKv().getModRevision() + 1;
            } else if (!response.getCreated() || next == 0) {
                next = Math.max(next, response.getHeader().getRevision() + 1);
            }
            boolean repeated = response.getCreated() && created && !response.getCanceled();
            created = true;
            return !repeated;
        }

        /** Continues on another stream, or tells the receiver why that is not possible. */
        private void lost(RpcException reason) {
            boolean over =
                    switch (reason.code()) {
                        case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT -> true;
                        default ->
                            identity.requiresLeader() && (reason.text().equals(NO_LEADER) || ++attempts > ATTEMPTS_MAX);
                    };
            try {
                if (over) {
                    // not on this thread, which may hold a lock of the receiver
                    timer.execute(() -> receiver.ended(reason));
                } else {
                    var unused = timer.schedule(() -> reconnect(this), RETRY_MILLIS, TimeUnit.MILLISECONDS);
                }
            } catch (RejectedExecutionException e) {
                // the proxy is closing
            }
        }
    }

    /** A stream with the watches of one identity. */
    private final class Stream implements ResponseStream {
        private final Identity identity;
        private final Map<Long, Watch> watches = new HashMap<>();
        /** The watches that are not created yet. The cluster creates them in this order. */
        private final Queue<Watch> pending = new ArrayDeque<>();

        private @Nullable RequestStream requests;
        private long lastId;

        Stream(Identity identity) {
            this.identity = identity;
        }

        void create(Watch watch) {
            watch.stream = this;
            watch.id = ++lastId;
            watches.put(watch.id, watch);
            pending.add(watch);
            request(WatchRequest.newBuilder()
                    .setCreateRequest(watch.request.toBuilder()
                            .setWatchId(watch.id)
                            .setStartRevision(watch.next)
                            .setProgressNotify(true)));
        }

        void cancel(Watch watch) {
            if (watches.remove(watch.id) == null) {
                return;
            }
            if (watches.isEmpty()) {
                streams.remove(identity, this);
                if (requests != null) {
                    requests.cancelled();
                }
            } else {
                request(WatchRequest.newBuilder()
                        .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watch.id)));
            }
        }

        private void request(WatchRequest.Builder request) {
            if (requests != null) {
                requests.next(Method.encode(request.build()));
            }
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Bytes encoded) {
            var response = Method.decode(WatchResponse.getDefaultInstance(), encoded);
            Watch watch;
            synchronized (ClusterWatches.this) {
                watch = response.getCreated() ? pending.poll() : watches.get(response.getWatchId());
                if (watch == null || watch.closed || !watch.take(response)) {
                    return;
                }
                if (response.getCanceled()) {
                    watches.remove(watch.id);
                }
            }
            watch.receiver.received(response);
        }

        @Override
        public void complete() {
            fail(new RpcException(StatusCode.UNAVAILABLE, "the server has ended the stream"));
        }

        @Override
        public void fail(RpcException reason) {
            synchronized (ClusterWatches.this) {
                streams.remove(identity, this);
                var left = List.copyOf(watches.values());
                watches.clear();
                left.forEach(watch -> watch.lost(reason));
            }
        }
    }
}
