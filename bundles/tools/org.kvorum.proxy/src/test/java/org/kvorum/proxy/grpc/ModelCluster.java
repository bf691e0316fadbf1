// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.proto.etcdserverpb.Compare;
import org.kvorum.proto.etcdserverpb.LeaseGrantRequest;
import org.kvorum.proto.etcdserverpb.LeaseGrantResponse;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveRequest;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveResponse;
import org.kvorum.proto.etcdserverpb.LeaseRevokeRequest;
import org.kvorum.proto.etcdserverpb.LeaseRevokeResponse;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.PutResponse;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.ResponseHeader;
import org.kvorum.proto.etcdserverpb.TxnRequest;
import org.kvorum.proto.etcdserverpb.TxnResponse;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;
import org.kvorum.proto.mvccpb.Event;
import org.kvorum.proto.mvccpb.KeyValue;

/** The keys, leases and watches of a cluster, as far as a proxy uses them. Each request takes effect at once. */
final class ModelCluster implements RpcChannel {
    /** All changes so far. */
    final List<Event> history = new ArrayList<>();

    final List<Watcher> watchers = new ArrayList<>();

    private final EventLoop loop;
    private final TreeMap<ByteString, KeyValue> keys = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final Map<Long, Runnable> renewals = new HashMap<>();
    private long revision = 1;
    private long lastLease;

    /** The size of the history when the last request ended. */
    private int published;

    record Watcher(WatchCreateRequest request, ResponseStream responses) {}

    ModelCluster(EventLoop loop) {
        this.loop = loop;
    }

    /** Returns the revision of the last change of a key; 0 if it is missing. */
    long modRevision(ByteString key) {
        return keys.getOrDefault(key, KeyValue.getDefaultInstance()).getModRevision();
    }

    /** Writes a key without a proxy. */
    void putDirectly(ByteString key) {
        put(PutRequest.newBuilder().setKey(key).build());
        publish();
    }

    @Override
    public RequestStream open(String path, Map<String, String> metadata, ResponseStream responses) {
        var method = ApiMethod.find(path).orElseThrow();
        return new RequestStream() {
            @Override
            public void next(Bytes request) {
                if (method.equals(ApiMethod.WATCH)) {
                    watch(Protobuf.decode(WatchRequest.getDefaultInstance(), request), responses);
                    return;
                }
                try {
                    responses.send(Protobuf.encode(respond(method, request)));
                    responses.complete();
                } catch (RpcException e) {
                    responses.fail(e);
                }
                publish();
            }

            @Override
            public void halfClosed() {}

            @Override
            public void cancelled() {
                watchers.removeIf(watcher -> watcher.responses().equals(responses));
            }
        };
    }

    private Message respond(ApiMethod method, Bytes request) {
        return switch (method.name()) {
            case "Range" -> range(Protobuf.decode(RangeRequest.getDefaultInstance(), request));
            case "Put" -> put(Protobuf.decode(PutRequest.getDefaultInstance(), request));
            case "Txn" -> txn(Protobuf.decode(TxnRequest.getDefaultInstance(), request));
            case "LeaseGrant" ->
                grant(Protobuf.decode(LeaseGrantRequest.getDefaultInstance(), request)
                        .getTTL());
            case "LeaseKeepAlive" -> {
                var renewal = renewals.get(Protobuf.decode(LeaseKeepAliveRequest.getDefaultInstance(), request)
                        .getID());
                if (renewal != null) {
                    renewal.run();
                }
                yield LeaseKeepAliveResponse.newBuilder()
                        .setTTL(renewal == null ? 0 : 1)
                        .build();
            }
            case "LeaseRevoke" -> {
                revoke(Protobuf.decode(LeaseRevokeRequest.getDefaultInstance(), request)
                        .getID());
                yield LeaseRevokeResponse.getDefaultInstance();
            }
            default -> throw new AssertionError(method);
        };
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder()
                .setRevision(history.size() > published ? revision + 1 : revision)
                .build();
    }

    private static boolean contains(ByteString key, ByteString end, KeyValue pair) {
        return new KeyRange(Protobuf.bytes(key), Protobuf.bytes(end)).contains(Protobuf.bytes(pair.getKey()));
    }

    private List<KeyValue> find(ByteString key, ByteString end) {
        return keys.values().stream().filter(pair -> contains(key, end, pair)).toList();
    }

    private RangeResponse range(RangeRequest request) {
        return RangeResponse.newBuilder()
                .setHeader(header())
                .addAllKvs(find(request.getKey(), request.getRangeEnd()))
                .build();
    }

    private PutResponse put(PutRequest request) {
        if (request.getLease() != 0 && !renewals.containsKey(request.getLease())) {
            throw RpcException.of(ErrorCode.LEASE_NOT_FOUND);
        }
        var old = keys.get(request.getKey());
        var pair = KeyValue.newBuilder()
                .setKey(request.getKey())
                .setValue(request.getValue())
                .setCreateRevision(old == null ? revision + 1 : old.getCreateRevision())
                .setModRevision(revision + 1)
                .setLease(old != null && request.getIgnoreLease() ? old.getLease() : request.getLease())
                .build();
        keys.put(pair.getKey(), pair);
        history.add(Event.newBuilder().setKv(pair).build());
        return PutResponse.newBuilder().setHeader(header()).build();
    }

    private void delete(KeyValue pair) {
        keys.remove(pair.getKey());
        var deleted = KeyValue.newBuilder().setKey(pair.getKey()).setModRevision(revision + 1);
        history.add(Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(deleted)
                .build());
    }

    private TxnResponse txn(TxnRequest request) {
        boolean succeeded = request.getCompareList().stream().allMatch(this::holds);
        var response = TxnResponse.newBuilder().setSucceeded(succeeded);
        for (var operation : succeeded ? request.getSuccessList() : request.getFailureList()) {
            var result = response.addResponsesBuilder();
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> result.setResponseRange(range(operation.getRequestRange()));
                case REQUEST_PUT -> result.setResponsePut(put(operation.getRequestPut()));
                case REQUEST_DELETE_RANGE -> {
                    var range = operation.getRequestDeleteRange();
                    find(range.getKey(), range.getRangeEnd()).forEach(this::delete);
                }
                default -> throw new AssertionError(operation);
            }
        }
        return response.setHeader(header()).build();
    }

    /** Knows only the comparisons of leasing. A missing key has zeros. */
    private boolean holds(Compare compare) {
        var found = find(compare.getKey(), compare.getRangeEnd());
        return (found.isEmpty() ? List.of(KeyValue.getDefaultInstance()) : found)
                .stream().allMatch(pair -> {
                    int order = compare.getTarget() == Compare.CompareTarget.LEASE
                            ? Long.compare(pair.getLease(), compare.getLease())
                            : Long.compare(pair.getCreateRevision(), compare.getCreateRevision());
                    return compare.getResult() == Compare.CompareResult.LESS ? order < 0 : order == 0;
                });
    }

    private LeaseGrantResponse grant(long ttl) {
        long id = ++lastLease;
        var expiry = new AtomicReference<Cancellable>(() -> {});
        Runnable renewal = () -> expiry.getAndSet(loop.schedule(Duration.ofSeconds(ttl), () -> revoke(id)))
                .cancel();
        renewals.put(id, renewal);
        renewal.run();
        return LeaseGrantResponse.newBuilder().setID(id).setTTL(ttl).build();
    }

    private void revoke(long lease) {
        renewals.remove(lease);
        keys.values().stream().filter(pair -> pair.getLease() == lease).toList().forEach(this::delete);
        publish();
    }

    private void watch(WatchRequest request, ResponseStream responses) {
        if (request.hasCancelRequest()) {
            long id = request.getCancelRequest().getWatchId();
            watchers.removeIf(watcher ->
                    watcher.responses().equals(responses) && watcher.request().getWatchId() == id);
            return;
        }
        var watcher = new Watcher(request.getCreateRequest(), responses);
        watchers.add(watcher);
        send(watcher, WatchResponse.newBuilder().setCreated(true));
        if (watcher.request().getStartRevision() > 0) {
            send(watcher, history);
        }
    }

    /** Ends a request: its changes, if there are any, are one revision. */
    private void publish() {
        var changes = List.copyOf(history.subList(published, history.size()));
        published = history.size();
        if (!changes.isEmpty()) {
            revision++;
            watchers.forEach(watcher -> send(watcher, changes));
        }
    }

    private void send(Watcher watcher, List<Event> events) {
        var request = watcher.request();
        var wanted = events.stream()
                .filter(event -> event.getKv().getModRevision() >= request.getStartRevision()
                        && contains(request.getKey(), request.getRangeEnd(), event.getKv()))
                .toList();
        if (!wanted.isEmpty()) {
            send(watcher, WatchResponse.newBuilder().addAllEvents(wanted));
        }
    }

    private void send(Watcher watcher, WatchResponse.Builder response) {
        watcher.responses()
                .send(Protobuf.encode(response.setHeader(header())
                        .setWatchId(watcher.request().getWatchId())
                        .build()));
    }
}
