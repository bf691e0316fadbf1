// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.client.rpc.ResumingWatch;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.rpc.WatchResponse;
import org.kvorum.client.rpc.WatchSource;
import org.slf4j.LoggerFactory;

/**
 * A watch with a {@link WatchListener}. It notifies the listener of one revision at a time, and continues after a
 * compaction.
 */
public final class WatchSession implements Watch.Watching {
    private final WatchSource source;
    private final WatchRequest request;
    private final WatchedKeys keys;
    private final WatchListener listener;
    private final SerialExecutor serial;
    private final CompletableFuture<Void> created = new CompletableFuture<>();
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private volatile long next;

    /** Belongs to {@link #serial}. */
    private @Nullable ResumingWatch stream;

    /** Creates a watch that is not started yet. The listener runs on the threads. */
    WatchSession(WatchSource source, WatchRequest request, WatchListener listener, Executor threads) {
        this.source = source;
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
        return created.copy();
    }

    /** Runs the action when the watch is closed or has ended. */
    void whenOver(Runnable action) {
        var unused = over.thenRun(action);
    }

    @Override
    public void close() {
        over.complete(null);
        created.cancel(false);
        serial.execute(() -> {
            if (stream != null) {
                stream.close();
            }
        });
    }

    /** Ends the watch after a running call of the listener, and passes the reason to the listener. */
    public void end(KvorumException reason) {
        serial.execute(() -> endNow(reason));
    }

    private void endNow(KvorumException reason) {
        if (!over.isDone()) {
            created.completeExceptionally(reason);
            close();
            call(() -> listener.ended(reason));
        }
    }

    private void open() {
        if (!over.isDone()) {
            stream = new ResumingWatch(
                            source, ResumingWatch.request(keys.span(), request.from(next)), serial, new Responses())
                    .start();
        }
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
            } else if (!response.events().isEmpty()) {
                changed(response.events());
            } else if (!response.created() || next == 0) {
                next = Math.max(next, response.revision() + 1);
            }
            created.complete(null);
        }

        @Override
        public void ended(KvorumException reason) {
            warn().addKeyValue("error", reason.getMessage()).log("a watch has ended");
            endNow(reason);
        }
    }

    private void compacted(long compactRevision) {
        long from = next;
        warn().addKeyValue("compact-revision", compactRevision)
                .log("a compaction has removed revisions that a watch had not seen");
        next = Math.max(next, compactRevision);
        call(() -> listener.compacted(from, compactRevision));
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
            next = events.get(events.size() - 1).entry().modRevision() + 1;
        }
    }

    private void call(Runnable listening) {
        try {
            listening.run();
        } catch (RuntimeException | Error failure) {
            warn().setCause(failure).log("a watch listener failed; it continues with the next revision");
        }
    }

    private org.slf4j.spi.LoggingEventBuilder warn() {
        return LoggerFactory.getLogger(WatchSession.class)
                .atWarn()
                .addKeyValue("listener", listener)
                .addKeyValue("revision", next);
    }
}
