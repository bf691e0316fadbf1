// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.ResumingWatch;
import org.kvorum.proto.etcdserverpb.ResponseHeader;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;

/**
 * Serves the watches of all clients. Equal watches share one watch of the cluster, as soon as they have reached the
 * same revision. A client that does not read gets its own watch later, so that it delays nobody and needs no memory.
 * Thread-safe.
 *
 * <p>The sharing of watches follows etcd's gRPC proxy.
 */
final class WatchProxy {
    private static final long NO_WATCH = -1;

    private final ClusterWatches cluster;
    private final Metrics.Gauge watchers;
    private final Metrics.Counter events;

    /** The watches of the cluster. This object's monitor protects them, and the state of all watches. */
    private final Map<Subject, List<SharedWatch>> shared = new HashMap<>();

    /**
     * The keys of a watch and the identity of its client. Watches with equal subjects can share one watch of the
     * cluster.
     */
    private record Subject(ClientMetadata identity, WatchCreateRequest request) {}

    WatchProxy(ClusterWatches cluster, Metrics metrics) {
        this.cluster = cluster;
        this.watchers =
                metrics.gauge("etcd_grpc_proxy_watchers_coalescing_total", "Watchers of the clients of this proxy.");
        this.events =
                metrics.counter("etcd_grpc_proxy_events_coalescing_total", "Events that shared watches have saved.");
        watchers.set(0);
        events.add(0);
    }

    /** Serves the stream of a client. */
    RequestStream open(ClientMetadata identity, ResponseStream responses) {
        return new ClientStream(identity, responses);
    }

    /**
     * Adds a watch to a shared one that has not sent any event which the client still needs; otherwise opens a new one.
     */
    private void join(ClientWatch watch) {
        var equal = shared.computeIfAbsent(watch.subject, subject -> new ArrayList<>(1));
        for (var one : equal) {
            // Paused watches continue together.
            if (one.next != 0 && (one.current ? one.next <= watch.next : watch.created && one.next == watch.next)) {
                one.watches.add(watch);
                watch.created(one.header);
                return;
            }
        }
        var own = new SharedWatch(watch.subject, watch.next);
        own.watches.add(watch);
        equal.add(own);
    }

    /** One watch of the cluster, for one or more watches of clients. */
    private final class SharedWatch implements ClusterWatches.Receiver {
        private final Subject subject;
        private final ResumingWatch source;
        private final Set<ClientWatch> watches = new LinkedHashSet<>();
        private ResponseHeader header = ResponseHeader.getDefaultInstance();

        /** All events before this revision have been sent to the clients. */
        private long next;

        /** Whether the watch has reached the present, so that only new events follow. */
        private boolean current;

        SharedWatch(Subject subject, long startRevision) {
            this.subject = subject;
            this.next = startRevision;
            this.current = startRevision == 0;
            this.source = cluster.open(
                    subject.identity(),
                    subject.request().toBuilder()
                            .setStartRevision(startRevision)
                            .build(),
                    this);
        }

        @Override
        public void received(WatchResponse response) {
            synchronized (WatchProxy.this) {
                if (watches.isEmpty()) {
                    return;
                }
                header = response.getHeader();
                if (response.getCanceled()) {
                    List.copyOf(watches).forEach(watch -> watch.canceled(response));
                    close();
                } else if (response.getCreated()) {
                    // a watch that begins after the present has nothing to catch up with
                    current |= next > header.getRevision();
                    next = next == 0 ? header.getRevision() + 1 : next;
                    watches.forEach(watch -> watch.created(header));
                    settle();
                } else if (response.getEventsCount() > 0) {
                    deliver(response);
                    settle();
                } else {
                    current = true;
                    next = Math.max(next, header.getRevision() + 1);
                    watches.forEach(watch -> watch.progress(header));
                    settle();
                }
            }
        }

        private void deliver(WatchResponse response) {
            long first = response.getEvents(0).getKv().getModRevision();
            long last =
                    response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
            var whole = Protobuf.encode(response.toBuilder().clearWatchId().build());
            for (var watch : List.copyOf(watches)) {
                if (!watches.contains(watch)) {
                    // A message for another watch has ended their stream.
                    continue;
                }
                if (!watch.stream.responses.isReady(whole.length())) {
                    watch.next = Math.max(watch.next, next);
                    watches.remove(watch);
                    watch.stream.paused.add(watch);
                } else if (watch.next <= last) {
                    watch.send(watch.next <= first ? whole : Protobuf.encode(since(response, watch.next)));
                    watch.next = last + 1;
                }
            }
            events.add((double) response.getEventsCount() * Math.max(0, watches.size() - 1));
            next = last + 1;
            current |= last == header.getRevision();
        }

        private static WatchResponse since(WatchResponse response, long revision) {
            return response.toBuilder()
                    .clearWatchId()
                    .clearEvents()
                    .addAllEvents(response.getEventsList().stream()
                            .filter(event -> event.getKv().getModRevision() >= revision)
                            .toList())
                    .build();
        }

        /** Ends the watch if nobody needs it any more, or joins it with an equal one. */
        private void settle() {
            if (watches.isEmpty()) {
                close();
            } else if (current) {
                for (var other : shared.getOrDefault(subject, List.of())) {
                    if (other != this && other.current && other.next != 0) {
                        // the one that is behind continues, because it still receives all that any client needs
                        var behind = other.next <= next ? other : this;
                        (behind == this ? other : this).moveTo(behind);
                        return;
                    }
                }
            }
        }

        private void moveTo(SharedWatch other) {
            for (var watch : watches) {
                watch.next = Math.max(watch.next, next);
                other.watches.add(watch);
            }
            watches.clear();
            close();
        }

        private void close() {
            watches.clear();
            source.close();
            var equal = shared.get(subject);
            if (equal != null && equal.remove(this) && equal.isEmpty()) {
                shared.remove(subject);
            }
        }

        @Override
        public void ended(RpcException reason) {
            synchronized (WatchProxy.this) {
                var streams = new LinkedHashSet<ClientStream>();
                watches.forEach(watch -> streams.add(watch.stream));
                close();
                streams.forEach(stream -> stream.fail(reason));
            }
        }
    }

    /** A watch of a client. */
    private static final class ClientWatch {
        private final ClientStream stream;
        private final Subject subject;
        private final long id;
        private final boolean progressNotify;

        /**
         * The field {@code watch_id} in the encoding of protobuf. A response consists of the shared fields, and this
         * one.
         */
        private final Bytes encodedId;

        /** The client does not need events before this revision; 0 if the watch begins now. */
        private long next;

        private boolean created;

        ClientWatch(ClientStream stream, long id, WatchCreateRequest request) {
            this.stream = stream;
            this.subject = new Subject(
                    stream.identity,
                    request.toBuilder()
                            .clearWatchId()
                            .clearStartRevision()
                            .clearProgressNotify()
                            .clearFragment()
                            .build());
            this.id = id;
            this.progressNotify = request.getProgressNotify();
            this.encodedId =
                    Protobuf.encode(WatchResponse.newBuilder().setWatchId(id).build());
            this.next = Math.max(0, request.getStartRevision());
        }

        void send(Bytes response) {
            stream.responses.send(encodedId, response);
        }

        void created(ResponseHeader header) {
            next = next == 0 ? header.getRevision() + 1 : next;
            if (!created) {
                created = true;
                send(Protobuf.encode(WatchResponse.newBuilder()
                        .setHeader(header)
                        .setCreated(true)
                        .build()));
            }
        }

        void progress(ResponseHeader header) {
            if (progressNotify && next <= header.getRevision() + 1) {
                send(Protobuf.encode(
                        WatchResponse.newBuilder().setHeader(header).build()));
            }
        }

        void canceled(WatchResponse response) {
            stream.forget(this);
            stream.responses.send(Protobuf.encode(response.toBuilder()
                    .setWatchId(created ? id : NO_WATCH)
                    .setCreated(!created)
                    .build()));
        }
    }

    /** The watches of one stream of a client. */
    private final class ClientStream implements RequestStream {
        private final ClientMetadata identity;
        private final ResponseStream responses;
        private final Map<Long, ClientWatch> watches = new HashMap<>();

        /** Watches that wait until the client reads again. */
        private final Set<ClientWatch> paused = new LinkedHashSet<>();

        private long nextId;

        ClientStream(ClientMetadata identity, ResponseStream responses) {
            this.identity = identity;
            this.responses = responses;
        }

        @Override
        public void next(Bytes message) {
            WatchRequest request;
            try {
                request = Protobuf.decode(WatchRequest.getDefaultInstance(), message);
            } catch (RpcException e) {
                fail(e);
                return;
            }
            synchronized (WatchProxy.this) {
                if (request.hasCreateRequest()) {
                    var watch = new ClientWatch(this, nextId++, request.getCreateRequest());
                    watches.put(watch.id, watch);
                    watchers.add(1);
                    join(watch);
                } else if (request.hasCancelRequest()) {
                    var watch = watches.get(request.getCancelRequest().getWatchId());
                    if (watch != null) {
                        var header = leave(watch);
                        watch.canceled(WatchResponse.newBuilder()
                                .setHeader(header)
                                .setCanceled(true)
                                .build());
                    }
                }
            }
        }

        /** As in etcd, the watches continue until the end of the call. */
        @Override
        public void halfClosed() {}

        @Override
        public void cancelled() {
            synchronized (WatchProxy.this) {
                for (var watch : List.copyOf(watches.values())) {
                    leave(watch);
                    forget(watch);
                }
            }
        }

        @Override
        public void ready() {
            synchronized (WatchProxy.this) {
                var continued = List.copyOf(paused);
                paused.clear();
                continued.forEach(WatchProxy.this::join);
            }
        }

        private void fail(RpcException reason) {
            cancelled();
            responses.fail(reason);
        }

        private void forget(ClientWatch watch) {
            if (watches.remove(watch.id) != null) {
                watchers.add(-1);
            }
        }

        /** Takes a watch out of its shared one. Returns the last header of that. */
        private ResponseHeader leave(ClientWatch watch) {
            paused.remove(watch);
            var left = find(watch);
            if (left == null) {
                return ResponseHeader.getDefaultInstance();
            }
            left.watches.remove(watch);
            if (left.watches.isEmpty()) {
                left.close();
            }
            return left.header;
        }

        private @Nullable SharedWatch find(ClientWatch watch) {
            for (var one : shared.getOrDefault(watch.subject, List.of())) {
                if (one.watches.contains(watch)) {
                    return one;
                }
            }
            return null;
        }
    }
}
