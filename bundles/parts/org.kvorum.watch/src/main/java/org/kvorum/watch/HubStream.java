// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.kv.CompactedException;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.HeapArrays;
import org.kvorum.concurrent.Cancellable;

/** The watchers of one stream. Public methods only enqueue tasks; all other methods run on the hub's loop. */
final class HubStream implements WatchStream {
    /** The estimated size of a response's fields other than its events. */
    static final int MESSAGE_OVERHEAD_BYTES = 64;

    /**
     * etcd sends each live revision by itself, so merged ones must stay well below the 4 MiB that many clients accept.
     */
    private static final int MERGED_BYTES_MAX = 1 << 20;

    /** The objects of a watcher and of its place in the index, approximately. */
    private static final int WATCHER_BYTES = 320;

    /** The objects of a request that waits for the loop, approximately. */
    static final int REQUEST_BYTES = 192;

    /** So many waiting requests are not counted, so that a stream can cancel its watchers when memory is short. */
    private static final int FREE_REQUESTS = 8;

    private static final String NO_MEMORY =
            "etcdserver: not enough memory for another watcher: cancel others, or try again later";

    private static final KeyRange NO_KEYS = KeyRange.single(Bytes.EMPTY);
    private static final long NO_WATCHER = -1;

    private final LoopWatchHub hub;
    private final WatchSink sink;
    private final LargeDeliveries large;
    private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
    private final List<Watcher> lagging = new ArrayList<>();
    private final Duration progressInterval;
    private final AtomicInteger waitingRequests = new AtomicInteger();

    /** How many watchers start at each revision, so that a progress request need not look at all of them. */
    private final NavigableMap<Long, Integer> starts = new TreeMap<>();

    /** The number of watchers that have ended at a compaction, and are not cancelled yet. */
    private int compactedCount;

    /** Whether the hub has delayed a watcher since all were last synced. */
    private boolean delayed;

    private volatile boolean closed;
    private long nextId;

    /** The revision at which the last watcher was created. */
    private long createRevision;

    private boolean progressOwed;
    private boolean unflushed;
    private long round;
    private boolean accepting;

    /** Whether the sink takes messages of any length in this round. */
    private boolean unlimited;

    /** The length of the message that waits for the sink's memory; 0 if there is none. */
    private long waitingBytes;

    @Nullable
    private Cancellable progressTimer;

    HubStream(LoopWatchHub hub, WatchSink sink, Duration progressInterval) {
        this.hub = hub;
        this.sink = sink;
        this.large = new LargeDeliveries(hub, this, sink);
        this.progressInterval = progressInterval;
    }

    @Override
    public void create(WatchCreate request) {
        var range = request.keys();
        // Check the login immediately. When the loop gets to the request, any change of a user or role has made it look
        // outdated.
        var refusal = hub.refusal(request.caller(), range);
        if (refusal.isEmpty() && !sink.hold(bytes(range))) {
            refusal = NO_MEMORY;
        }
        submit(request, refusal);
    }

    /** Passes a request to the loop, with the reason to reject it if there is one. */
    private void submit(WatchCreate request, String reason) {
        var range = request.keys();
        // The keys may be parts of a much larger message, which must not stay in memory.
        var kept = new WatchCreate(
                reason.isEmpty()
                        ? new KeyRange(range.key().compact(), range.rangeEnd().compact())
                        : NO_KEYS,
                request.startRevision(),
                request.progressNotify(),
                request.noPut(),
                request.noDelete(),
                request.prevKv(),
                request.watchId(),
                request.fragment(),
                reason.isEmpty() ? request.caller().in(null) : Caller.unknown());
        enqueue(() -> {
            if (!createNow(kept, reason) && reason.isEmpty()) {
                sink.hold(-bytes(kept.range()));
            }
        });
    }

    static long bytes(KeyRange range) {
        return WATCHER_BYTES
                + HeapArrays.bytes(range.key().length())
                + HeapArrays.bytes(range.rangeEnd().length());
    }

    /**
     * Passes a request of the client to the loop. Ends the stream if its requests arrive faster than they are handled,
     * and there is no memory for them.
     */
    private void enqueue(Runnable request) {
        if (closed) {
            return;
        }
        boolean counted = waitingRequests.incrementAndGet() > FREE_REQUESTS;
        if (counted && !sink.hold(REQUEST_BYTES)) {
            close();
            hub.run(sink::ended);
            return;
        }
        hub.run(() -> {
            waitingRequests.decrementAndGet();
            if (counted) {
                sink.hold(-REQUEST_BYTES);
            }
            request.run();
        });
    }

    @Override
    public void refuse(WatchCreate request, String reason) {
        submit(request, reason);
    }

    @Override
    public void cancel(long watchId) {
        enqueue(() -> cancelNow(watchId));
    }

    @Override
    public void requestProgress() {
        enqueue(() -> hub.progressRequested(this));
    }

    @Override
    public void ready() {
        hub.run(this::readyNow);
    }

    @Override
    public void close() {
        // Set the flag immediately, so that a running delivery stops; the rest is cleaned up on the loop.
        closed = true;
        hub.run(this::closeNow);
    }

    /** Returns whether the watcher was created. */
    private boolean createNow(WatchCreate request, String refusalAtArrival) {
        if (closed) {
            return false;
        }
        var range = request.range();
        long current = hub.currentRevision();
        // The user may have lost the permission while the request waited.
        var refusal = refusalAtArrival.isEmpty() ? hub.refusal(request.caller().lasting(), range) : refusalAtArrival;
        if (request.startRevision() < 0) {
            refuse(current, "etcdserver: mvcc: required revision has been compacted");
        } else if (!refusal.isEmpty()) {
            refuse(current, refusal);
        } else if (hub.hasLoginEnded(request.caller())) {
            endWithLogin();
        } else if (range.isEmpty()) {
            refuse(current, "mvcc: watcher range is empty");
        } else if (request.watchId() != 0 && watchers.containsKey(request.watchId())) {
            refuse(current, "mvcc: duplicate watch ID provided on the WatchStream");
        } else {
            var watcher =
                    new Watcher(this, request.watchId() == 0 ? freeId() : request.watchId(), range, request, current);
            watchers.put(watcher.id, watcher);
            createRevision = current;
            starts.merge(watcher.startRevision, 1, Integer::sum);
            send(new WatchMessage(current, watcher.id, true, false, 0, "", false, List.of(), Bytes.EMPTY));
            hub.admit(watcher, current);
            if (watcher.progressNotify && progressTimer == null) {
                scheduleProgress();
            }
            return true;
        }
        return false;
    }

    private void refuse(long revision, String reason) {
        send(new WatchMessage(revision, NO_WATCHER, true, true, 0, reason, false, List.of(), Bytes.EMPTY));
    }

    private long freeId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void cancelNow(long watchId) {
        cancelNow(watchId, "");
    }

    void cancelNow(long watchId, String reason) {
        var watcher = closed ? null : watchers.remove(watchId);
        if (watcher != null) {
            compactedCount -= watcher.state == Watcher.State.ENDED ? 1 : 0;
            starts.computeIfPresent(watcher.startRevision, (revision, count) -> count == 1 ? null : count - 1);
            if (waitingBytes > 0) {
                waitingBytes = 0;
                ready();
            }
            large.release(watcher);
            hub.dismiss(watcher);
            hub.watcherGone();
            send(new WatchMessage(
                    hub.currentRevision(), watchId, false, true, 0, reason, false, List.of(), Bytes.EMPTY));
        }
    }

    /** Ends the watchers whose callers have lost their permission, and the stream if their login has ended. */
    void checkAccess() {
        for (var watcher : List.copyOf(watchers.values())) {
            var refusal = hub.refusal(watcher.caller.lasting(), watcher.range);
            if (!refusal.isEmpty()) {
                cancelNow(watcher.id, refusal);
            } else if (!closed && hub.hasLoginEnded(watcher.caller)) {
                endWithLogin();
            }
        }
    }

    /**
     * Clients log in again and resume after this status. Go's would drop a canceled watcher without an error. The
     * progress keeps a quiet watcher from resuming at a revision that is compacted.
     */
    private void endWithLogin() {
        long revision = hub.processedRevision();
        for (var watcher : watchers.values()) {
            if (hasSeen(watcher, revision)) {
                send(progressMessage(watcher.id, revision));
            }
        }
        flush();
        close();
        sink.failed(RpcException.of(ErrorCode.LOGIN_ENDED));
    }

    /** Ends a watcher whose next revision was compacted. Its id stays in use until the client cancels it. */
    void compacted(Watcher watcher, long compactRevision) {
        compactedCount++;
        hub.dismiss(watcher);
        send(new WatchMessage(0, watcher.id, false, true, compactRevision, "", false, List.of(), Bytes.EMPTY));
    }

    /** Responds to a progress request if all watchers have caught up, or as soon as delayed ones have. */
    void progress(long revision) {
        progressOwed = delayed;
        if (closed || watchers.isEmpty() || isLagging() || compactedCount > 0 || starts.lastKey() > revision) {
            return;
        }
        if (revision < Math.min(createRevision, hub.currentRevision())) {
            // The response is also for a watcher that is newer than the request.
            hub.queueProgress(this);
        } else if (isReady()) {
            send(progressMessage(NO_WATCHER, revision));
        } else {
            // Respond to all requests until then with one message. Otherwise a client that sends requests but does not
            // read could fill the memory.
            progressOwed = true;
        }
    }

    private void scheduleProgress() {
        progressTimer = hub.schedule(progressInterval, this::progressTick);
    }

    private void progressTick() {
        if (closed) {
            return;
        }
        long revision = hub.processedRevision();
        boolean wanted = false;
        for (var watcher : watchers.values()) {
            if (watcher.progressNotify) {
                wanted = true;
                if (watcher.idle && hasSeen(watcher, revision) && isReady()) {
                    send(progressMessage(watcher.id, revision));
                }
                watcher.idle = true;
            }
        }
        progressTimer = null;
        if (wanted) {
            scheduleProgress();
        }
    }

    /** A client resumes after the revision of a notification, so that must not be before the watcher's start. */
    private static boolean hasSeen(Watcher watcher, long revision) {
        long start = watcher.startRevision == 0 ? watcher.createRevision : watcher.startRevision;
        return watcher.state == Watcher.State.SYNCED && start <= revision;
    }

    private static WatchMessage progressMessage(long watchId, long revision) {
        return new WatchMessage(revision, watchId, false, false, 0, "", false, List.of(), Bytes.EMPTY);
    }

    void readyNow() {
        if (closed) {
            return;
        }
        large.ready();
        if (progressOwed) {
            hub.progressRequested(this);
        }
        if (!lagging.isEmpty()) {
            hub.scheduleCatchUp();
        }
    }

    private void closeNow() {
        if (progressTimer != null) {
            progressTimer.cancel();
        }
        for (var watcher : watchers.values()) {
            hub.dismiss(watcher);
            hub.watcherGone();
        }
        watchers.clear();
        large.close();
        hub.streamGone(this);
    }

    /** Returns whether events may be sent. The sink is queried once in each round of the hub. */
    boolean accepts() {
        if (round != hub.round()) {
            round = hub.round();
            unlimited = !closed && large.isEmpty() && sink.isReady(Long.MAX_VALUE);
            accepting = unlimited || isReady();
            waitingBytes = accepting ? 0 : waitingBytes;
        }
        return accepting;
    }

    boolean isSendingLarge() {
        return !large.isEmpty();
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns whether the sink needs no memory for earlier large messages any more. */
    boolean hasConsumed() {
        return !large.isSinkReading() && (closed || sink.isReady(0));
    }

    boolean isReady() {
        return !closed && large.isEmpty() && sink.isReady(waitingBytes);
    }

    /** Makes a watcher lagging that was synced. Progress requests wait for it. */
    void delay(Watcher watcher, long revision) {
        delayed = true;
        hub.lag(watcher, revision);
        watcher.nextRevision = revision;
    }

    /** Sends the events of a revision from the store, after this round. The watcher is lagging until they are sent. */
    void sendLarge(Watcher watcher, OpenRevisions.Shared shared, Span span) {
        delay(watcher, shared.revision);
        large.add(watcher, shared, span);
    }

    /**
     * Sends events, in several messages if they are large and the watcher allows it. If not even their first revision
     * has fit into memory, sends that from the store.
     *
     * @return the first revision that is not sent, or {@link Delivery#COMPLETE}
     */
    long send(Watcher watcher, Delivery delivery) {
        if (delivery.events().isEmpty()) {
            try (var shared = hub.openRevision(delivery.omittedRevision())) {
                sendLarge(watcher, shared, Span.ALL);
            } catch (CompactedException e) {
                compacted(watcher, e.compactRevision());
            }
            return delivery.omittedRevision();
        }
        for (var rest = delivery; rest != null; ) {
            var split = rest.splitRevisions(watcher.createRevision, unlimited ? MERGED_BYTES_MAX : 0);
            var head = split.head();
            if (!unlimited && !hasSpace(head)) {
                if (watcher.state == Watcher.State.SYNCED) {
                    delay(watcher, head.revision(0));
                }
                return head.revision(0);
            }
            sendEvents(watcher, head);
            rest = split.rest();
        }
        return delivery.omittedRevision();
    }

    /** Returns whether a sink that is short of memory takes these events. If not, the stream waits until it does. */
    private boolean hasSpace(Delivery next) {
        if (unflushed && !closed) {
            sink.flush();
        }
        int bytes = next.length() + MESSAGE_OVERHEAD_BYTES;
        accepting = sink.isReady(bytes);
        waitingBytes = accepting ? 0 : bytes;
        return accepting;
    }

    private void sendEvents(Watcher watcher, Delivery delivery) {
        long revision =
                watcher.headerRevision(delivery.revision(delivery.events().size() - 1));
        watcher.idle = false;
        var last = delivery;
        while (watcher.fragment) {
            var split = last.splitEvents(hub.messageBytesMax() - MESSAGE_OVERHEAD_BYTES);
            if (split.rest() == null) {
                break;
            }
            send(eventsMessage(watcher, revision, split.head(), true));
            last = split.rest();
        }
        send(eventsMessage(watcher, revision, last, false));
        hub.sent(delivery.events().size(), delivery.length() + MESSAGE_OVERHEAD_BYTES);
    }

    private static WatchMessage eventsMessage(Watcher watcher, long revision, Delivery part, boolean fragment) {
        return new WatchMessage(revision, watcher.id, false, false, 0, "", fragment, part.events(), part.encoded());
    }

    private void send(WatchMessage message) {
        if (closed || !large.isBegun()) {
            sendNow(message);
        } else {
            large.defer(message);
        }
    }

    void sendNow(WatchMessage message) {
        if (closed) {
            return;
        }
        sink.send(message);
        if (!unflushed) {
            unflushed = true;
            hub.unflushed(this);
        }
    }

    void flush() {
        unflushed = false;
        if (!closed) {
            sink.flush();
        }
    }

    boolean isLagging() {
        return !lagging.isEmpty();
    }

    List<Watcher> lagging() {
        return lagging;
    }

    Iterable<Watcher> watchers() {
        return watchers.values();
    }

    void addLagging(Watcher watcher) {
        watcher.laggingIndex = lagging.size();
        lagging.add(watcher);
    }

    void removeLagging(Watcher watcher) {
        var last = lagging.removeLast();
        if (last != watcher) {
            lagging.set(watcher.laggingIndex, last);
            last.laggingIndex = watcher.laggingIndex;
        }
        if (delayed && lagging.isEmpty()) {
            delayed = false;
            ready();
        }
    }
}
