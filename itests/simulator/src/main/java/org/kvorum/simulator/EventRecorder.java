// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.util.List;
import java.util.TreeMap;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.checker.history.HistoryRecorder;
import org.kvorum.checker.history.KeyRange;
import org.kvorum.checker.history.Watch;
import org.kvorum.checker.history.WatchMessage;

/**
 * Hears every revision on every member, and checks that all members make the same changes. Its record goes into the
 * history as a watch of all keys. So the checker knows what each revision has changed, and need not guess which of the
 * requests of unknown outcome were executed.
 */
final class EventRecorder {
    private static final int CLIENT = 900;

    private record Heard(long at, String machine, List<KvEvent> events) {}

    private final World world;
    private final TreeMap<Long, Heard> revisions = new TreeMap<>();

    EventRecorder(World world) {
        this.world = world;
    }

    /** Listens to a member that has just started. */
    void attend(Machine machine) {
        machine.process()
                .ifPresent(member ->
                        Machine.storeOf(member).addListener((revision, events) -> hear(machine, revision, events)));
    }

    private void hear(Machine machine, long revision, List<KvEvent> events) {
        if (events.isEmpty()) {
            // They are only in the store.
            return;
        }
        var first = revisions.get(revision);
        if (first == null) {
            revisions.put(revision, new Heard(world.clock().now(), machine.name(), List.copyOf(events)));
        } else if (!first.events().equals(events)) {
            world.violation(
                    "invariant",
                    machine.name() + " made " + events + " at revision " + revision + ", but " + first.machine()
                            + " made " + first.events());
        }
    }

    /** Adds the revisions after this one to the history: one watch for each row without a gap. */
    void testify(HistoryRecorder recorder, long after) {
        int watch = -1;
        long next = 0;
        for (var each : revisions.tailMap(after, false).entrySet()) {
            long revision = each.getKey();
            if (revision != next) {
                watch = recorder.watch(new Watch(0, CLIENT, KeyRange.all(), revision, false, false, false, List.of()));
            }
            var events = each.getValue().events().stream()
                    .map(event -> Translation.event(event, null))
                    .toList();
            recorder.received(watch, WatchMessage.events(each.getValue().at(), revision, events));
            next = revision + 1;
        }
    }
}
