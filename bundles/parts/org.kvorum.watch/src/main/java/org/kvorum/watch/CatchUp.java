// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.random.RandomGenerator;
import org.kvorum.api.kv.CompactedException;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.kv.KvStore;

/**
 * Sends missed events to lagging watchers, in passes of limited size. Watchers that miss only recent changes are served
 * from memory, all in one pass. The others share a sweep over the history in the store: it moves to higher revisions
 * and serves every watcher on its way. When there is none left above, it starts again at the lowest one. So a new
 * lagging watcher neither delays the others nor needs its own sweep.
 *
 * <pre>
 *   compacted |      store's history        |  recent changes  | live
 *                 ^w1 --sweep--> ^w2 ^w3          ^w4
 * </pre>
 */
final class CatchUp {
    private static final int PASS_EVENTS_MAX = 1000;
    private static final int PASS_EVENTS_MIN = 16;
    private static final long PASS_BYTES = 2L << 20;

    /**
     * Limits a pass with more events. Live watchers wait for it, and most streams take only a part of what it finds.
     */
    private static final int VISITS_PER_WATCHER = 8;

    private final LoopWatchHub hub;
    private final KvStore store;
    private final DroppedRevisions dropped;
    private final RecentChanges recent;
    private final RandomGenerator random;
    private final EventMatcher matching;
    private boolean scheduled;
    private long sweep;
    private int passEvents = 128;

    CatchUp(
            LoopWatchHub hub,
            KvStore store,
            DroppedRevisions dropped,
            RecentChanges recent,
            RandomGenerator random,
            EventMatcher matching) {
        this.hub = hub;
        this.store = store;
        this.dropped = dropped;
        this.recent = recent;
        this.random = random;
        this.matching = matching;
    }

    /** Marks a pass as scheduled; returns whether the caller must schedule it. */
    boolean begin() {
        boolean first = !scheduled;
        scheduled = true;
        return first;
    }

    void pass(Collection<HubStream> laggards, long processed) {
        scheduled = false;
        hub.nextRound();
        long compactRevision = store.compactRevision();
        var near = new ArrayList<Watcher>();
        var far = new ArrayList<Watcher>();
        for (var stream : List.copyOf(laggards)) {
            if (stream.accepts()) {
                for (var watcher : List.copyOf(stream.lagging())) {
                    // Events after the creation of a watcher are still delivered if they are in memory.
                    boolean kept =
                            watcher.createRevision < watcher.nextRevision && recent.first() <= watcher.nextRevision;
                    if (watcher.nextRevision < compactRevision && !kept && !hub.holdsEventsOf(watcher)) {
                        stream.compacted(watcher, compactRevision);
                    } else {
                        (watcher.nextRevision >= recent.first() ? near : far).add(watcher);
                    }
                }
            }
        }
        serveNear(near, processed);
        serveFar(far, processed);
    }

    private void serveNear(List<Watcher> near, long processed) {
        if (!near.isEmpty()) {
            var events = recent.eventsFrom(lowest(near, 0), eventsMax(near));
            var _ = serve(near, events, events.isEmpty() ? processed : lastOf(events), processed);
        }
    }

    private void serveFar(List<Watcher> far, long processed) {
        if (far.isEmpty()) {
            return;
        }
        long from = lowest(far, sweep);
        if (from == Long.MAX_VALUE) {
            from = lowest(far, 0);
        }
        KvStore.History history;
        try {
            history = dropped.history(from, processed, passEvents);
            if (history.lastRevision() < from) {
                serveLarge(far, from, processed);
                return;
            }
        } catch (CompactedException e) {
            // A compaction ran meanwhile; the next pass handles it.
            return;
        }
        adaptTo(history.events(), eventsMax(far));
        long last = history.lastRevision();
        long begin = from;
        far.removeIf(watcher -> watcher.nextRevision < begin || watcher.nextRevision > last);
        long served = serve(far, history.events(), last, processed);
        sweep = served + 1;
        if (served < last) {
            passEvents = Math.min(passEvents, PASS_EVENTS_MAX);
        }
    }

    /** Serves the watchers whose next revision is too large for memory. */
    private void serveLarge(List<Watcher> watchers, long revision, long processed) {
        sweep = revision + 1;
        watchers.removeIf(watcher -> watcher.nextRevision != revision);
        var index = new WatcherIndex(random);
        watchers.forEach(index::add);
        watchers.forEach(watcher -> watcher.bucket = null);
        try (var shared = hub.openRevision(revision)) {
            var spans = matching.locate(index, shared.stored);
            for (var watcher : watchers) {
                var span = spans.get(watcher);
                if (span == null) {
                    advance(watcher, revision + 1, processed);
                } else {
                    watcher.stream.sendLarge(watcher, shared, span);
                }
            }
        }
    }

    /**
     * Adapts the number of events in a pass: large values must not fill the memory, and small ones should not need many
     * passes.
     */
    private void adaptTo(List<KvEvent> events, int eventsMax) {
        long bytes = 0;
        for (var event : events) {
            bytes += event.encoded().length();
        }
        if (bytes > PASS_BYTES) {
            passEvents = Math.max(PASS_EVENTS_MIN, passEvents / 2);
        } else if (bytes < PASS_BYTES / 2) {
            passEvents = passEvents * 2;
        }
        passEvents = Math.min(passEvents, eventsMax);
    }

    /** Each pass indexes all its watchers, so it takes as many events. Otherwise the cost would be their product. */
    private static int eventsMax(List<Watcher> watchers) {
        return Math.max(PASS_EVENTS_MAX, watchers.size());
    }

    /** Returns the last revision of the pass, which is at most that of the events, {@code end}. */
    private long serve(List<Watcher> watchers, List<KvEvent> events, long end, long processed) {
        hub.nextRound();
        var index = new WatcherIndex(random);
        watchers.forEach(index::add);
        int count = matching.match(index, events, PASS_EVENTS_MAX, (long) VISITS_PER_WATCHER * watchers.size());
        long last = count < events.size() ? events.get(count).modRevision() - 1 : end;
        for (var watcher : watchers) {
            watcher.bucket = null;
            long next = last + 1;
            if (watcher.selection != null) {
                var delivery = watcher.stream.accepts() ? matching.take(watcher) : null;
                if (delivery == null) {
                    watcher.selection = null;
                    continue;
                }
                next = Math.min(next, watcher.stream.send(watcher, delivery));
            }
            advance(watcher, next, processed);
        }
        return last;
    }

    private void advance(Watcher watcher, long nextRevision, long processed) {
        watcher.nextRevision = Math.max(watcher.nextRevision, nextRevision);
        if (watcher.nextRevision > processed && watcher.state == Watcher.State.LAGGING) {
            hub.sync(watcher);
        }
    }

    private static long lowest(List<Watcher> watchers, long atLeast) {
        long lowest = Long.MAX_VALUE;
        for (var watcher : watchers) {
            if (watcher.nextRevision >= atLeast) {
                lowest = Math.min(lowest, watcher.nextRevision);
            }
        }
        return lowest;
    }

    private static long lastOf(List<KvEvent> events) {
        return events.getLast().modRevision();
    }
}
