// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A watch that survives its stream: it continues on another one with the next revision, so nothing is missed and
 * nothing is duplicated. It never ends without notifying its listener. Thread-safe.
 */
public final class ResumingWatch implements AutoCloseable {
    /** If more than this waits for the listener, the server has to wait. */
    private static final long QUEUED_BYTES_MAX = 1 << 20;

    private static final long MESSAGE_OVERHEAD_BYTES = 64;

    /** How often in a row a watch continues after the server has canceled it, for example with a new token. */
    private static final int CANCELLATIONS_MAX = 3;

    private static final int OUTDATED_TOKENS_MAX = 30;

    /** The fields of a {@code WatchCreateRequest} that this class sets. */
    private static final int START_REVISION = 3, FRAGMENT = 8;

    private final WatchSource source;
    private final Bytes request;
    private final Listener listener;

    /** Orders all events, and calls the listener. The fields that are not volatile belong to it. */
    private final SerialExecutor serial;

    private volatile boolean over;
    private volatile boolean resumed;
    private @Nullable Call call;
    private long next;
    private long clusterId;
    private long newestRevision;
    private boolean created;
    private int failures;
    private int cancellations;

    /** Receives what happens to a watch, one call at a time. */
    @ConsumerType
    public interface Listener {
        /**
         * Receives a message. The watch is {@code created} only once. A message that is {@code canceled} is the last
         * call.
         */
        void received(WatchResponse response);

        /** Called as the last call if the watch cannot continue, and the server has not canceled it. */
        void ended(KvorumException reason);

        /**
         * Returns whether the listener can take more. After {@code false}, the server is slowed down until
         * {@link ResumingWatch#ready()} is called. Called on any thread.
         */
        default boolean isReady() {
            return true;
        }

        /** See {@link ResponseStream#isReady(long)}. */
        default boolean isReady(long bytes) {
            return isReady();
        }
    }

    /**
     * Creates a watch, which {@link #start()} starts.
     *
     * @param request an encoded {@code WatchCreateRequest}; see {@link #request}
     * @param serial calls the listener, which may block if the threads of this executor may
     */
    public ResumingWatch(WatchSource source, Bytes request, SerialExecutor serial, Listener listener) {
        this.source = source;
        this.request = request;
        this.serial = serial;
        this.listener = listener;
        this.next = WireReader.findNumber(START_REVISION, request);
        this.newestRevision = Math.min(next - 1, source.knownRevision());
    }

    /** Returns a {@code WatchCreateRequest} for the keys. Further fields can be added. */
    public static WireWriter request(KeyRange keys, long startRevision) {
        return new WireWriter(64).bytes(1, keys.key()).bytes(2, keys.rangeEnd()).varint(START_REVISION, startRevision);
    }

    /** Returns the encoded {@code WatchCreateRequest} for one range, with the options of a request. */
    public static Bytes request(KeyRange keys, org.kvorum.api.client.WatchRequest options) {
        // With progress notifications, a quiet watch does not fall behind a compaction.
        var request = request(keys, options.startRevision()).bool(4, true).bool(6, options.previous());
        if (!options.puts()) {
            request.varintPresent(5, 0);
        }
        if (!options.deletes()) {
            request.varintPresent(5, 1);
        }
        return request.toBytes();
    }

    /** Opens the first stream. Returns this watch. */
    public ResumingWatch start() {
        serial.execute(this::open);
        return this;
    }

    /** Requests a message with the revision up to which all changes were reported. */
    public void requestProgress() {
        request(stream ->
                stream.next(new WireWriter(2).bytesPresent(3, Bytes.EMPTY).toBytes()));
    }

    /** Returns whether the watch has lost a stream. */
    public boolean isResumed() {
        return resumed;
    }

    /** Signals that the listener is ready again. */
    public void ready() {
        request(RequestStream::ready);
    }

    /** Stops the watch. No new call of the listener begins. */
    @Override
    public void close() {
        over = true;
        request(RequestStream::cancelled);
    }

    private void request(Consumer<RequestStream> action) {
        serial.execute(() -> {
            if (call != null && call.requests != null) {
                action.accept(call.requests);
            }
        });
    }

    private void open() {
        if (over) {
            return;
        }
        // If a field occurs twice, the last value counts. Without fragments, each message has whole revisions.
        var create = new WireWriter(request.length() + 16)
                .raw(request)
                .varintPresent(START_REVISION, next)
                .varintPresent(FRAGMENT, 0);
        var opened = new Call();
        call = opened;
        opened.requests = source.open(opened);
        opened.requests.next(new WireWriter(create.length() + 8)
                .bytesPresent(1, create.toBytes())
                .toBytes());
    }

    private void received(Call from, WatchResponse response) {
        if (clusterId != 0 && response.clusterId() != 0 && response.clusterId() != clusterId) {
            endForAnotherHistory(Errors.otherCluster());
            return;
        }
        clusterId = response.clusterId() == 0 ? clusterId : response.clusterId();
        if (response.created() && !response.canceled() && response.revision() < newestRevision) {
            checkHistory(from, newestRevision);
        }
        newestRevision = Math.max(newestRevision, response.revision());
        if (response.canceled()) {
            // While roles are being changed, even a new JWT may be outdated.
            boolean outdated = response.cancelReason().endsWith(ErrorCode.AUTH_OLD_REVISION.text());
            if (++cancellations > (outdated ? OUTDATED_TOKENS_MAX : CANCELLATIONS_MAX)
                    || !retry(from, new RpcException(StatusCode.CANCELED, response.cancelReason()))) {
                close();
                listener.received(response);
            }
            return;
        }
        var events = response.events();
        if (!events.isEmpty()) {
            next = events.getLast().entry().modRevision() + 1;
        } else if (!response.created() || next == 0) {
            next = Math.max(next, response.revision() + 1);
        }
        failures = 0;
        cancellations = 0;
        if (!response.created() || !created) {
            created = true;
            listener.received(response);
        }
    }

    /** A member is behind a revision that the watch has seen. Either it lags, or the cluster has lost its history. */
    private void checkHistory(Call from, long seen) {
        var _ = source.revision(WireReader.findBytes(1, request)).whenComplete((revision, failure) -> {
            if (failure != null) {
                from.fail(
                        Errors.isRetryable(failure)
                                ? new RpcException(
                                        StatusCode.UNAVAILABLE,
                                        Errors.of(failure).getMessage())
                                : Errors.status(failure));
            } else if (revision < seen) {
                serial.execute(() -> endForAnotherHistory(Errors.revisionDecreased(seen, revision)));
            }
        });
    }

    private void endForAnotherHistory(KvorumException reason) {
        if (!over) {
            close();
            listener.ended(reason);
        }
    }

    /** Leaves a stream. Returns whether another one follows. */
    private boolean retry(Call ended, RpcException reason) {
        var requests = Objects.requireNonNull(ended.requests);
        requests.cancelled();
        call = null;
        boolean again = source.retry(requests, reason, failures++, () -> serial.execute(this::open));
        if (again) {
            resumed = true;
        } else {
            over = true;
        }
        return again;
    }

    /** One stream. What it receives after the watch has left it is ignored. */
    private final class Call implements ResponseStream {
        private final AtomicLong queuedBytes = new AtomicLong();
        private @Nullable RequestStream requests;

        @Override
        public boolean isReady() {
            return isReady(Long.MAX_VALUE);
        }

        @Override
        public boolean isReady(long bytes) {
            return queuedBytes.get() < QUEUED_BYTES_MAX && listener.isReady(bytes);
        }

        @Override
        public void send(Bytes message) {
            long bytes = message.length() + MESSAGE_OVERHEAD_BYTES;
            queuedBytes.addAndGet(bytes);
            whileCurrent(() -> {
                long kept = source.isInProcess() ? bytes : 0;
                dequeued(bytes - kept);
                try {
                    deliver(message);
                } finally {
                    dequeued(kept);
                }
            });
        }

        private void dequeued(long bytes) {
            long left = queuedBytes.addAndGet(-bytes);
            if (left < QUEUED_BYTES_MAX && left + bytes >= QUEUED_BYTES_MAX && requests != null) {
                requests.ready();
            }
        }

        private void deliver(Bytes message) {
            WatchResponse response;
            try {
                response = WatchResponse.decode(message);
            } catch (WireFormatException e) {
                close();
                listener.ended(Errors.of(e));
                return;
            }
            received(this, response);
        }

        @Override
        public void complete() {
            fail(new RpcException(StatusCode.UNAVAILABLE, "the server closed the stream"));
        }

        @Override
        public void fail(RpcException reason) {
            whileCurrent(() -> {
                if (!retry(this, reason)) {
                    listener.ended(Errors.of(reason));
                }
            });
        }

        private void whileCurrent(Runnable task) {
            serial.execute(() -> {
                if (call == this && !over) {
                    task.run();
                }
            });
        }
    }
}
