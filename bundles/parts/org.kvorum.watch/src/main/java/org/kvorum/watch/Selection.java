// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.watch.WatchMessage;

/**
 * A list of events from a set, as a node of a tree with an empty root. Adding the same events returns the same object,
 * so that watchers of the same events share one list and one encoding.
 */
final class Selection {

    private final EventSet set;

    @Nullable
    private final Selection shorter;

    private final int last;
    private final int size;

    @Nullable
    private Selection longer;

    @Nullable
    private Map<Integer, Selection> others;

    @Nullable
    private Delivery plain;

    @Nullable
    private Delivery withPrevious;

    private Selection(EventSet set, @Nullable Selection shorter, int last, int size) {
        this.set = set;
        this.shorter = shorter;
        this.last = last;
        this.size = size;
    }

    static Selection none(EventSet set) {
        return new Selection(set, null, -1, 0);
    }

    /** See {@link EventSet#isFull}. */
    boolean isRoundFull() {
        return set.isFull();
    }

    /** Returns the root of another tree for the same events. */
    Selection unshared() {
        return none(set);
    }

    /** Returns whether the last call of {@link #plus} has added this event. */
    boolean isFollowedBy(int event) {
        return longer != null && longer.last == event;
    }

    /** Returns the selection with one more event. */
    Selection plus(int event) {
        var found = longer;
        if (found != null && found.last == event) {
            return found;
        }
        if (found != null) {
            if (others == null) {
                others = new HashMap<>();
            }
            others.put(found.last, found);
        }
        found = others == null ? null : others.get(event);
        if (found == null) {
            found = new Selection(set, this, event, size + 1);
        }
        longer = found;
        return found;
    }

    /**
     * Returns the events of as many whole revisions as fit. A single event always fits.
     *
     * @param bytesMax the same for all calls
     * @return {@code null} if they are not collected yet, and the round is full
     */
    @Nullable
    Delivery delivery(boolean prevKv, long bytesMax) {
        var made = prevKv ? withPrevious : plain;
        if (made == null && !set.isFull()) {
            made = collect(prevKv, bytesMax);
            set.count(made);
            if (prevKv) {
                withPrevious = made;
            } else {
                plain = made;
            }
        }
        return made;
    }

    private Delivery collect(boolean prevKv, long bytesMax) {
        var indexes = new int[size];
        for (var each = this; each != null && each.size > 0; each = each.shorter) {
            indexes[each.size - 1] = each.last;
        }
        var events = new ArrayList<WatchMessage.Event>(size);
        long bytes = 0;
        for (int index : indexes) {
            var event = new WatchMessage.Event(set.event(index), prevKv ? set.previous(index) : null);
            bytes += Delivery.fieldBytes(event);
            if (bytes > bytesMax && !events.isEmpty()) {
                long omitted = event.event().modRevision();
                events.removeIf(taken -> taken.event().modRevision() == omitted);
                events.trimToSize();
                return Delivery.of(events, omitted);
            }
            events.add(event);
        }
        return Delivery.of(events, Delivery.COMPLETE);
    }
}
