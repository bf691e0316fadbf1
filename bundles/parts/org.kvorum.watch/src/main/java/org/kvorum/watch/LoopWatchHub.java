// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.CompactedException;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchOptions;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.bytes.KeyRange;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;

/**
 * All watchers of a member, on one loop.
 *
 * <p>The feed delivers the store's changes in order. All synced watchers have received their events up to the revision
 * {@link #processed}. A watcher is lagging if its stream is not ready, or if it starts in the past. A lagging watcher
 * has its own next revision; {@link CatchUp} sends it the missed events from the recent changes or from the store,
 * between slices of the live feed. So a slow stream does not delay others and needs almost no memory.
 *
 * <p>The division into synced and lagging watchers follows etcd's watchable store.
 */
final class LoopWatchHub implements WatchHub {
    private static final int SLICE_CHANGES_MAX = 128;
    private static final long SLICE_BYTES_MAX = 8L << 20;
    private static final long ROUND_BYTES_MAX = 4L << 20;
    private static final int GAP_EVENTS_MAX = 1000;

    private final KvStore store;
    private final WatchOptions options;
    private final RandomGenerator random;
    private final EventLoop loop;
    private final CounterSeries events;
    private final ChangeFeed feed;
    private final DroppedRevisions dropped;
    private final ArrayDeque<Change> backlog = new ArrayDeque<>();
    private final WatcherIndex synced;
    private final RecentChanges recent;
    private final EventMatcher matching;
    private final CatchUp catchUp;
    private final OpenRevisions revisions;
    private final LoadedMessages loaded = new LoadedMessages();
    private final Set<HubStream> streams = new LinkedHashSet<>();
    private final Set<HubStream> laggards = new LinkedHashSet<>();

    /** The watchers that lag since a large revision reached their stream. A compaction waits until they catch up. */
    private final Set<Watcher> heldUp = new HashSet<>();

    private final List<HubStream> unflushed = new ArrayList<>();
    private final ArrayDeque<ProgressRequest> progressRequests = new ArrayDeque<>();
    private final AtomicInteger streamCount = new AtomicInteger();
    private final AtomicInteger watcherCount = new AtomicInteger();
    private final AtomicInteger slowCount = new AtomicInteger();
    /** Whether permissions have changed since the last check. */
    private final AtomicBoolean accessChanged = new AtomicBoolean();

    /** After messages of this size, the sinks are flushed and queried again, because they share their memory. */
    private final long roundBytesMax;

    private volatile boolean closed;
    private long processed;
    private long reportedRevision;
    private long round;
    private long roundBytes;
    private long sliceBytes;
    private boolean drainAgain;

    private LoopWatchHub(
            KvStore store,
            WatchOptions options,
            RandomGenerator random,
            EventLoop loop,
            HubLimits limits,
            CounterSeries events) {
        this.events = events;
        this.roundBytesMax = Math.min(ROUND_BYTES_MAX, limits.roundBytesMax() / 4);
        this.store = store;
        this.dropped = new DroppedRevisions(store);
        this.revisions = new OpenRevisions(dropped);
        this.options = options;
        this.random = random;
        this.loop = loop;
        this.processed = store.revision();
        this.reportedRevision = processed;
        // The trees need many random numbers, which need not be secure: use a fast generator.
        var weights = new SplittableRandom(random.nextLong());
        this.synced = new WatcherIndex(weights);
        this.recent = new RecentChanges(limits, processed);
        this.matching = new EventMatcher(store, limits.roundBytesMax());
        this.feed = new ChangeFeed(limits, processed, dropped, () -> 0 < streamCount.get(), () -> run(this::drain));
        this.catchUp = new CatchUp(this, store, dropped, recent, weights, matching);
    }

    static LoopWatchHub open(
            KvStore store,
            WatchOptions options,
            RandomGenerator random,
            EventLoop loop,
            HubLimits limits,
            CounterSeries events) {
        var hub = new LoopWatchHub(store, options, random, loop, limits, events);
        store.addListener(hub.feed);
        // include revisions that were published between the hub's creation and this registration
        hub.feed.missed(store.revision());
        return hub;
    }

    @Override
    public WatchStream open(WatchSink sink) {
        long interval = options.progressNotifyInterval().toNanos();
        // Vary the interval, so that streams opened together do not send progress at the same time.
        var stream = new HubStream(this, sink, Duration.ofNanos(interval + random.nextLong(interval / 10 + 1)));
        run(() -> {
            boolean first = streams.isEmpty();
            streams.add(stream);
            streamCount.incrementAndGet();
            if (first) {
                skipUnheard();
            }
            drain();
        });
        return stream;
    }

    /** Continues at the current revision, because the feed has dropped the changes that no stream could receive. */
    private void skipUnheard() {
        backlog.clear();
        reportedRevision = feed.take().reportedRevision();
        processed = Math.max(processed, reportedRevision);
        recent.clear(processed);
    }

    @Override
    public void accessChanged() {
        accessChanged.set(true);
        run(this::checkAccess);
    }

    private void checkAccess() {
        if (accessChanged.getAndSet(false)) {
            List.copyOf(streams).forEach(HubStream::checkAccess);
        }
    }

    /** Returns the reason if the caller may not watch the keys. */
    String refusal(Caller caller, KeyRange keys) {
        return options.access().refusal(caller, keys);
    }

    boolean hasLoginEnded(Caller caller) {
        return options.access().hasLoginEnded(caller);
    }

    @Override
    public Counts counts() {
        return new Counts(streamCount.get(), watcherCount.get(), slowCount.get(), pendingEvents());
    }

    private long pendingEvents() {
        // Without streams, no event is pending.
        return streamCount.get() == 0 ? 0 : feed.waitingEvents();
    }

    @Override
    public void close() {
        store.removeListener(feed);
        closed = true;
        revisions.close();
        dropped.release(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Runs a task on the loop, then flushes the messages it has sent. */
    void run(Runnable task) {
        loop.execute(() -> runNow(task));
    }

    Cancellable schedule(Duration delay, Runnable task) {
        return loop.schedule(delay, () -> runNow(task));
    }

    private void runNow(Runnable task) {
        if (closed) {
            return;
        }
        task.run();
        flush();
    }

    private void flush() {
        roundBytes = 0;
        for (int i = 0; i < unflushed.size(); i++) {
            unflushed.get(i).flush();
        }
        unflushed.clear();
    }

    private void drain() {
        drainAgain = false;
        if (streams.isEmpty()) {
            // the first stream will continue at the revision of that time
            dropped.release(feed.take().reportedRevision(), Long.MAX_VALUE);
            backlog.clear();
            return;
        }
        sliceBytes = 0;
        int changes = 0;
        int done;
        do {
            if (backlog.isEmpty()) {
                var taken = feed.take();
                backlog.addAll(taken.changes());
                reportedRevision = taken.reportedRevision();
                // Check after taking the changes: those that came after a change of permissions must not reach callers
                // that have lost theirs.
                checkAccess();
            }
            done = step();
            changes += done;
        } while (done > 0 && changes < SLICE_CHANGES_MAX && sliceBytes < SLICE_BYTES_MAX);
        releaseDropped();
        answerProgressRequests();
        if (done > 0 && !drainAgain) {
            drainAgain = true;
            run(this::drain);
        }
    }

    private void releaseDropped() {
        // Once a compaction has given up on a watcher, the later ones would wait for it in vain.
        heldUp.removeIf(watcher -> !dropped.includes(watcher.nextRevision));
        long needed = Long.MAX_VALUE;
        for (var watcher : heldUp) {
            needed = Math.min(needed, watcher.nextRevision);
        }
        dropped.release(processed, needed);
    }

    /** Processes the next change, or some changes that the feed had dropped; returns their number. */
    private int step() {
        var head = backlog.peek();
        if (head != null && head.revision() <= processed + 1) {
            backlog.remove();
            if (head.revision() > processed) {
                deliver(head);
            }
            return 1;
        }
        long until = head == null ? reportedRevision : head.revision() - 1;
        return processed < until ? fillGap(until) : 0;
    }

    private int fillGap(long until) {
        try {
            var history = dropped.history(processed + 1, until, GAP_EVENTS_MAX);
            if (history.lastRevision() == processed) {
                deliverLarge(processed + 1);
                return SLICE_CHANGES_MAX;
            }
            int changes = 0;
            for (int from = 0; from < history.events().size(); changes++) {
                int to = endOfRevision(history.events(), from);
                var events = List.copyOf(history.events().subList(from, to));
                deliver(new Change(events.get(0).modRevision(), events));
                from = to;
            }
            processed = history.lastRevision();
            return Math.max(1, changes);
        } catch (CompactedException e) {
            // A snapshot has skipped these revisions, or the compaction has waited too long for the hub. Treat all
            // watchers as lagging; CatchUp then finds those whose events are compacted.
            streams.forEach(stream -> stream.watchers().forEach(watcher -> lag(watcher, processed + 1)));
            processed = until;
            recent.clear(until);
            return 1;
        }
    }

    private static int endOfRevision(List<KvEvent> events, int from) {
        int to = from + 1;
        while (to < events.size()
                && events.get(to).modRevision() == events.get(from).modRevision()) {
            to++;
        }
        return to;
    }

    private void deliver(Change change) {
        nextRound();
        var matched = matching.match(synced, change.events());
        for (int i = 0; i < matched.size(); i++) {
            var watcher = matched.get(i);
            var delivery = watcher.stream.accepts() ? matching.take(watcher) : null;
            if (delivery == null) {
                watcher.selection = null;
                watcher.stream.delay(watcher, change.revision());
                if (watcher.stream.isSendingLarge()) {
                    heldUp.add(watcher);
                }
            } else {
                watcher.stream.send(watcher, delivery);
            }
        }
        processed = change.revision();
        recent.add(change);
    }

    /** Delivers a revision that is too large for memory. */
    private void deliverLarge(long revision) {
        try (var shared = openRevision(revision)) {
            matching.locate(synced, shared.stored).forEach((watcher, span) -> {
                watcher.stream.sendLarge(watcher, shared, span);
                heldUp.add(watcher);
            });
        }
        processed = revision;
        recent.clear(revision);
    }

    OpenRevisions.Shared openRevision(long revision) {
        return revisions.open(revision);
    }

    /** Returns whether the next events of a lagging watcher can be read although they are compacted. */
    boolean holdsEventsOf(Watcher watcher) {
        return heldUp.contains(watcher) && dropped.includes(watcher.nextRevision);
    }

    LoadedMessages loaded() {
        return loaded;
    }

    long round() {
        return round;
    }

    void nextRound() {
        round++;
    }

    /** Adds a new watcher. */
    void admit(Watcher watcher, long current) {
        watcherCount.incrementAndGet();
        watcher.nextRevision = watcher.startRevision == 0 ? current + 1 : watcher.startRevision;
        sync(watcher);
        if (watcher.nextRevision <= processed) {
            lag(watcher, watcher.nextRevision);
        }
    }

    /** Takes a watcher out of the live feed, if it is there. */
    void lag(Watcher watcher, long nextRevision) {
        if (watcher.state == Watcher.State.SYNCED) {
            dismiss(watcher);
            watcher.state = Watcher.State.LAGGING;
            watcher.nextRevision = Math.max(watcher.nextRevision, nextRevision);
            watcher.stream.addLagging(watcher);
            laggards.add(watcher.stream);
            slowCount.incrementAndGet();
            scheduleCatchUp();
        }
    }

    /** Adds a watcher that has caught up to the live feed. */
    void sync(Watcher watcher) {
        dismiss(watcher);
        watcher.state = Watcher.State.SYNCED;
        synced.add(watcher);
    }

    /** Removes a watcher from the live feed or from the lagging ones. */
    void dismiss(Watcher watcher) {
        switch (watcher.state) {
            case SYNCED -> synced.remove(watcher);
            case LAGGING -> {
                watcher.stream.removeLagging(watcher);
                if (!watcher.stream.isLagging()) {
                    laggards.remove(watcher.stream);
                }
                slowCount.decrementAndGet();
                if (heldUp.remove(watcher) && heldUp.isEmpty()) {
                    releaseDropped();
                }
            }
            case ENDED -> {}
        }
        watcher.state = Watcher.State.ENDED;
    }

    void scheduleCatchUp() {
        if (catchUp.begin()) {
            run(this::catchUpNow);
        }
    }

    private void catchUpNow() {
        catchUp.pass(laggards, processed);
        // The sinks are ready or not only after the flush, so check them in the next task.
        run(() -> {
            if (laggards.stream().anyMatch(HubStream::isReady)) {
                scheduleCatchUp();
            }
        });
    }

    void progressRequested(HubStream stream) {
        queueProgress(stream);
        answerProgressRequests();
    }

    void queueProgress(HubStream stream) {
        progressRequests.add(new ProgressRequest(stream, store.revision()));
    }

    /**
     * Responds to progress requests. A response must not be older than a revision that the client may have read, so it
     * waits until the feed has reached that revision.
     */
    private void answerProgressRequests() {
        for (var first = progressRequests.peek();
                first != null && first.revision() <= processed;
                first = progressRequests.peek()) {
            progressRequests.remove();
            first.stream().progress(processed);
        }
    }

    long processedRevision() {
        return processed;
    }

    /** Returns the store's revision, which may be ahead of the processed one. */
    long currentRevision() {
        return Math.max(processed, store.revision());
    }

    int messageBytesMax() {
        return options.messageBytesMax();
    }

    void sent(int count, int bytes) {
        events.add(count);
        sliceBytes += bytes;
        roundBytes += bytes;
        if (roundBytes >= roundBytesMax) {
            flush();
            nextRound();
        }
    }

    void unflushed(HubStream stream) {
        unflushed.add(stream);
    }

    void watcherGone() {
        watcherCount.decrementAndGet();
    }

    void streamGone(HubStream stream) {
        if (streams.remove(stream)) {
            streamCount.decrementAndGet();
        }
        if (streams.isEmpty()) {
            recent.clear(processed);
        }
    }

    private record ProgressRequest(HubStream stream, long revision) {}
}
