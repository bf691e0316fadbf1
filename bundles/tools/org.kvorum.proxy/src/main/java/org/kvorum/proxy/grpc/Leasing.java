// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
    private final LeasingKeys leasingKeys;
    private @Nullable HeldLease lease;
    private @Nullable ResumingWatch monitor;
    private boolean monitored;
    private boolean closed;

    /** The keys that were read through this proxy. */
    private final TreeMap<ByteString, Held> keys = new TreeMap<>(KeySpan.ORDER);

    /** The time until which a key must not be kept. */
    private final Map<ByteString, Long> pauses = new HashMap<>();

    /** The keys whose leasing key this proxy is deleting, with the number of requests. They must not be kept. */
    private final Map<ByteString, Integer> releasing = new HashMap<>();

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
        this.leasingKeys = new LeasingKeys(prefix);
        holdLease();
        monitor();
    }

    /** Gets a lease, and another one whenever it is lost. */
    private void holdLease() {
        var unused = leases.hold(TTL).whenComplete((granted, failure) -> {
            if (failure != null) {
                LOG.atWarn()
                        .addKeyValue("error", Errors.of(failure).getMessage())
                        .log("failed to get a lease");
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
        var request =
                WatchCreateRequest.newBuilder().setKey(leasingKeys.prefix()).setRangeEnd(leasingKeys.end());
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
        var request = RangeRequest.newBuilder().setKey(leasingKeys.prefix()).setRangeEnd(leasingKeys.end());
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
        return leasingKey.getValue().equals(LeasingKeys.REVOKE) && leasingKey.getLease() == leaseId();
    }

    private synchronized void forgetAll() {
        List.copyOf(keys.keySet()).forEach(this::drop);
    }

    private void changed(Event event) {
        var leasingKey = event.getKv().getKey();
        if (event.getType() == Event.EventType.DELETE) {
            CompletableFuture<Void> released;
            synchronized (this) {
                drop(leasingKeys.keyOf(leasingKey));
                released = releases.remove(leasingKey);
            }
            if (released != null) {
                released.complete(null);
            }
        } else if (isRevoked(event.getKv())) {
            release(event.getKv());
        }
    }

    /** Forgets a key. Its running writes stay known, because they may still use a leasing key that exists. */
    private synchronized void drop(ByteString key) {
        var held = keys.get(key);
        if (held != null) {
            held.forget();
            held.owned = 0;
            if (held.writers == 0) {
                keys.remove(key);
            }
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
        return releasing.containsKey(key) || (end != null && scheduler.nanos() - end < 0);
    }

    private void release(KeyValue leasingKey) {
        release(leasingKeys.keyOf(leasingKey.getKey()), leasingKey.getCreateRevision());
    }

    /** Gives back the leasing key of a key, unless it was created after the revision. */
    private void release(ByteString key, long revision) {
        long owner;
        synchronized (this) {
            pause(key);
            drop(key);
            releasing.merge(key, 1, Integer::sum);
            owner = leaseId();
        }
        delete(key, revision, owner);
    }

    private void delete(ByteString key, long revision, long owner) {
        var unused = upstream.ask(Method.TXN, leasingKeys.delete(key, revision), TxnResponse.getDefaultInstance())
                .whenComplete((response, failure) -> {
                    if (failure != null && owner != 0 && owner == leaseId()) {
                        later(() -> delete(key, revision, owner));
                        return;
                    }
                    synchronized (this) {
                        releasing.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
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
        return upstream.call(Method.TXN, identity, Protobuf.encode(leasingKeys.acquire(request, owner)))
                .thenApply(answer -> acquired(
                        Protobuf.decode(TxnResponse.getDefaultInstance(), answer), identity, owner, held, changes));
    }

    private Bytes acquired(TxnResponse response, Identity identity, long owner, Held held, long changes) {
        long owned = response.getHeader().getRevision();
        if (!response.getSucceeded()) {
            var found = response.getResponses(1).getResponseRange().getKvsList();
            boolean own = !found.isEmpty()
                    && response.getResponses(0).getResponseRange().getKvsList().stream()
                            .allMatch(pair -> pair.getLease() == 0)
                    && found.get(0).getLease() == owner
                    && !found.get(0).getValue().equals(LeasingKeys.REVOKE);
            owned = own ? found.get(0).getCreateRevision() : 0;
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
        var write = new Write(identity, operation);
        attempt(write);
        return Calls.linked(
                write.result,
                write.result
                        .whenComplete((response, failure) -> ended(write, failure))
                        .thenApply(answer));
    }

    /** A write of a client, with all its attempts. Its collections are protected by the monitor of the outer object. */
    private static final class Write {
        private final Identity identity;
        private final RequestOp operation;
        private final List<KeySpan> spans;
        private final CompletableFuture<TxnResponse> result = new CompletableFuture<>();

        /** The keys in which it counts as a writer. */
        private final Set<Held> touched = new HashSet<>();

        /** The keys that it may write because this proxy owns their leasing key, with the revision of that. */
        private final Map<ByteString, Long> owned = new LinkedHashMap<>();

        Write(Identity identity, RequestOp operation) {
            this.identity = identity;
            this.operation = operation;
            this.spans = KeySpan.written(operation);
        }
    }

    private void ended(Write write, @Nullable Throwable failure) {
        if (failure != null && Errors.of(failure).isIndeterminate()) {
            // The write may still happen, at any time while these leasing keys exist.
            Map<ByteString, Long> owned;
            synchronized (this) {
                owned = new LinkedHashMap<>(write.owned);
            }
            owned.forEach(this::release);
        }
        synchronized (this) {
            for (var held : write.touched) {
                held.writers--;
                held.changes++;
            }
        }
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

    private void attempt(Write write) {
        var result = write.result;
        var request = TxnRequest.newBuilder().addSuccess(write.operation);
        synchronized (this) {
            if (result.isDone()) {
                return;
            }
            for (var span : write.spans) {
                // also the keys that were read since the last attempt
                for (var held : within(span)) {
                    if (write.touched.add(held)) {
                        held.writers++;
                        held.forget();
                    }
                }
                long owned = owned(span);
                if (owned != 0) {
                    write.owned.put(span.key(), owned);
                }
                leasingKeys.guard(request, span, owned);
            }
        }
        var unused = upstream.call(Method.TXN, write.identity, Protobuf.encode(request.build()))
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
                        attempt(write);
                    });
                });
    }

    private long owned(KeySpan span) {
        var held = span.isSingle() ? keys.get(span.key()) : null;
        return held == null ? 0 : held.owned;
    }

    /** Requests that the owner of a leasing key deletes it. The future completes when that has happened. */
    private CompletableFuture<Void> revoke(KeyValue leasingKey) {
        pause(leasingKeys.keyOf(leasingKey.getKey()));
        CompletableFuture<Void> released;
        synchronized (this) {
            released = releases.computeIfAbsent(leasingKey.getKey(), key -> new CompletableFuture<>());
        }
        if (leasingKey.getLease() == leaseId()) {
            release(leasingKey);
        } else if (!leasingKey.getValue().equals(LeasingKeys.REVOKE)) {
            var unused = upstream.ask(Method.TXN, LeasingKeys.revoke(leasingKey), TxnResponse.getDefaultInstance());
        }
        return released;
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
