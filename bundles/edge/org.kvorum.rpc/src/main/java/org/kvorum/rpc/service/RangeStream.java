// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyValue;
import org.kvorum.command.RangeRequest;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.support.RequestChecks;

/**
 * One call of {@code KV.RangeStream}: a large read in chunks. All have the revision of the first one. Each is read only
 * when the transport has space for it.
 *
 * <p>As in etcd, the number of keys grows and shrinks so that each chunk is about as large as the largest request. The
 * next values may be much larger than the last ones, so a chunk also ends at the memory that is reserved for it.
 */
final class RangeStream implements RequestStream {
    private static final long FIRST_KEYS = 10;
    private static final long CHUNK_BYTES_MAX = 3 << 20;

    /** The size of a chunk if the memory for connections is short. */
    private static final long CHUNK_BYTES_MIN = 64 << 10;

    private static final int ASCEND = 1;
    private static final Bytes ZERO = Bytes.of((byte) 0);

    private final KvorumMember member;
    private final KvResponses responses;
    private final long chunkBytes;
    private final RpcContext context;
    private final ResponseStream out;
    private final FailPoints failPoints;

    private long chunkKeys = FIRST_KEYS;
    private long sent;
    private long revision;
    private boolean cancelled;

    /** The bytes that were sent of the last read. */
    private long readBytes;

    /** The pairs of the last read, until they are sent. */
    private @Nullable StoredPairs unsent;

    /** Reads the next chunk, when the transport has space for it. */
    private @Nullable Runnable waiting;

    RangeStream(
            KvorumMember member,
            KvResponses responses,
            long chunkBytes,
            RpcContext context,
            ResponseStream out,
            FailPoints failPoints) {
        this.failPoints = failPoints;
        this.member = member;
        this.responses = responses;
        this.chunkBytes = Math.min(chunkBytes, CHUNK_BYTES_MAX / 2);
        this.context = context;
        this.out = out;
    }

    @Override
    public void next(Bytes message) {
        RangeRequest request;
        try {
            request = RangeRequest.decode(message);
        } catch (RuntimeException e) {
            out.fail(RpcException.of(e));
            return;
        }
        var refusal = refusal(request);
        if (refusal != null) {
            out.fail(refusal);
            return;
        }
        if (request.countOnly()) {
            take(request, member.keys().range(request, context.caller()));
            return;
        }
        chunkKeys = limited(request, FIRST_KEYS);
        var first = read(part(request, request.key(), request.revision(), false));
        // The limits are for the whole read. The first chunk comes before, because it waits for the latest permissions.
        take(
                request,
                first.thenCompose(rows -> member.admit(AdmissionRequest.of(request), context.caller(), () -> first)));
    }

    @Override
    public synchronized void cancelled() {
        cancelled = true;
        release();
    }

    private CompletableFuture<RangeResult> read(RangeRequest part) {
        return member.keys().range(part, context.caller()).thenApply(this::keep);
    }

    private synchronized RangeResult keep(RangeResult result) {
        if (result instanceof RangeResult.Rows rows && rows.kvs() instanceof StoredPairs pairs) {
            unsent = pairs;
        }
        if (cancelled) {
            release();
        }
        return result;
    }

    private synchronized void release() {
        if (unsent != null) {
            unsent.release();
            unsent = null;
        }
    }

    @Override
    public void ready() {
        Runnable next;
        synchronized (this) {
            next = waiting;
            waiting = null;
        }
        if (next != null) {
            next.run();
        }
    }

    private void take(RangeRequest request, CompletableFuture<RangeResult> result) {
        // The result may be complete already, and the event loop must not read the values.
        var _ = result.thenCompose(read ->
                        member.keys().readPairs(request, context.caller(), () -> chunk(request, KvService.rows(read))))
                .whenComplete(UnexpectedErrors.logged((sent, failure) -> {
                    if (failure != null) {
                        release();
                        out.fail(RpcException.of(failure));
                    }
                }));
    }

    private void chunk(RangeRequest request, RangeResult.Rows rows) {
        if (context.isCancelled()) {
            // Nobody counts such calls, so they must not pile up behind reads for clients that have left.
            release();
            return;
        }
        failPoints.reach(FailPoint.BEFORE_RANGE_STREAM_CHUNK);
        if (!(rows.kvs() instanceof StoredPairs stored)) {
            send(request, rows, rows.kvs());
            return;
        }
        long bytesMin = stored.isEmpty() ? 0 : Math.max(CHUNK_BYTES_MIN, stored.length(0));
        if (!out.isReady(bytesMin)) {
            // Many calls may have begun their reads at once. The pairs wait in the store.
            whenReady(bytesMin, () -> take(request, CompletableFuture.completedFuture(rows)));
            return;
        }
        // Until the connection counts the chunk as unread.
        boolean reserved = out.isReady(Long.MAX_VALUE) && context.hold(CHUNK_BYTES_MAX);
        try {
            var pairs = stored.first(reserved ? CHUNK_BYTES_MAX : CHUNK_BYTES_MIN);
            if (pairs.size() < stored.size() && request.sortTarget() != 0) {
                // These pairs are not in key order, so no other read could continue after them.
                sendChunk(pairs);
                var rest = new RangeResult.Rows(
                        rows.revision(), stored.from(pairs.size()), rows.more(), rows.count() - pairs.size());
                whenReady(0, () -> take(request, CompletableFuture.completedFuture(rest)));
            } else {
                chunkKeys = pairs.size() < stored.size() ? pairs.size() : chunkKeys;
                send(request, rows, pairs);
            }
        } finally {
            context.hold(reserved ? -CHUNK_BYTES_MAX : 0);
        }
    }

    private void sendChunk(List<Bytes> pairs) {
        var message = KvResponses.chunk(pairs);
        sent += pairs.size();
        readBytes += message.length();
        LargeMessage.send(List.of(message), out);
    }

    /** Sends the first pairs of the rows, and continues with another read after them. */
    private void send(RangeRequest request, RangeResult.Rows rows, List<Bytes> pairs) {
        if (revision == 0) {
            revision = rows.revision();
        }
        boolean more = rows.more() || pairs.size() < rows.kvs().size();
        boolean limitReached = request.limit() > 0 && sent + pairs.size() >= request.limit();
        if (!more || limitReached) {
            LargeMessage.send(List.of(responses.lastChunk(revision, pairs, more, sent + rows.count())), out);
            out.complete();
            return;
        }
        // Read this first: sending releases the pairs, and a compaction may then delete them.
        var last = KeyValue.decode(pairs.getLast()).key();
        sendChunk(pairs);
        release();
        if (readBytes < chunkBytes / 2) {
            chunkKeys *= 2;
        } else if (readBytes > chunkBytes * 2) {
            chunkKeys = Math.max(1, chunkKeys / 2);
        }
        readBytes = 0;
        chunkKeys = limited(request, chunkKeys);
        long pinned = request.revision() > 0 ? request.revision() : revision;
        var next = part(request, last.concat(ZERO), pinned, true);
        whenReady(0, () -> take(request, read(next)));
    }

    private void whenReady(long bytes, Runnable read) {
        synchronized (this) {
            if (cancelled) {
                return;
            }
            // Set `waiting` before checking isReady(): a later call of ready() then finds the request.
            waiting = read;
        }
        if (out.isReady(bytes)) {
            ready();
        }
    }

    private long limited(RangeRequest request, long keys) {
        return request.limit() > 0 ? Math.min(keys, request.limit() - sent) : keys;
    }

    private RangeRequest part(RangeRequest request, Bytes key, long pinned, boolean local) {
        return new RangeRequest(
                key,
                request.rangeEnd(),
                chunkKeys,
                pinned,
                request.sortOrder(),
                request.sortTarget(),
                local || request.serializable(),
                request.keysOnly(),
                false,
                0,
                0,
                0,
                0);
    }

    /** Returns the reason if the request cannot be streamed, otherwise {@code null}. */
    static @Nullable RpcException refusal(RangeRequest request) {
        var error = RequestChecks.range(request);
        if (error != null) {
            return RpcException.of(error);
        }
        boolean natural = request.sortOrder() == 0 || (request.sortOrder() == ASCEND && request.sortTarget() == 0);
        if (!natural) {
            return new RpcException(StatusCode.UNIMPLEMENTED, "RangeStream does not support custom sort orders");
        }
        boolean filtered = request.minModRevision() != 0
                || request.maxModRevision() != 0
                || request.minCreateRevision() != 0
                || request.maxCreateRevision() != 0;
        return filtered
                ? new RpcException(StatusCode.UNIMPLEMENTED, "RangeStream does not support revision filters")
                : null;
    }
}
