// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.ResumingWatch;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.rpc.WatchResponse;
import org.kvorum.client.rpc.WatchSource;

/**
 * Watches each range of a request separately, and reports them as one watch. A revision is reported when every range
 * has reached it, by an event or by a progress notification. All state belongs to the serial executor.
 */
final class MergedWatch {
    /** A member ignores a progress request while the watcher is catching up. */
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(100);

    /**
     * After so many intervals without progress, a warning is logged. The cause may be an outage, so the watch stays.
     */
    private static final int STALLED_INTERVALS = 300;

    private final List<Part> parts = new ArrayList<>();
    private final SerialExecutor serial;
    private final ClientRuntime runtime;
    private final ResumingWatch.Listener listener;

    /** All changes up to this revision were reported, or are before the start. */
    private long reported;

    private long intervals;
    private boolean timerRuns;
    private boolean closed;

    MergedWatch(
            WatchSource source,
            WatchRequest request,
            SerialExecutor serial,
            ClientRuntime runtime,
            ResumingWatch.Listener listener) {
        this.serial = serial;
        this.runtime = runtime;
        this.listener = listener;
        this.reported = request.startRevision() - 1;
        request.keys().forEach(range -> parts.add(new Part(source.unshared(), range, request)));
        parts.forEach(part -> part.watch.start());
    }

    void close() {
        closed = true;
        parts.forEach(part -> part.watch.close());
    }

    private void report(boolean created, List<KeyEvent> events) {
        listener.received(new WatchResponse(Bytes.EMPTY, 0, reported, created, false, 0, "", events));
    }

    private void merge() {
        long complete = parts.stream().mapToLong(part -> part.reached).min().orElseThrow();
        var events = new ArrayList<KeyEvent>();
        for (var part : parts) {
            while (!part.waiting.isEmpty() && part.waiting.element().entry().modRevision() <= complete) {
                events.add(part.waiting.remove());
            }
            if (part.waiting.isEmpty() && !part.ready) {
                part.ready = true;
                part.watch.ready();
            }
        }
        if (complete > reported) {
            events.removeIf(event -> event.entry().modRevision() <= reported);
            events.sort(Comparator.comparingLong(event -> event.entry().modRevision()));
            reported = complete;
            intervals = 0;
            report(false, events);
        }
    }

    private void requestProgress() {
        if (closed || runtime.closed().isPresent() || parts.stream().allMatch(part -> part.waiting.isEmpty())) {
            return;
        }
        parts.stream().filter(part -> part.waiting.isEmpty()).forEach(part -> part.watch.requestProgress());
        if (!timerRuns) {
            timerRuns = true;
            if (++intervals == STALLED_INTERVALS) {
                Errors.log(
                        "a watch of several ranges is stalled after revision " + reported,
                        new KvorumException(
                                StatusCode.UNAVAILABLE,
                                "its progress requests get no response; check the cluster, or use one watch per range"
                                        + " behind etcd's gRPC proxy"));
            }
            var unused = runtime.schedule(
                    PROGRESS_INTERVAL,
                    () -> serial.execute(() -> {
                        timerRuns = false;
                        requestProgress();
                    }));
        }
    }

    /** The watch of one range. While its events wait for the other ranges, the member is slowed down. */
    private final class Part implements ResumingWatch.Listener {
        private final List<Part> earlier = List.copyOf(parts);
        private final Queue<KeyEvent> waiting = new ArrayDeque<>();
        private final KeyRange range;
        private final ResumingWatch watch;
        private long reached = reported;
        private boolean created;
        private volatile boolean ready = true;

        Part(WatchSource source, KeyRange range, WatchRequest request) {
            this.range = range;
            this.watch = new ResumingWatch(source, ResumingWatch.request(range, request), serial, this);
        }

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void received(WatchResponse response) {
            if (response.canceled() || response.compactRevision() > 0) {
                close();
                listener.received(response);
                return;
            }
            record(response);
            if (parts.stream().allMatch(part -> part.created)) {
                if (response.created()) {
                    report(true, List.of());
                }
                if (!closed) {
                    merge();
                }
                if (response.created() || !response.events().isEmpty()) {
                    requestProgress();
                }
            }
        }

        private void record(WatchResponse response) {
            if (response.created()) {
                created = true;
                // Without a start revision, the watch begins where its last range does.
                if (reached < 0) {
                    reached = response.revision();
                    reported = Math.max(reported, reached);
                }
            } else if (response.events().isEmpty()) {
                reached = Math.max(reached, response.revision());
            }
            for (var event : response.events()) {
                reached = event.entry().modRevision();
                if (earlier.stream()
                        .noneMatch(part -> part.range.contains(event.entry().key()))) {
                    waiting.add(event);
                    ready = false;
                }
            }
        }

        @Override
        public void ended(KvorumException reason) {
            close();
            listener.ended(reason);
        }
    }
}
