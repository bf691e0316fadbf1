// SPDX-License-Identifier: Apache-2.0
package org.kvorum.concurrent;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue that serves its groups round-robin, and within a group its owners. So an owner with many items delays others
 * by one item only. Thread-safe.
 */
public final class FairQueue<T> {
    private final int waitingMax;

    /** The next one is the first. There are no empty entries. */
    private final Map<Object, Map<Object, Deque<T>>> groups = new LinkedHashMap<>();

    private int waiting;

    public FairQueue(int waitingMax) {
        this.waitingMax = waitingMax;
    }

    /**
     * Adds an item. If too many wait, removes and returns the newest one of the group and owner that have the most;
     * otherwise {@code null}.
     */
    public synchronized @Nullable T add(Object group, Object owner, T item) {
        groups.computeIfAbsent(group, absent -> new LinkedHashMap<>())
                .computeIfAbsent(owner, absent -> new ArrayDeque<>())
                .add(item);
        if (++waiting <= waitingMax) {
            return null;
        }
        var owners = Collections.max(
                groups.values(),
                Comparator.comparingInt(
                        all -> all.values().stream().mapToInt(Deque::size).sum()));
        var refused = Collections.max(owners.values(), Comparator.comparingInt(Deque::size))
                .removeLast();
        owners.values().removeIf(Deque::isEmpty);
        groups.values().removeIf(Map::isEmpty);
        waiting--;
        return refused;
    }

    /** Removes and returns the items that match. */
    public synchronized List<T> removeAll(Predicate<T> filter) {
        var removed = new ArrayList<T>();
        for (var owners : groups.values()) {
            owners.values().forEach(items -> items.removeIf(item -> filter.test(item) && removed.add(item)));
            owners.values().removeIf(Deque::isEmpty);
        }
        groups.values().removeIf(Map::isEmpty);
        waiting -= removed.size();
        return removed;
    }

    /** Removes the next item; {@code null} if none waits. */
    public synchronized @Nullable T poll() {
        if (groups.isEmpty()) {
            return null;
        }
        var group = groups.keySet().iterator().next();
        var owners = Objects.requireNonNull(groups.remove(group));
        var owner = owners.keySet().iterator().next();
        var items = Objects.requireNonNull(owners.remove(owner));
        var item = items.remove();
        if (!items.isEmpty()) {
            owners.put(owner, items);
        }
        if (!owners.isEmpty()) {
            groups.put(group, owners);
        }
        waiting--;
        return item;
    }
}
