// SPDX-License-Identifier: Apache-2.0
package org.kvorum.checker.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records a history while it happens. Thread-safe. Operations without a response when the history is read have an
 * unknown outcome.
 */
public final class HistoryRecorder {
    private final List<Operation> operations = new ArrayList<>();
    private final Map<Integer, Watch> watches = new TreeMap<>();
    private final Map<Integer, List<WatchMessage>> messages = new TreeMap<>();
    private final long startRevision;
    private final List<KeyValue> startKvs;

    /** Starts with an empty store. */
    public HistoryRecorder() {
        this(1, List.of());
    }

    /** Starts with a store at this revision with these keys. */
    public HistoryRecorder(long startRevision, List<KeyValue> startKvs) {
        this.startRevision = startRevision;
        this.startKvs = List.copyOf(startKvs);
    }

    /** Records a call and returns its id. */
    public synchronized int invoke(int client, long now, Request request) {
        int id = operations.size();
        operations.add(new Operation(id, client, now, Operation.NEVER, request, Outcome.UNKNOWN));
        return id;
    }

    /** Records the outcome of a call. */
    public synchronized void complete(int id, long now, Outcome outcome) {
        Operation open = operations.get(id);
        operations.set(id, new Operation(id, open.client(), open.invokedAt(), now, open.request(), outcome));
    }

    /** Records a requested watch, whose messages are ignored, and returns its id. */
    public synchronized int watch(Watch asked) {
        int id = watches.size();
        watches.put(
                id,
                new Watch(
                        id,
                        asked.client(),
                        asked.range(),
                        asked.startRevision(),
                        asked.prevKv(),
                        asked.noPut(),
                        asked.noDelete(),
                        List.of()));
        messages.put(id, new ArrayList<>());
        return id;
    }

    /** Records a message of a watch. */
    public synchronized void received(int watch, WatchMessage message) {
        List<WatchMessage> sofar = messages.get(watch);
        if (sofar == null) {
            throw new IllegalArgumentException("no watch " + watch);
        }
        sofar.add(message);
    }

    /** Returns the history recorded so far. */
    public synchronized History history() {
        var complete = new ArrayList<Watch>();
        watches.forEach((id, watch) -> complete.add(watch.withMessages(messages.getOrDefault(id, List.of()))));
        return new History(startRevision, startKvs, operations, complete);
    }
}
