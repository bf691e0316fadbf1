// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.concurrent.Futures;
import org.kvorum.proto.etcdserverpb.LeaseGrantResponse;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveRequest;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveResponse;
import org.kvorum.proto.etcdserverpb.LeaseLeasesResponse;
import org.kvorum.proto.etcdserverpb.LeaseStatus;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveRequest;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveResponse;
import org.kvorum.rpc.call.MemberGate;
import org.kvorum.sockets.UnexpectedErrors;

/** {@code etcdserverpb.Lease}. */
public final class LeaseService extends MemberRpcService {
    private static final int LEASE_BYTES = 16;
    private static final int WHOLE_BYTES_MAX = 64 * 1024;

    /** The most renewals that run beside the first one of their stream, including those of canceled streams. */
    private static final int PIPELINED_MAX = 8192;

    private final RandomGenerator random;
    private final Semaphore pipelined;

    /** Creates the service. {@code random} provides the ids that clients do not choose themselves. */
    public LeaseService(KvorumMember member, RandomGenerator random, MemoryBudget memory) {
        super("etcdserverpb.Lease", member);
        this.random = random;
        // Running several at once is optional, so it must not take the memory that requests need.
        long fitting = memory.bytes(MemoryBudget.Share.CONNECTIONS) / 32 / KeepAlive.RUNNING_BYTES;
        this.pipelined = new Semaphore((int) Math.min(PIPELINED_MAX, fitting));
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                UnaryReplies.passed(ApiMethod.LEASE_GRANT, this::grant),
                UnaryReplies.passed(ApiMethod.LEASE_REVOKE, this::revoke),
                new RpcMethod.Bidirectional(
                        ApiMethod.LEASE_KEEP_ALIVE.name(), MethodAccess.CHECKED_BY_METHOD, KeepAlive::new),
                UnaryReplies.passed(ApiMethod.LEASE_TIME_TO_LIVE, this::timeToLive),
                UnaryReplies.passed(ApiMethod.LEASE_LEASES, this::leases));
    }

    private void grant(RpcContext context, Bytes message, UnaryReply reply) {
        var request = LeaseGrantRequest.decode(message);

        if (request.id() == 0) {
            request = new LeaseGrantRequest(request.ttlSeconds(), random.nextLong(1, Long.MAX_VALUE));
        }
        UnaryReplies.respond(member.propose(request, context.caller()), reply, result -> {
            var granted = (ApplyResult.LeaseGranted) result;
            return headers.begin(granted.revision(), 2 * LEASE_BYTES)
                    .varint(LeaseGrantResponse.ID_FIELD_NUMBER, granted.id())
                    .varint(LeaseGrantResponse.TTL_FIELD_NUMBER, granted.ttlSeconds())
                    .toBytes();
        });
    }

    private void revoke(RpcContext context, Bytes message, UnaryReply reply) {
        var request = LeaseRevokeRequest.decode(message);
        UnaryReplies.respond(
                member.propose(request, context.caller()),
                reply,
                result -> headers.only(((ApplyResult.LeaseRevoked) result).revision()));
    }

    private void timeToLive(RpcContext context, Bytes message, UnaryReply reply) {
        long id = WireReader.findNumber(LeaseTimeToLiveRequest.ID_FIELD_NUMBER, message);
        boolean keys = WireReader.findNumber(LeaseTimeToLiveRequest.KEYS_FIELD_NUMBER, message) != 0;
        respond(
                member.leases().leaseTimeToLive(id, keys, context.caller()),
                reply,
                lease -> new RepeatedField(
                                LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER,
                                lease.keys().size(),
                                lease.keys()::get)
                        .after(begin(4 * LEASE_BYTES)
                                .varint(LeaseTimeToLiveResponse.ID_FIELD_NUMBER, lease.id())
                                .varint(LeaseTimeToLiveResponse.TTL_FIELD_NUMBER, lease.remainingSeconds())
                                .varint(LeaseTimeToLiveResponse.GRANTEDTTL_FIELD_NUMBER, lease.grantedTtlSeconds())
                                .toBytes()));
    }

    private void leases(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        respond(member.leases().leaseIds(context.caller()), reply, boxed -> {
            var ids = boxed.stream().mapToLong(id -> id).toArray();
            return new RepeatedField(
                            LeaseLeasesResponse.LEASES_FIELD_NUMBER,
                            ids.length,
                            i -> new WireWriter(LEASE_BYTES)
                                    .varint(LeaseStatus.ID_FIELD_NUMBER, ids[i])
                                    .toBytes())
                    .after(begin(0).toBytes());
        });
    }

    private static <T> void respond(CompletableFuture<T> result, UnaryReply reply, Function<T, LargeMessage> encoder) {
        UnaryReplies.respond(
                result.thenApply(encoder),
                reply,
                response -> response.length() > WHOLE_BYTES_MAX ? response : null,
                LargeMessage::gather);
    }

    /** A renewal that has begun, and the memory that is counted for it. */
    private record Renewal(long id, long revision, CompletableFuture<Long> ttl, int bytes) {}

    /**
     * A stream of renewals. They run concurrently, so that they share round trips. The responses are in the order of
     * the requests.
     */
    private final class KeepAlive implements RequestStream {
        /** More requests than any client has leases. Only the gateway passes on so many; then the stream ends. */
        private static final int WAITING_MAX = 1 << 17;

        /** Waiting requests are counted in groups of this size, except for the first one. */
        private static final int GROUP = 32;

        private static final int GROUP_BYTES = GROUP * 32;

        private static final int RUNNING_MAX = 2048;
        private static final int RUNNING_BYTES = 1024;

        private final RpcContext context;
        private final ResponseStream responses;
        private final Queue<Long> waiting = new ArrayDeque<>();
        private int groups = 1;
        private boolean halfClosed;
        private volatile boolean over;

        /** Counts requests and results that are not handled yet. Whoever raises it from 0 has them handled. */
        private final AtomicInteger signals = new AtomicInteger();

        /** Belongs to {@link #handleSignals}. */
        private final Queue<Renewal> running = new ArrayDeque<>();

        KeepAlive(RpcContext context, ResponseStream responses) {
            this.context = context;
            this.responses = responses;
        }

        @Override
        public void next(Bytes request) {
            long id;
            try {
                id = WireReader.findNumber(LeaseKeepAliveRequest.ID_FIELD_NUMBER, request);
            } catch (RuntimeException e) {
                fail(e);
                return;
            }
            RpcException refusal = null;
            synchronized (this) {
                if (waiting.size() == WAITING_MAX) {
                    refusal = RpcException.of(ErrorCode.TOO_MANY_REQUESTS);
                } else if (!makeSpace()) {
                    refusal = MemberGate.ERRORS.noMemory();
                } else if (!over) {
                    waiting.add(id);
                }
            }
            if (refusal != null) {
                fail(refusal);
                return;
            }
            advance();
        }

        @Override
        public synchronized boolean isBusy() {
            return waiting.size() >= GROUP;
        }

        private synchronized boolean makeSpace() {
            if (waiting.size() < groups * GROUP) {
                return true;
            }
            boolean held = context.hold(GROUP_BYTES);
            groups += held ? 1 : 0;
            return held;
        }

        @Override
        public void halfClosed() {
            synchronized (this) {
                halfClosed = true;
            }
            advance();
        }

        @Override
        public synchronized void cancelled() {
            over = true;
            waiting.clear();
        }

        private void fail(Throwable failure) {
            cancelled();
            responses.fail(RpcException.of(failure));
        }

        private void advance() {
            if (signals.getAndIncrement() == 0) {
                handleSignals();
            }
        }

        private void handleSignals() {
            for (int seen = 1; seen != 0; seen = signals.addAndGet(-seen)) {
                do {
                    while (!over
                            && !running.isEmpty()
                            && running.element().ttl().isDone()) {
                        respond(running.remove());
                    }
                } while (renewNext());
                if (running.isEmpty() && finish()) {
                    responses.complete();
                }
            }
        }

        /**
         * Begins a renewal, and returns whether it has. Without memory, or for a slow client, they run one at a time.
         */
        private boolean renewNext() {
            int bytes = running.isEmpty() ? 0 : RUNNING_BYTES;
            // A stream leaves as many permits as it takes, so that busy streams share them.
            boolean full = running.size() == RUNNING_MAX || running.size() > pipelined.availablePermits();
            var id = full || (bytes != 0 && !responses.isReady(2 * LEASE_BYTES)) ? null : takeNext(bytes);
            if (id == null) {
                return false;
            }
            // etcd fills the header first, so the revision may be older than the renewal
            long revision = member.keys().revision();
            var caller = context.caller();
            var call = caller.call();
            var ttl = member.leases().renewLease(id, caller);
            running.add(new Renewal(id, revision, ttl, bytes));
            var _ = ttl.whenComplete(UnexpectedErrors.logged((seconds, failure) -> {
                if (bytes != 0) {
                    pipelined.release();
                }
                // This may be the Raft loop, which must not admit the next thousands of renewals.
                if (call == null) {
                    advance();
                } else if (signals.getAndIncrement() == 0) {
                    call.execute(this::handleSignals, Runnable::run);
                }
            }));
            return true;
        }

        private synchronized @Nullable Long takeNext(int bytes) {
            if (waiting.isEmpty() || (bytes != 0 && !pipelined.tryAcquire())) {
                return null;
            }
            if (bytes != 0 && !context.hold(bytes)) {
                pipelined.release();
                return null;
            }
            var next = waiting.remove();
            if (groups > 1 && waiting.isEmpty()) {
                context.hold(-(groups - 1L) * GROUP_BYTES);
                groups = 1;
            }
            return next;
        }

        private void respond(Renewal done) {
            if (done.bytes() != 0) {
                context.hold(-done.bytes());
            }
            long ttl = 0;
            try {
                ttl = done.ttl().join();
            } catch (CompletionException e) {
                if (!isMissing(e)) {
                    fail(Futures.unwrap(e));
                    return;
                }
            }
            responses.send(headers.begin(done.revision(), 2 * LEASE_BYTES)
                    .varint(LeaseKeepAliveResponse.ID_FIELD_NUMBER, done.id())
                    .varint(LeaseKeepAliveResponse.TTL_FIELD_NUMBER, ttl)
                    .toBytes());
        }

        /** Returns {@code true} once, when no request can follow. */
        private synchronized boolean finish() {
            boolean finishes = halfClosed && waiting.isEmpty() && !over;
            over |= finishes;
            return finishes;
        }

        private static boolean isMissing(Throwable failure) {
            return Futures.unwrap(failure) instanceof RequestException refused
                    && refused.error() == ErrorCode.LEASE_NOT_FOUND;
        }
    }
}
