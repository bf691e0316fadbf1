// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import static org.kvorum.proto.etcdserverpb.TxnRequest.SUCCESS_FIELD_NUMBER;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.ResumingWatch;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.command.Command;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.RequestOp;
import org.kvorum.proto.etcdserverpb.TxnResponse;
import org.kvorum.proto.etcdserverpb.WatchResponse;
import org.kvorum.proto.mvccpb.Event;
import org.kvorum.proto.mvccpb.KeyValue;
import org.kvorum.proxy.grpc.LeasedValues.Held;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves linearizable reads of single keys from memory. Works together with etcd's proxies: a proxy may keep the value
 * of a key while it owns the leasing key, which is the key with the leasing prefix, attached to the lease of the proxy.
 * Every write through a proxy happens only if no other proxy owns a leasing key for it. Otherwise the writer sets the
 * leasing key to {@code REVOKE}, and waits until its owner has deleted it. Thread-safe.
 *
 * <p>The protocol is that of etcd's package {@code leasing}.
 */
final class Leasing implements UpstreamCalls, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Leasing.class);
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final UpstreamCalls upstream;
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

    /** Complete when the leasing key of a key is deleted. */
    private final Map<Bytes, CompletableFuture<Void>> releases = new HashMap<>();

    Leasing(UpstreamCalls upstream, Leases leases, ClusterWatches watches, Scheduler scheduler, Bytes prefix) {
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
        var _ = leases.hold(TTL).whenComplete((granted, failure) -> {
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
            var _ = granted.lost().thenRun(() -> {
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
        monitor = watches.open(leasingKeys.all(), new ClusterWatches.Receiver() {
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

    /** Releases the leasing keys that were revoked while nobody was watching. */
    private void releaseRevoked() {
        var all = leasingKeys.all();
        var _ = upstream.ask(RangeRequest.of(all.key(), all.rangeEnd()), RangeResponse.getDefaultInstance())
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
        return LeasingKeys.isRevoked(leasingKey) && leasingKey.getLease() == leaseId();
    }

    private void changed(Event event) {
        var key = leasingKeys.keyOf(event.getKv());
        if (event.getType() == Event.EventType.DELETE) {
            CompletableFuture<Void> released;
            synchronized (this) {
                values.drop(key);
                released = releases.remove(key);
            }
            if (released != null) {
                released.complete(null);
            }
        } else if (isRevoked(event.getKv())) {
            release(event.getKv());
        }
    }

    private void release(KeyValue leasingKey) {
        release(leasingKeys.keyOf(leasingKey), leasingKey.getCreateRevision());
    }

    /** Releases the leasing key of a key, unless it was created after the revision. */
    private void release(Bytes key, long revision) {
        long owner;
        synchronized (this) {
            values.releasing(key);
            owner = leaseId();
        }
        delete(key, revision, owner);
    }

    private void delete(Bytes key, long revision, long owner) {
        var _ = upstream.ask(leasingKeys.delete(key, revision), TxnResponse.getDefaultInstance())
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
        scheduler.schedule(RETRY_DELAY, () -> {
            if (!isClosed()) {
                task.run();
            }
        });
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public CompletableFuture<Bytes> call(ApiMethod method, ClientMetadata identity, Bytes request) {
        return switch (method.name()) {
            case "Range" -> range(identity, request);
            case "Put" -> write(method, identity, request, PutRequest::decode, RequestOp.REQUEST_PUT_FIELD_NUMBER);
            case "DeleteRange" ->
                write(
                        method,
                        identity,
                        request,
                        DeleteRangeRequest::decode,
                        RequestOp.REQUEST_DELETE_RANGE_FIELD_NUMBER);
            case "Txn" -> write(method, identity, request, TxnRequest::decode, RequestOp.REQUEST_TXN_FIELD_NUMBER);
            default -> upstream.call(method, identity, request);
        };
    }

    /** Makes a write. {@code field} is the place of its request in an operation of a transaction. */
    private CompletableFuture<Bytes> write(
            ApiMethod method, ClientMetadata identity, Bytes request, Function<Bytes, Command> decoder, int field) {
        // The keys are copied, because some are kept longer than the request.
        var spans = Protobuf.touches(decoder, request).stream()
                .filter(KeyAccess::changes)
                .map(KeyAccess::keys)
                .map(keys -> new KeyRange(keys.key().compact(), keys.rangeEnd()))
                .toList();
        if (spans.isEmpty()) {
            return upstream.call(method, identity, request);
        }
        var unguarded = new WireWriter(request.length())
                .message(SUCCESS_FIELD_NUMBER, operation -> operation.bytesPresent(field, request));
        var write = new Write(identity, unguarded.toBytes(), spans);
        attempt(write);
        var settled = write.result.whenComplete((response, failure) -> ended(write, failure));
        return UpstreamCalls.linked(write.result, settled.thenApply(Leasing::respond));
    }

    // ------------------------------------------------------------ reads

    private CompletableFuture<Bytes> range(ClientMetadata identity, Bytes encoded) {
        var request = RangeRequest.decode(encoded);
        var key = request.key().compact();
        boolean plain = !key.isEmpty() && request.equals(RangeRequest.of(key, Bytes.EMPTY));
        Held held;
        long changes;
        long owner;
        synchronized (this) {
            owner = leaseId();
            held = plain && owner != 0 && monitored ? values.forReading(key) : null;
            if (held != null && identity.equals(held.reader)) {
                return CompletableFuture.completedFuture(held.response);
            }
            changes = held == null ? 0 : held.changes;
        }
        if (held == null) {
            return upstream.call(ApiMethod.RANGE, identity, encoded);
        }
        return upstream.call(
                        ApiMethod.TXN, identity, leasingKeys.acquire(key, owner).encode())
                .thenApply(reply -> acquired(
                        Protobuf.decode(TxnResponse.getDefaultInstance(), reply), identity, owner, held, changes));
    }

    private Bytes acquired(TxnResponse response, ClientMetadata identity, long owner, Held held, long changes) {
        long owned = response.getHeader().getRevision();
        if (!response.getSucceeded()) {
            var found = response.getResponses(1).getResponseRange().getKvsList();
            boolean own = !found.isEmpty()
                    && response.getResponses(0).getResponseRange().getKvsList().stream()
                            .allMatch(pair -> pair.getLease() == 0)
                    && found.get(0).getLease() == owner
                    && !LeasingKeys.isRevoked(found.get(0));
            owned = own ? found.get(0).getCreateRevision() : 0;
        }
        RangeResponse value = response.getResponses(0).getResponseRange().toBuilder()
                .setHeader(response.getHeader())
                .build();
        var reply = Protobuf.encode(value);
        synchronized (this) {
            if (owned != 0 && held.changes == changes && held.writers == 0) {
                held.owned = owned;
                held.keep(identity, reply);
            }
        }
        return reply;
    }

    // ------------------------------------------------------------ writes

    /** Returns the response of the only operation, as if it had been its own request. */
    private static Bytes respond(TxnResponse done) {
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
        private final ClientMetadata identity;

        /** A transaction that only has the write. */
        private final Bytes unguarded;

        /** The keys that it can change, whichever branch it takes. */
        private final List<KeyRange> spans;

        private final CompletableFuture<TxnResponse> result = new CompletableFuture<>();

        /** The keys in which it counts as a writer. */
        private final Set<Held> touched = new HashSet<>();

        /** The keys that it may write because this proxy owns their leasing key, with the revision of that. */
        private final Map<Bytes, Long> owned = new LinkedHashMap<>();

        Write(ClientMetadata identity, Bytes unguarded, List<KeyRange> spans) {
            this.identity = identity;
            this.unguarded = unguarded;
            this.spans = spans;
        }
    }

    private void ended(Write write, @Nullable Throwable failure) {
        if (failure != null && Errors.of(failure).isIndeterminate()) {
            // The write may still happen, at any time while these leasing keys exist.
            Map<Bytes, Long> owned;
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
        // The parts of a message add up.
        var request = new WireWriter(write.unguarded.length()).raw(write.unguarded);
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
                leasingKeys.guard(span, owned).writeTo(request);
            }
        }
        var _ = upstream.call(ApiMethod.TXN, write.identity, request.toBytes()).whenComplete((reply, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
                return;
            }
            var response = Protobuf.decode(TxnResponse.getDefaultInstance(), reply);
            if (response.getSucceeded()) {
                result.complete(response);
                return;
            }
            var released = response.getResponsesList().stream()
                    .flatMap(found -> found.getResponseRange().getKvsList().stream())
                    .map(this::revoke)
                    .toArray(CompletableFuture<?>[]::new);
            var retry = CompletableFuture.allOf(released);
            var timeout = scheduler.schedule(RETRY_DELAY, () -> retry.complete(null));
            var _ = retry.thenRun(() -> {
                timeout.cancel();
                attempt(write);
            });
        });
    }

    /** Requests that the owner of a leasing key deletes it. The future completes when that has happened. */
    private CompletableFuture<Void> revoke(KeyValue leasingKey) {
        CompletableFuture<Void> released;
        synchronized (this) {
            var key = leasingKeys.keyOf(leasingKey);
            values.pause(key);
            released = releases.computeIfAbsent(key, absent -> new CompletableFuture<>());
        }
        if (leasingKey.getLease() == leaseId()) {
            release(leasingKey);
        } else if (!LeasingKeys.isRevoked(leasingKey)) {
            var _ = upstream.ask(LeasingKeys.revoke(leasingKey), TxnResponse.getDefaultInstance());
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
