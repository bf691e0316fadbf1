// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.StoredRevision;
import org.kvorum.bytes.Bytes;

/**
 * Matches the events of one round with the watchers. Reused for every round; the results are stored in the watchers.
 */
final class EventMatcher {
    /**
     * The most selections of a round beyond one for each event. Watchers of different ranges share none, so they could
     * need one for each watcher and event. Above the limit, the events of a watcher are only selected when they are
     * sent.
     */
    private static final int SELECTIONS_MAX = 100_000;

    /** The memory of a round is divided among at most this many watchers, so that messages do not get tiny. */
    private static final int SHARES_MAX = 16;

    private final KvStore store;
    private final long roundBytesMax;
    private final List<Watcher> matched = new ArrayList<>();
    private Selection none;
    private KvEvent event;
    private int index;
    private List<KvEvent> events = List.of();
    private long selectionsLeft;
    private long visits;

    /** The result of {@link #locate} while that runs. */
    private @Nullable Map<Watcher, Span> located;

    EventMatcher(KvStore store, long roundBytesMax) {
        this.roundBytesMax = roundBytesMax;
        this.store = store;
        this.none = Selection.none(new EventSet(store, List.of(), 0));
        this.event = KvEvent.delete(Bytes.EMPTY, 0);
    }

    /** Returns the watchers that receive any of the events, each with its selection. Valid until the next round. */
    List<Watcher> match(WatcherIndex watchers, List<KvEvent> events) {
        var _ = match(watchers, events, events.size(), 0);
        return matched;
    }

    /**
     * Gives the watchers their selections from the first revisions, and returns how many events those have.
     *
     * @param eventsMin so many events are matched at any cost
     * @param visitsMax further revisions are left out once events have met their watchers so often
     */
    int match(WatcherIndex watchers, List<KvEvent> events, int eventsMin, long visitsMax) {
        matched.clear();
        visits = 0;
        this.events = events;
        selectionsLeft = (long) SELECTIONS_MAX + events.size();
        none = Selection.none(new EventSet(store, events, roundBytesMax));
        for (int i = 0; i < events.size(); i++) {
            if (i >= eventsMin && visits > visitsMax && events.get(i).modRevision() != event.modRevision()) {
                this.events = events.subList(0, i);
                break;
            }
            index = i;
            event = events.get(i);
            watchers.visit(event.key(), this);
        }
        return this.events.size();
    }

    /**
     * Returns the watchers that receive any event of a revision that is too large for memory, each with the positions
     * of its events.
     *
     * @throws org.kvorum.api.kv.CompactedException if the revision is compacted
     */
    Map<Watcher, Span> locate(WatcherIndex watchers, StoredRevision stored) {
        var spans = new LinkedHashMap<Watcher, Span>();
        located = spans;
        try {
            stored.read(Span.ALL.from(), Span.ALL.to(), (position, found) -> {
                index = position;
                event = found;
                watchers.visit(found.key(), this);
                return true;
            });
        } finally {
            located = null;
        }
        return spans;
    }

    /** Called by the index for every watcher of the event's key. */
    void add(Watcher watcher) {
        visits++;
        if (!watcher.wants(event)) {
            return;
        }
        if (located != null) {
            located.merge(watcher, new Span(index, index + 1), (first, last) -> new Span(first.from(), last.to()));
            return;
        }
        var selected = watcher.selection;
        if (selected == null) {
            matched.add(watcher);
            selected = none;
        }
        if (selectionsLeft < 0) {
            watcher.selection = none;
            return;
        }
        selectionsLeft -= selected.isFollowedBy(index) ? 0 : 1;
        watcher.selection = selected.plus(index);
    }

    /**
     * Returns the events for the watcher that fit into this round, and clears its selection. Returns {@code null} if
     * the watcher must wait for another round.
     */
    @Nullable
    Delivery take(Watcher watcher) {
        var selected = watcher.selection;
        if (selected == null) {
            throw new AssertionError("nothing was selected for watcher " + watcher.id);
        }
        watcher.selection = null;
        if (selectionsLeft < 0) {
            if (none.isRoundFull()) {
                return null;
            }
            selected = none.unshared();
            for (int i = 0; i < events.size(); i++) {
                if (watcher.wants(events.get(i))
                        && watcher.range.contains(events.get(i).key())) {
                    selected = selected.plus(i);
                }
            }
        }
        return selected.delivery(watcher.prevKv, roundBytesMax / Math.min(matched.size(), SHARES_MAX));
    }
}
