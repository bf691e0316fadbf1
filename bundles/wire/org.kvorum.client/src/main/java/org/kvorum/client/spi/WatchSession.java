// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.client.rpc.ClientFuture;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.ResumingWatch;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.rpc.WatchResponse;
import org.kvorum.client.rpc.WatchSource;
import org.kvorum.concurrent.Cancellable;

/**
 * A watch with a {@link WatchListener}. It notifies the listener of one revision at a time, and continues after a
 * compaction if the listener permits it.
 */
public final class WatchSession implements Watch.Watching {
    private final WatchSource source;
    private final WatchRequest request;
    private final WatchedKeys keys;
    private final WatchListener listener;
    private final SerialExecutor serial;
    private final ClientRuntime runtime;
    private final CompletableFuture<KvorumException> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> created = new CompletableFuture<>();
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private volatile long next;

    /** These belong to {@link #serial}. */
    private Cancellable stream = () -> {};

    /** The client's writes since the call of {@code watch}; {@code null} once the first revision is known. */
    private @Nullable Supplier<CompletableFuture<Long>> earlyWrites;

    /** Creates a watch that is not started yet. The listener runs on the threads. */
    WatchSession(
            WatchSource source, WatchRequest request, WatchListener listener, Executor threads, ClientRuntime runtime) {
        this.source = source;
        this.runtime = runtime;
        this.earlyWrites = request.startRevision() == 0 ? runtime.history().laterWrites() : null;
        this.request = request;
        this.keys = WatchedKeys.of(request);
        this.listener = Objects.requireNonNull(listener, "listener");
        this.serial = new SerialExecutor(threads);
        this.next = request.startRevision();
    }

    void start() {
        serial.execute(this::open);
    }

    @Override
    public long nextRevision() {
        return next;
    }

    @Override
    public CompletableFuture<Void> created() {
        return ClientFuture.of(created.copy(), runtime.scheduler());
    }

    @Override
    public CompletableFuture<KvorumException> ended() {
        return ClientFuture.of(ended.copy(), runtime.scheduler());
    }

    /** Runs the action when the watch is closed or has ended. */
    void whenOver(Runnable action) {
        var _ = over.thenRun(action);
    }

    @Override
    public void close() {
        over.complete(null);
        created.cancel(false);
        serial.execute(() -> {
            earlyWrites = null;
            stream.cancel();
        });
    }

    /** Ends the watch after a running call of the listener, and passes the reason to the listener. */
    public void end(KvorumException reason) {
        serial.execute(() -> endNow(reason));
    }

    /** Ends the watch, unless it does not depend on any revision yet. */
    void historyChanged(KvorumException reason) {
        serial.execute(() -> {
            if (earlyWrites == null) {
                endNow(reason);
            }
        });
    }

    private void endNow(KvorumException reason) {
        if (!over.isDone()) {
            created.completeExceptionally(reason);
            close();
            ended.complete(reason);
            call(() -> listener.ended(reason));
        }
    }

    private void open() {
        if (over.isDone()) {
            return;
        }
        var create = ResumingWatch.request(keys.span(), request.from(next));
        stream = new ResumingWatch(source, create, serial, new Responses()).start()::close;
    }

    private final class Responses implements ResumingWatch.Listener {
        @Override
        public void received(WatchResponse response) {
            if (over.isDone()) {
                return;
            }
            if (response.compactRevision() > 0) {
                compacted(response.compactRevision());
            } else if (response.canceled()) {
                ended(response.error());
                return;
            } else if (!response.events().isEmpty()) {
                changed(response.events());
            } else if (earlyWrites != null) {
                begin(earlyWrites.get(), response.revision() + 1);
            } else if (!response.created()) {
                next = Math.max(next, response.revision() + 1);
            }
            created.complete(null);
        }

        @Override
        public void ended(KvorumException reason) {
            if (reason.code() == ErrorCode.PERMISSION_DENIED && request.keys().size() > 1) {
                endNow(new KvorumException(
                        ErrorCode.PERMISSION_DENIED,
                        "a watch of several ranges also reads the keys between them; use one watch for each range"));
            } else {
                endNow(reason);
            }
        }
    }

    /**
     * Writes do not wait for a watch, so some may have overtaken its creation. Then the watch starts again, at the
     * first of them.
     */
    private void begin(CompletableFuture<Long> firstWrite, long afterCreation) {
        earlyWrites = null;
        if (firstWrite.getNow(0L) >= afterCreation) {
            next = afterCreation;
            return;
        }
        stream.cancel();
        var _ = firstWrite.thenAcceptAsync(
                revision -> {
                    next = Math.min(revision, afterCreation);
                    open();
                },
                serial);
    }

    private void compacted(long compactRevision) {
        long from = next;
        try {
            listener.compacted(from, compactRevision);
        } catch (RuntimeException | Error failure) {
            if (failure instanceof KvorumException error && error.code() == ErrorCode.COMPACTED) {
                endNow(error);
            } else {
                log(failure);
                endNow(new KvorumException(ErrorCode.COMPACTED, "the listener failed with " + failure));
            }
            return;
        }
        next = Math.max(next, compactRevision);
        open();
    }

    private void changed(List<KeyEvent> events) {
        keys.select(events).forEach((revision, selected) -> {
            if (!over.isDone()) {
                call(() -> listener.changed(revision, List.copyOf(selected)));
                next = revision + 1;
            }
        });
        if (!over.isDone()) {
            next = events.getLast().entry().modRevision() + 1;
        }
    }

    private void call(Runnable listening) {
        try {
            listening.run();
        } catch (RuntimeException | Error failure) {
            log(failure);
        }
    }

    private void log(Throwable failure) {
        Errors.log("the watch listener " + listener + " failed at revision " + next, failure);
    }
}
