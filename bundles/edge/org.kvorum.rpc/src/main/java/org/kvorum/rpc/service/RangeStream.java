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
        var first = member.keys().range(part(request, request.key(), request.revision(), false), context.caller());
        // The limits are for the whole read. The first chunk comes before, because it waits for the latest permissions.
        take(
                request,
                first.thenCompose(rows -> member.admit(AdmissionRequest.of(request), context.caller(), () -> first)));
    }

    @Override
    public void halfClosed() {}

    @Override
    public synchronized void cancelled() {
        cancelled = true;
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
        var unused = result.thenCompose(read ->
                        member.keys().readPairs(request, context.caller(), () -> chunk(request, KvService.rows(read))))
                .whenComplete(UnexpectedErrors.logged((sent, failure) -> {
                    if (failure != null) {
                        out.fail(RpcException.of(failure));
                    }
                }));
    }

    private void chunk(RangeRequest request, RangeResult.Rows rows) {
        failPoints.reach(FailPoint.BEFORE_RANGE_STREAM_CHUNK);
        if (!(rows.kvs() instanceof StoredPairs stored)) {
            send(request, rows);
            return;
        }
        // Until the connection counts the chunk as unread.
        boolean reserved = context.hold(CHUNK_BYTES_MAX);
        try {
            var pairs = stored.first(reserved ? CHUNK_BYTES_MAX : CHUNK_BYTES_MIN);
            chunkKeys = pairs.size();
            send(
                    request,
                    new RangeResult.Rows(
                            rows.revision(), pairs, rows.more() || pairs.size() < stored.size(), rows.count()));
        } finally {
            stored.release();
            context.hold(reserved ? -CHUNK_BYTES_MAX : 0);
        }
    }

    private void send(RangeRequest request, RangeResult.Rows rows) {
        if (revision == 0) {
            revision = rows.revision();
        }
        long before = sent;
        sent += rows.kvs().size();
        boolean limitReached = request.limit() > 0 && sent >= request.limit();
        if (!rows.more() || limitReached) {
            LargeMessage.send(
                    List.of(responses.lastChunk(revision, rows.kvs(), rows.more(), before + rows.count())), out);
            out.complete();
            return;
        }
        // Read this first: sending releases the pairs, and a compaction may then delete them.
        var last = KeyValue.decode(rows.kvs().get(rows.kvs().size() - 1)).key();
        var message = KvResponses.chunk(rows.kvs());
        LargeMessage.send(List.of(message), out);
        if (message.length() < chunkBytes / 2) {
            chunkKeys *= 2;
        } else if (message.length() > chunkBytes * 2) {
            chunkKeys = Math.max(1, chunkKeys / 2);
        }
        chunkKeys = limited(request, chunkKeys);
        long pinned = request.revision() > 0 ? request.revision() : revision;
        var next = part(request, last.concat(ZERO), pinned, true);
        whenReady(() -> take(request, member.keys().range(next, context.caller())));
    }

    private void whenReady(Runnable read) {
        synchronized (this) {
            if (cancelled) {
                return;
            }
            // Set `waiting` before checking isReady(): a later call of ready() then finds the request.
            waiting = read;
        }
        if (out.isReady()) {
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
