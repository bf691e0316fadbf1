// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.concurrent.Backoff;
import org.kvorum.concurrent.Cancellable;

/**
 * Multiplexes the watches of a client over a few gRPC streams, so that they do not use up the streams of a connection.
 * Each watch still sees a stream of its own. Thread-safe.
 *
 * <p>A shared stream is always read. A watch whose listener is too slow is canceled instead, and resumes when the
 * listener has caught up.
 */
final class SharedWatchStreams implements WatchSource {
    private static final int STREAMS_MAX = 8;

    /** A stream that is creating no watch takes this many before another stream is opened. */
    private static final int SHARED_WATCHES_MIN = 32;

    private static final Duration CREATION_TIMEOUT = Duration.ofSeconds(5);
    private static final Backoff MOVE_BACKOFF = new Backoff(Duration.ofSeconds(2), Duration.ofHours(1));
    private static final long ALL_WATCHES = -1;
    private static final String RESUME = "the watch must resume on another stream";

    private final RpcClient rpc;
    private final WatchSource dedicated;
    private final ClusterHistory history;

    /** Orders all events. All mutable state belongs to it. */
    private final Executor serial = new SerialExecutor(Runnable::run);

    /** The streams that take new watches. */
    private final List<Shared> streams = new ArrayList<>();
    /** All open streams. */
    private final Set<Shared> open = new LinkedHashSet<>();

    SharedWatchStreams(RpcClient rpc, ClusterHistory history) {
        this.rpc = rpc;
        this.dedicated = rpc.watches(CallOptions.REQUIRE_LEADER);
        this.history = history;
    }

    @Override
    public RequestStream open(ResponseStream responses) {
        return new Watcher(responses);
    }

    @Override
    public boolean retry(RequestStream ended, RpcException reason, int failures, Runnable reopen) {
        if (reason.text().equals(RESUME)) {
            reopen.run();
            return true;
        }
        return dedicated.retry(Objects.requireNonNull(((Watcher) ended).stream).attempt, reason, failures, reopen);
    }

    @Override
    public CompletableFuture<Long> revision(Bytes key) {
        var sent = history.position();
        return rpc.count(key, CallOptions.REQUIRE_LEADER).thenApply(response -> {
            history.observe(sent, response, true);
            return Messages.revision(response);
        });
    }

    @Override
    public long knownRevision() {
        return history.position().revision();
    }

    /** Moves the watches away from the channels that match. */
    void leave(Predicate<RpcChannel> left) {
        serial.execute(() -> List.copyOf(open).stream()
                .filter(each -> !each.leaving && each.attempt.isOn(left))
                .forEach(each -> each.leave(left, 0)));
    }

    /** Returns the stream for a new watch. The token belongs to the stream, so one with an old token takes no more. */
    private Shared place() {
        streams.removeIf(each -> each.attempt.hasOldToken());
        var least = streams.stream().min(Comparator.comparingInt(Shared::size));
        if (streams.size() < STREAMS_MAX
                && least.filter(each -> each.creating == null && each.size() < SHARED_WATCHES_MIN)
                        .isEmpty()) {
            var added = new Shared();
            streams.add(added);
            open.add(added);
            return added;
        }
        return least.orElseThrow();
    }

    /** One watch. Its only request creates it. */
    private final class Watcher implements RequestStream {
        private final ResponseStream responses;
        private final ClusterHistory.Position sent = history.position();
        private volatile @Nullable Shared stream;
        private Bytes create = Bytes.EMPTY;
        private long id = -1;

        Watcher(ResponseStream responses) {
            this.responses = responses;
        }

        /** Returns the {@code WatchCreateRequest}. */
        Bytes request() {
            return WireReader.findMessageOrEmpty(1, create);
        }

        @Override
        public void next(Bytes request) {
            serial.execute(() -> {
                create = request;
                var least = place();
                stream = least;
                least.pending.add(this);
                least.createNext();
            });
        }

        @Override
        public void halfClosed() {
            // The responses continue.
        }

        @Override
        public void cancelled() {
            serial.execute(() -> Objects.requireNonNull(stream).remove(this));
        }
    }

    /** One gRPC stream. It creates one watch at a time, because a rejection does not say which watch it is for. */
    private final class Shared implements ResponseStream {
        private final Attempt attempt;
        private final Map<Long, Watcher> created = new LinkedHashMap<>();
        private final Set<Watcher> pending = new LinkedHashSet<>();

        /** The watch whose request awaits a response. If it is not pending any more, it was canceled. */
        private @Nullable Watcher creating;

        private Cancellable timer = () -> {};
        private boolean leaving;
        private boolean closed;

        Shared() {
            attempt = rpc.attempt(ApiMethod.WATCH, CallOptions.REQUIRE_LEADER, this);
        }

        int size() {
            return created.size() + pending.size();
        }

        void createNext() {
            if (size() == 0) {
                close();
            } else if (creating == null && !pending.isEmpty()) {
                var next = pending.iterator().next();
                creating = next;
                attempt.next(next.create);
                startTimer(next);
            }
        }

        /** The time counts only while the stream has a connection. */
        private void startTimer(Watcher watcher) {
            timer = rpc.scheduler()
                    .schedule(
                            CREATION_TIMEOUT,
                            () -> serial.execute(() -> {
                                if (creating == watcher && !closed) {
                                    if (attempt.isSent()) {
                                        attempt.timedOut();
                                        retire(new RpcException(
                                                StatusCode.UNAVAILABLE, "the member did not create the watch in time"));
                                    } else {
                                        startTimer(watcher);
                                    }
                                }
                            }));
        }

        /** Takes no more watches. The created ones stay, because they work. */
        private void retire(RpcException reason) {
            streams.remove(this);
            var waiting = List.copyOf(pending);
            pending.clear();

            waiting.forEach(watcher -> watcher.responses.fail(reason));
            createNext();
        }

        /**
         * Lets the watches resume elsewhere, after they have learned the member's progress. Without that, a quiet one
         * would resume at an old revision, which may be compacted. A member ignores the request while one of the
         * watches is behind, so it is repeated.
         */
        void leave(Predicate<RpcChannel> left, int attempts) {
            leaving = !closed && attempt.isOn(left);
            if (!leaving) {
                return;
            }
            streams.remove(this);
            rpc.scheduler()
                    .schedule(MOVE_BACKOFF.delay(attempts), () -> serial.execute(() -> leave(left, attempts + 1)));
            if (creating == null && !created.isEmpty()) {
                var key = WireReader.findBytes(
                        1, created.values().iterator().next().request());
                var _ = revision(key).thenAcceptAsync(this::requestProgress, serial);
            }
        }

        /** A watch that starts in the future needs no progress, and prevents the response for the others. */
        private void requestProgress(long revision) {
            List.copyOf(created.values()).stream()
                    .filter(watcher -> WireReader.findNumber(3, watcher.request()) > revision)
                    .forEach(this::resume);
            if (!closed) {
                attempt.next(new WireWriter(2).bytesPresent(3, Bytes.EMPTY).toBytes());
            }
        }

        private void resume(Watcher watcher) {
            remove(watcher);
            watcher.responses.fail(new RpcException(StatusCode.CANCELED, RESUME));
        }

        void remove(Watcher watcher) {
            pending.remove(watcher);
            if (created.remove(watcher.id, watcher) && size() > 0) {
                cancel(watcher.id);
            }
            createNext();
        }

        private void cancel(long id) {
            attempt.next(new WireWriter(16)
                    .message(2, request -> request.varint(1, id))
                    .toBytes());
        }

        private void close() {
            if (!closed) {
                closed = true;
                open.remove(this);
                streams.remove(this);
                timer.cancel();
                attempt.cancelled();
            }
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Bytes message) {
            serial.execute(() -> {
                try {
                    received(message);
                } catch (WireFormatException e) {
                    end(Errors.status(e));
                }
            });
        }

        private void received(Bytes message) {
            long id = WireReader.findNumber(2, message);
            if (WireReader.findNumber(3, message) != 0) {
                creationEnded(id, message);
                return;
            }
            if (id == ALL_WATCHES) {
                List.copyOf(created.values()).forEach(watcher -> deliver(watcher, message));
                end(new RpcException(StatusCode.CANCELED, RESUME));
                return;
            }
            var watcher = created.get(id);
            if (watcher != null && watcher.responses.isReady()) {
                deliver(watcher, message);
            } else if (watcher != null) {
                resume(watcher);
            }
        }

        private void creationEnded(long id, Bytes message) {
            var watcher = creating;
            creating = null;
            timer.cancel();
            boolean rejected = WireReader.findNumber(4, message) != 0;
            if (watcher != null && pending.contains(watcher)) {
                deliver(watcher, message);
                pending.remove(watcher);
                if (!rejected) {
                    watcher.id = id;
                    created.put(id, watcher);
                }
            } else if (!rejected) {
                cancel(id);
            }

            if (rejected && attempt.refused(new RpcException(StatusCode.CANCELED, WireReader.findText(6, message)))) {
                retire(new RpcException(StatusCode.CANCELED, RESUME));
            }
            createNext();
        }

        private void deliver(Watcher watcher, Bytes message) {
            history.observe(watcher.sent, message, false);
            watcher.responses.send(message);
        }

        @Override
        public void complete() {
            fail(new RpcException(StatusCode.UNAVAILABLE, "the server closed the stream"));
        }

        @Override
        public void fail(RpcException reason) {
            serial.execute(() -> end(reason));
        }

        private void end(RpcException reason) {
            var all = new ArrayList<>(created.values());
            all.addAll(pending);
            created.clear();
            pending.clear();
            close();
            all.forEach(watcher -> watcher.responses.fail(reason));
        }
    }
}
