// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.kv.KvStore;
import org.kvorum.bytes.Bytes;

/**
 * The events of a round. The previous pair of an event is read only if a watcher wants it. The previous pairs that are
 * kept for other watchers, and the deliveries, each have a limit in bytes.
 */
final class EventSet {
    private final KvStore store;
    private final List<KvEvent> events;
    private @Nullable Bytes @Nullable [] previous;
    private long previousBytesLeft;
    private long deliveryBytesLeft;

    EventSet(KvStore store, List<KvEvent> events, long bytesMax) {
        this.previousBytesLeft = bytesMax;
        this.deliveryBytesLeft = bytesMax;
        this.store = store;
        this.events = events;
    }

    KvEvent event(int index) {
        return events.get(index);
    }

    @Nullable
    Bytes previous(int index) {
        if (previous == null) {
            previous = new Bytes[events.size()];
        }
        var event = events.get(index);
        var pair = previous[index];
        if (pair == null && !event.created()) {
            pair = store.valueAt(event.key(), event.modRevision() - 1);
            if (pair != null && previousBytesLeft > 0) {
                previousBytesLeft -= pair.length();
                previous[index] = pair;
            }
        }
        return pair;
    }

    /** Returns whether the round may build no further delivery. */
    boolean isFull() {
        return deliveryBytesLeft < 0;
    }

    /** Counts a new delivery. */
    void count(Delivery delivery) {
        deliveryBytesLeft -= delivery.length();
    }
}
