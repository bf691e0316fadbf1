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
import java.util.concurrent.CompletableFuture;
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
import org.kvorum.proxy.grpc.LeasedValues.Held;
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

    private final Calls upstream;
    private final Leases leases;
    private final ClusterWatches watches;
    private final Scheduler scheduler;
    private final LeasingKeys leasingKeys;
    private @Nullable HeldLease lease;
    private @Nullable ResumingWatch monitor;
    private boolean monitored;
    private boolean closed;

    /** Guarded by this object, like all other state. */
    private final LeasedValues values;

    /** Complete when the leasing key is deleted. */
    private final Map<ByteString, CompletableFuture<Void>> releases = new HashMap<>();

    Leasing(Calls upstream, Leases leases, ClusterWatches watches, Scheduler scheduler, ByteString prefix) {
        this.upstream = upstream;
        this.leases = leases;
        this.watches = watches;
        this.scheduler = scheduler;
        this.leasingKeys = new LeasingKeys(prefix);
        this.values = new LeasedValues(scheduler);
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
                values.dropAll();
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
            values.dropAll();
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

    private void changed(Event event) {
        var leasingKey = event.getKv().getKey();
        if (event.getType() == Event.EventType.DELETE) {
            CompletableFuture<Void> released;
            synchronized (this) {
                values.drop(leasingKeys.keyOf(leasingKey));
                released = releases.remove(leasingKey);
            }
            if (released != null) {
                released.complete(null);
            }
        } else if (isRevoked(event.getKv())) {
            release(event.getKv());
        }
    }

    private void release(KeyValue leasingKey) {
        release(leasingKeys.keyOf(leasingKey.getKey()), leasingKey.getCreateRevision());
    }

    /** Gives back the leasing key of a key, unless it was created after the revision. */
    private void release(ByteString key, long revision) {
        long owner;
        synchronized (this) {
            values.releasing(key);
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
                        values.released(key);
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
        var operation = RequestOp.newBuilder();
        switch (method.name()) {
            case "Put" -> operation.setRequestPut(Protobuf.decode(PutRequest.getDefaultInstance(), request));
            case "DeleteRange" ->
                operation.setRequestDeleteRange(Protobuf.decode(DeleteRangeRequest.getDefaultInstance(), request));
            case "Txn" -> operation.setRequestTxn(Protobuf.decode(TxnRequest.getDefaultInstance(), request));
            default -> {
                return method.equals(Method.RANGE)
                        ? range(identity, request)
                        : upstream.call(method, identity, request);
            }
        }
        var write = new Write(identity, operation.build());
        if (write.spans.isEmpty()) {
            return upstream.call(method, identity, request);
        }
        attempt(write);
        var settled = write.result.whenComplete((response, failure) -> ended(write, failure));
        return Calls.linked(write.result, settled.thenApply(Leasing::answer));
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
            held = plain && owner != 0 && monitored ? values.forReading(key) : null;
            if (held != null && identity.equals(held.reader)) {
                return CompletableFuture.completedFuture(held.answer);
            }
            changes = held == null ? 0 : held.changes;
        }
        if (held == null) {
            return upstream.call(Method.RANGE, identity, encoded);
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

    /** Returns the response of the only operation, as if it had been a request of its own. */
    private static Bytes answer(TxnResponse done) {
        var only = done.getResponses(0);
        var header = done.getHeader();
        return Protobuf.encode(
                switch (only.getResponseCase()) {
                    case RESPONSE_PUT ->
                        only.getResponsePut().toBuilder().setHeader(header).build();
                    case RESPONSE_DELETE_RANGE ->
                        only.getResponseDeleteRange().toBuilder()
                                .setHeader(header)
                                .build();
                    default ->
                        only.getResponseTxn().toBuilder().setHeader(header).build();
                });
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

    private void attempt(Write write) {
        var result = write.result;
        var request = TxnRequest.newBuilder().addSuccess(write.operation);
        synchronized (this) {
            if (result.isDone()) {
                return;
            }
            for (var span : write.spans) {
                // also the keys that were read since the last attempt
                for (var held : values.within(span)) {
                    if (write.touched.add(held)) {
                        held.writers++;
                        held.forget();
                    }
                }
                long owned = values.owned(span);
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

    /** Requests that the owner of a leasing key deletes it. The future completes when that has happened. */
    private CompletableFuture<Void> revoke(KeyValue leasingKey) {
        CompletableFuture<Void> released;
        synchronized (this) {
            values.pause(leasingKeys.keyOf(leasingKey.getKey()));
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
    public void close() {
        HeldLease last;
        synchronized (this) {
            closed = true;
            last = lease;
            if (monitor != null) {
                monitor.close();
            }
        }
        if (last != null) {
            last.close();
        }
    }
}
