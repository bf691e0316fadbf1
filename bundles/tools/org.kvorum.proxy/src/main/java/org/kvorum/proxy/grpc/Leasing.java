// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.Leases;
import org.kvorum.api.member.Method;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.ResumingWatch;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.proto.etcdserverpb.Compare;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.RequestOp;
import org.kvorum.proto.etcdserverpb.TxnRequest;
import org.kvorum.proto.etcdserverpb.TxnResponse;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;
import org.kvorum.proto.mvccpb.Event;
import org.kvorum.proto.mvccpb.KeyValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers linearizable reads of single keys from memory. Works together with etcd's proxies: a proxy may keep the value
 * of a key while it owns the leasing key, which is the key with the leasing prefix, attached to the lease of the proxy.
 * Every write through a proxy happens only if no other proxy owns a leasing key for it. Otherwise the writer sets the
 * leasing key to {@code REVOKE}, and waits until its owner has deleted it. Thread-safe.
 */
final class Leasing implements Calls, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Leasing.class);
    private static final ByteString REVOKE = ByteString.copyFromUtf8("REVOKE");
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final int KEYS_MAX = 100_000;
    /**
     * After another proxy has written a key, this proxy does not keep it for this time. Otherwise, readers would delay
     * every write.
     */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int PAUSES_MAX = 1_000;

    private final Calls upstream;
    private final Leases leases;
    private final ClusterWatches watches;
    private final Scheduler scheduler;
    private final ByteString prefix;
    private @Nullable HeldLease lease;
    private @Nullable ResumingWatch monitor;
    private boolean monitored;
    private boolean closed;

    /** The keys that were read through this proxy. */
    private final TreeMap<ByteString, Held> keys = new TreeMap<>(KeySpan.ORDER);

    /** The time until which a key must not be kept. */
    private final Map<ByteString, Long> pauses = new HashMap<>();

    /** Complete when the leasing key is deleted. */
    private final Map<ByteString, CompletableFuture<Void>> releases = new HashMap<>();

    /** The state of a key in this proxy. Protected by the monitor of the outer object. */
    private static final class Held {
        /** The revision in which this proxy got the leasing key; 0 if it does not own it. */
        private long owned;

        private @Nullable Identity reader;
        private Bytes answer = Bytes.EMPTY;

        /** Running writes. The value is unknown while there are any. */
        private int writers;
        /** Changes whenever a value that was read before may be old. */
        private long changes;

        private void forget() {
            reader = null;
            answer = Bytes.EMPTY;
            changes++;
        }
    }

    Leasing(Calls upstream, Leases leases, ClusterWatches watches, Scheduler scheduler, ByteString prefix) {
        this.upstream = upstream;
        this.leases = leases;
        this.watches = watches;
        this.scheduler = scheduler;
        this.prefix = prefix;
        holdLease();
        monitor();
    }

    /** Gets a lease, and another one whenever it is lost. */
    private void holdLease() {
        var unused = leases.hold(TTL).whenComplete((granted, failure) -> {
            if (failure != null) {
                LOG.atWarn().addKeyValue("error", Errors.of(failure).getMessage()).log("failed to get a lease");
                later(this::holdLease);
                return;
            }
            synchronized (this) {
                forgetAll();
                lease = granted;
            }
            var unusedLoss = granted.lost().thenRun(() -> {
                // It may still exist, and then writers would wait for its keys.
                granted.close();
                later(this::holdLease);
            });
        });
    }

    /** Returns the id of a lease that cannot have expired yet, or 0. */
    private synchronized long leaseId() {
        return lease != null && lease.isHeld() ? lease.id() : 0;
    }

    /** Watches the leasing keys. Until that works, no value is kept. */
    private synchronized void monitor() {
        var request = WatchCreateRequest.newBuilder().setKey(prefix).setRangeEnd(Namespace.end(prefix));
        monitor = watches.open(Identity.PROXY, request.build(), new ClusterWatches.Receiver() {
            @Override
            public void received(WatchResponse response) {
                if (response.getCanceled()) {
                    // the history that was not received yet is compacted, or authentication is enabled
                    restartMonitor();
                } else if (response.getCreated()) {
                    releaseRevoked();
                } else {
                    response.getEventsList().forEach(Leasing.this::changed);
                }
            }

            @Override
            public void ended(RpcException reason) {
                restartMonitor();
            }
        });
    }

    private void restartMonitor() {
        synchronized (this) {
            monitored = false;
            forgetAll();
            if (monitor != null) {
                monitor.close();
                monitor = null;
            }
        }
        later(this::monitor);
    }

    /** Gives back the leasing keys that were revoked while nobody was watching. */
    private void releaseRevoked() {
        var request = RangeRequest.newBuilder().setKey(prefix).setRangeEnd(Namespace.end(prefix));
        var unused = upstream.ask(Method.RANGE, request.build(), RangeResponse.getDefaultInstance())
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        restartMonitor();
                        return;
                    }
                    synchronized (this) {
                        monitored = true;
                    }
                    found.getKvsList().stream().filter(this::isRevoked).forEach(this::release);
                });
    }

    /** Returns whether this proxy owns the leasing key, and another one wants to write. */
    private boolean isRevoked(KeyValue leasingKey) {
        return leasingKey.getValue().equals(REVOKE) && leasingKey.getLease() == leaseId();
    }

    private synchronized void forgetAll() {
        keys.values().forEach(Held::forget);
        keys.clear();
    }

    private void changed(Event event) {
        var leasingKey = event.getKv().getKey();
        if (event.getType() == Event.EventType.DELETE) {
            CompletableFuture<Void> released;
            synchronized (this) {
                drop(leasingKey.substring(prefix.size()));
                released = releases.remove(leasingKey);
            }
            if (released != null) {
                released.complete(null);
            }
        } else if (isRevoked(event.getKv())) {
            release(event.getKv());
        }
    }

    private synchronized void drop(ByteString key) {
        var held = keys.remove(key);
        if (held != null) {
            held.forget();
        }
    }

    /** Does not keep a key for a while. */
    private synchronized void pause(ByteString key) {
        long now = scheduler.nanos();
        if (pauses.size() >= PAUSES_MAX) {
            pauses.values().removeIf(end -> end - now < 0);
        }
        pauses.put(key, now + PAUSE_NANOS);
    }

    private boolean isPaused(ByteString key) {
        var end = pauses.get(key);
        return end != null && scheduler.nanos() - end < 0;
    }

    /** Gives a leasing key back. */
    private void release(KeyValue leasingKey) {
        var key = leasingKey.getKey().substring(prefix.size());
        pause(key);
        drop(key);
        var request = TxnRequest.newBuilder()
                .addCompare(createdBefore(KeySpan.of(leasingKey.getKey()), leasingKey.getModRevision() + 1))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(leasingKey.getKey())));
        var unused = upstream.ask(Method.TXN, request.build(), TxnResponse.getDefaultInstance())
                .whenComplete((response, failure) -> {
                    if (failure != null && leasingKey.getLease() == leaseId()) {
                        later(() -> release(leasingKey));
                    }
                });
    }

    private void later(Runnable task) {
        scheduler.schedule(RETRY_PAUSE, () -> {
            if (!isClosed()) {
                task.run();
            }
        });
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public CompletableFuture<Bytes> call(Method method, Identity identity, Bytes request) {
        return switch (method.name()) {
            case "Range" -> range(identity, request);
            case "Put" -> {
                var operation = RequestOp.newBuilder()
                        .setRequestPut(Protobuf.decode(PutRequest.getDefaultInstance(), request))
                        .build();
                yield written(
                        identity,
                        operation,
                        done -> Protobuf.encode(done.getResponses(0).getResponsePut().toBuilder()
                                .setHeader(done.getHeader())
                                .build()));
            }
            case "DeleteRange" -> {
                var operation = RequestOp.newBuilder()
                        .setRequestDeleteRange(Protobuf.decode(DeleteRangeRequest.getDefaultInstance(), request))
                        .build();
                yield written(
                        identity,
                        operation,
                        done -> Protobuf.encode(done.getResponses(0).getResponseDeleteRange().toBuilder()
                                .setHeader(done.getHeader())
                                .build()));
            }
            case "Txn" -> {
                var operation = RequestOp.newBuilder()
                        .setRequestTxn(Protobuf.decode(TxnRequest.getDefaultInstance(), request))
                        .build();
                yield KeySpan.written(operation).isEmpty()
                        ? upstream.call(method, identity, request)
                        : written(
                                identity,
                                operation,
                                done -> Protobuf.encode(done.getResponses(0).getResponseTxn().toBuilder()
                                        .setHeader(done.getHeader())
                                        .build()));
            }
            default -> upstream.call(method, identity, request);
        };
    }

    // ------------------------------------------------------------ reads

    private CompletableFuture<Bytes> range(Identity identity, Bytes encoded) {
        var request = Protobuf.decode(RangeRequest.getDefaultInstance(), encoded);
        var key = request.getKey();
        boolean plain = !key.isEmpty()
                && request.equals(RangeRequest.newBuilder().setKey(key).build());
        Held held;
        long changes;
        long owner;
        synchronized (this) {
            owner = leaseId();
            if (!plain
                    || owner == 0
                    || !monitored
                    || isPaused(key)
                    || (keys.size() >= KEYS_MAX && !keys.containsKey(key))) {
                return upstream.call(Method.RANGE, identity, encoded);
            }
            held = keys.computeIfAbsent(key, missing -> new Held());
            if (identity.equals(held.reader)) {
                return CompletableFuture.completedFuture(held.answer);
            }
            changes = held.changes;
        }
        var leasingKey = KeySpan.of(prefix.concat(key));
        var read = RequestOp.newBuilder().setRequestRange(request);
        var acquisition = TxnRequest.newBuilder()
                .addCompare(createdBefore(leasingKey, 1))
                // a key with a lease can disappear without a write
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.LEASE)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setLease(0))
                .addSuccess(read)
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(
                                PutRequest.newBuilder().setKey(leasingKey.key()).setLease(owner)))
                .addFailure(read)
                .addFailure(reading(leasingKey));
        return upstream.call(Method.TXN, identity, Protobuf.encode(acquisition.build()))
                .thenApply(answer -> acquired(
                        Protobuf.decode(TxnResponse.getDefaultInstance(), answer), identity, owner, held, changes));
    }

    private Bytes acquired(TxnResponse response, Identity identity, long owner, Held held, long changes) {
        long owned = response.getHeader().getRevision();
        if (!response.getSucceeded()) {
            var leasingKeys = response.getResponses(1).getResponseRange().getKvsList();
            boolean own = !leasingKeys.isEmpty()
                    && response.getResponses(0).getResponseRange().getKvsList().stream()
                            .allMatch(pair -> pair.getLease() == 0)
                    && leasingKeys.get(0).getLease() == owner
                    && !leasingKeys.get(0).getValue().equals(REVOKE);
            owned = own ? leasingKeys.get(0).getCreateRevision() : 0;
        }
        RangeResponse value = response.getResponses(0).getResponseRange().toBuilder()
                .setHeader(response.getHeader())
                .build();
        var answer = Protobuf.encode(value);
        synchronized (this) {
            if (owned != 0 && held.changes == changes && held.writers == 0) {
                held.owned = owned;
                held.answer = answer;
                held.reader = identity;
            }
        }
        return answer;
    }

    // ------------------------------------------------------------ writes

    private CompletableFuture<Bytes> written(
            Identity identity, RequestOp operation, Function<TxnResponse, Bytes> answer) {
        var spans = KeySpan.written(operation);
        var touched = new HashSet<Held>();
        var result = new CompletableFuture<TxnResponse>();
        attempt(identity, operation, spans, touched, result);
        var unused = result.whenComplete((response, failure) -> {
            synchronized (this) {
                touched.forEach(held -> {
                    held.writers--;
                    held.changes++;
                });
            }
        });
        return Calls.linked(result, result.thenApply(answer));
    }

    private List<Held> within(KeySpan span) {
        if (span.isSingle()) {
            var held = keys.get(span.key());
            return held == null ? List.of() : List.of(held);
        }
        if (!span.isOpen() && KeySpan.ORDER.compare(span.key(), span.end()) >= 0) {
            return List.of();
        }
        return List.copyOf((span.isOpen() ? keys.tailMap(span.key()) : keys.subMap(span.key(), span.end())).values());
    }

    private void attempt(
            Identity identity,
            RequestOp operation,
            List<KeySpan> spans,
            Set<Held> touched,
            CompletableFuture<TxnResponse> result) {
        synchronized (this) {
            if (result.isDone()) {
                return;
            }
            // also the keys that were read since the last attempt
            spans.stream()
                    .flatMap(span -> within(span).stream())
                    .filter(touched::add)
                    .forEach(held -> {
                        held.writers++;
                        held.forget();
                    });
        }
        var request = TxnRequest.newBuilder().addSuccess(operation);
        for (var span : spans) {
            var leasing = leasing(span);
            request.addCompare(createdBefore(leasing, owned(span) + 1)).addFailure(reading(leasing));
        }
        var unused = upstream.call(Method.TXN, identity, Protobuf.encode(request.build()))
                .whenComplete((answer, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                        return;
                    }
                    var response = Protobuf.decode(TxnResponse.getDefaultInstance(), answer);
                    if (response.getSucceeded()) {
                        result.complete(response);
                        return;
                    }
                    var released = response.getResponsesList().stream()
                            .flatMap(found -> found.getResponseRange().getKvsList().stream())
                            .map(this::revoke)
                            .toArray(CompletableFuture<?>[]::new);
                    var retry = CompletableFuture.allOf(released);
                    var timeout = scheduler.schedule(RETRY_PAUSE, () -> retry.complete(null));
                    var unusedRetry = retry.thenRun(() -> {
                        timeout.cancel();
                        attempt(identity, operation, spans, touched, result);
                    });
                });
    }

    private synchronized long owned(KeySpan span) {
        var held = span.isSingle() ? keys.get(span.key()) : null;
        return held == null ? 0 : held.owned;
    }

    /** Requests that the owner of a leasing key deletes it. The future completes when that has happened. */
    private CompletableFuture<Void> revoke(KeyValue leasingKey) {
        pause(leasingKey.getKey().substring(prefix.size()));
        CompletableFuture<Void> released;
        synchronized (this) {
            released = releases.computeIfAbsent(leasingKey.getKey(), key -> new CompletableFuture<>());
        }
        if (leasingKey.getLease() == leaseId()) {
            release(leasingKey);
        } else if (!leasingKey.getValue().equals(REVOKE)) {
            var request = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder()
                            .setKey(leasingKey.getKey())
                            .setTarget(Compare.CompareTarget.CREATE)
                            .setResult(Compare.CompareResult.EQUAL)
                            .setCreateRevision(leasingKey.getCreateRevision()))
                    .addSuccess(RequestOp.newBuilder()
                            .setRequestPut(PutRequest.newBuilder()
                                    .setKey(leasingKey.getKey())
                                    .setValue(REVOKE)
                                    .setIgnoreLease(true)));
            var unused = upstream.ask(Method.TXN, request.build(), TxnResponse.getDefaultInstance());
        }
        return released;
    }

    private KeySpan leasing(KeySpan span) {
        if (span.isSingle()) {
            return KeySpan.of(prefix.concat(span.key()));
        }
        return new KeySpan(
                prefix.concat(span.key()), span.isOpen() ? Namespace.end(prefix) : prefix.concat(span.end()));
    }

    private static RequestOp.Builder reading(KeySpan span) {
        return RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(span.key()).setRangeEnd(span.end()));
    }

    /** Compares the revisions in which keys were created. A missing key has the revision 0. */
    private static Compare createdBefore(KeySpan span, long revision) {
        return Compare.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.LESS)
                .setCreateRevision(revision)
                .build();
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (lease != null) {
            lease.close();
        }
        if (monitor != null) {
            monitor.close();
        }
    }
}
