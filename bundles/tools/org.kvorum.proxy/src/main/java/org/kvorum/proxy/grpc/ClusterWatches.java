// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.ResumingWatch;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.rpc.WatchSource;
import org.kvorum.proto.etcdserverpb.WatchCancelRequest;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;

/**
 * The watches of the cluster. All watches of one identity share a stream, because a member limits the streams of a
 * connection. If it is lost, each watch resumes on another one. Thread-safe.
 */
final class ClusterWatches {
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** A client that requires a leader waits this long for a connection. */
    private static final int ATTEMPTS_MAX = 25;

    private final Upstream upstream;
    private final Scheduler scheduler;

    /** The current stream of each identity. Like all other state, it belongs to the scheduler. */
    private final Map<ClientMetadata, SharedStream> streams = new HashMap<>();

    /** Receives what happens to a watch. Called by the scheduler, without a lock. */
    interface Receiver {
        /** Called for each response, and only once for the creation. */
        void received(WatchResponse response);

        /** Called when the watch cannot continue. */
        void ended(RpcException reason);
    }

    /** Creates the watches. The scheduler must run one task at a time. */
    ClusterWatches(Upstream upstream, Scheduler scheduler) {
        this.upstream = upstream;
        this.scheduler = scheduler;
    }

    /** Opens a watch of the proxy itself, for the changes from now on. */
    ResumingWatch open(KeyRange keys, Receiver receiver) {
        var request = WatchCreateRequest.newBuilder()
                .setKey(Protobuf.byteString(keys.key()))
                .setRangeEnd(Protobuf.byteString(keys.rangeEnd()));
        return open(ClientMetadata.PROXY, request.build(), receiver);
    }

    /** Opens a watch. */
    ResumingWatch open(ClientMetadata identity, WatchCreateRequest request, Receiver receiver) {
        var listener = new ResumingWatch.Listener() {
            @Override
            public void received(org.kvorum.client.rpc.WatchResponse response) {
                receiver.received(Protobuf.decode(WatchResponse.getDefaultInstance(), response.encoded()));
            }

            @Override
            public void ended(KvorumException reason) {
                receiver.ended(Errors.status(reason));
            }
        };
        var create = Protobuf.encode(request.toBuilder().setProgressNotify(true).build());
        return new ResumingWatch(new Source(identity), create, new SerialExecutor(scheduler), listener).start();
    }

    /** Gives each watch a share of the stream of its identity. */
    private final class Source implements WatchSource {
        private final ClientMetadata identity;

        Source(ClientMetadata identity) {
            this.identity = identity;
        }

        @Override
        public RequestStream open(ResponseStream responses) {
            return streams.computeIfAbsent(identity, SharedStream::new).new Share(responses);
        }

        @Override
        public boolean retry(RequestStream ended, RpcException reason, int failures, Runnable reopen) {
            boolean over = !((SharedStream.Share) ended).lost
                    // The same message would come again.
                    || reason.text().contains("message larger than max")
                    // Only the client can replace its token.
                    || (reason.text().equals(ErrorCode.LOGIN_ENDED.text()) && !identity.equals(ClientMetadata.PROXY))
                    || switch (reason.code()) {
                        case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT -> true;
                        default ->
                            identity.requiresLeader()
                                    && (reason.text().equals(ErrorCode.NO_LEADER.text()) || failures >= ATTEMPTS_MAX);
                    };
            if (!over) {
                scheduler.schedule(RETRY_DELAY, reopen);
            }
            return !over;
        }
    }

    /** A stream with the watches of one identity. */
    private final class SharedStream implements ResponseStream {
        /** The cluster has to wait while more than this waits for the scheduler. */
        private static final long QUEUED_BYTES_MAX = 1 << 20;

        private final ClientMetadata identity;
        private final RequestStream requests;
        private final AtomicLong queuedBytes = new AtomicLong();
        private final Map<Long, Share> watches = new LinkedHashMap<>();

        /** The watches that are not created yet. The cluster creates them in this order. */
        private final Queue<Share> pending = new ArrayDeque<>();

        private long lastId;

        SharedStream(ClientMetadata identity) {
            this.identity = identity;
            this.requests = upstream.open(ApiMethod.WATCH, identity, this);
        }

        @Override
        public boolean isReady() {
            return queuedBytes.get() < QUEUED_BYTES_MAX;
        }

        @Override
        public void send(Bytes response) {
            queuedBytes.addAndGet(response.length());
            scheduler.execute(() -> {
                if (queuedBytes.getAndAdd(-response.length()) >= QUEUED_BYTES_MAX) {
                    requests.ready();
                }
                try {
                    deliver(response);
                } catch (WireFormatException e) {
                    requests.cancelled();
                    fail(Errors.status(e));
                }
            });
        }

        private void deliver(Bytes response) {
            boolean created = WireReader.findNumber(WatchResponse.CREATED_FIELD_NUMBER, response) != 0;
            var watch = created
                    ? pending.poll()
                    : watches.get(WireReader.findNumber(WatchResponse.WATCH_ID_FIELD_NUMBER, response));
            if (watch != null) {
                watch.responses.send(response);
            }
        }

        @Override
        public void complete() {
            fail(new RpcException(StatusCode.UNAVAILABLE, "the server closed the stream"));
        }

        @Override
        public void fail(RpcException reason) {
            scheduler.execute(() -> {
                streams.remove(identity, this);
                var left = List.copyOf(watches.values());
                watches.clear();
                for (var watch : left) {
                    watch.lost = true;
                    watch.responses.fail(reason);
                }
            });
        }

        private void request(WatchRequest.Builder request) {
            requests.next(Protobuf.encode(request.build()));
        }

        /** Looks like its own stream to one watch. Its only request is the one that creates the watch. */
        private final class Share implements RequestStream {
            private final ResponseStream responses;
            private final long id = ++lastId;

            /** Whether the stream has failed, as opposed to a watch that the cluster has canceled. */
            private boolean lost;

            Share(ResponseStream responses) {
                this.responses = responses;
            }

            @Override
            public void next(Bytes message) {
                watches.put(id, this);
                pending.add(this);
                var request = Protobuf.decode(WatchRequest.getDefaultInstance(), message).toBuilder();
                request.getCreateRequestBuilder().setWatchId(id);
                request(request);
            }

            @Override
            public void cancelled() {
                if (watches.remove(id) == null) {
                    return;
                }
                if (watches.isEmpty()) {
                    streams.remove(identity, SharedStream.this);
                    requests.cancelled();
                } else {
                    request(WatchRequest.newBuilder()
                            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
                }
            }
        }
    }
}
