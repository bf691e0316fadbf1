// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/**
 * Watches several ranges with one watcher that spans all of them. A member sends the events of one watcher in order,
 * but does not synchronize several watchers. With a single one, the changes of a revision stay together, and one
 * revision is enough to continue.
 */
record WatchedKeys(List<KeyRange> keys, KeyRange span) {
    private static final Bytes OPEN = Bytes.of((byte) 0);

    static WatchedKeys of(WatchRequest request) {
        var keys = request.keys();
        if (keys.size() == 1) {
            return new WatchedKeys(keys, keys.get(0));
        }
        var first = keys.get(0).key();
        var end = end(keys.get(0));
        for (var range : keys) {
            first = first.compareTo(range.key()) <= 0 ? first : range.key();
            end = later(end, end(range));
        }
        return new WatchedKeys(keys, new KeyRange(first, end));
    }

    /** Returns the first key after the range, or {@link #OPEN} if the range has no end. */
    private static Bytes end(KeyRange range) {
        return range.isSingle() ? range.key().concat(OPEN) : range.rangeEnd();
    }

    private static Bytes later(Bytes end, Bytes other) {
        if (end.equals(OPEN) || other.equals(OPEN)) {
            return OPEN;
        }
        return end.compareTo(other) >= 0 ? end : other;
    }

    /** Returns the events in the requested ranges, by revision. */
    SortedMap<Long, List<KeyEvent>> select(List<KeyEvent> events) {
        var byRevision = new TreeMap<Long, List<KeyEvent>>();
        for (var event : events) {
            if (keys.size() == 1
                    || keys.stream()
                            .anyMatch(range -> range.contains(event.entry().key()))) {
                byRevision
                        .computeIfAbsent(event.entry().modRevision(), revision -> new ArrayList<>(1))
                        .add(event);
            }
        }
        return byRevision;
    }
}
