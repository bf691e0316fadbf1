// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.BlockingWatch;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.proto.etcdserverpb.WatchResponse;
import org.kvorum.proto.mvccpb.Event;

/** Reads the changes of keys from a watch, which is the only way to learn of their deletions. */
final class KeyChanges {
    /** A server ignores a request for progress while the watch is behind, so the request is retried. */
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(50);

    private KeyChanges() {}

    /**
     * Passes on the changes of revisions, oldest first.
     *
     * @return 0 after the last one; or the compact revision, if a compaction has removed the next ones
     */
    static long read(HistoryReader past, long first, long last, Consumer<Event> each) {
        var over = new AtomicBoolean();
        try (var watch = past.watchFrom(first)) {
            requestProgress(watch, past.calls().scheduler(), over);
            while (true) {
                var response = next(watch);
                if (response.getCanceled()) {
                    return response.getCompactRevision();
                }
                var events = response.getEventsList();
                events.stream()
                        .filter(event -> event.getKv().getModRevision() <= last)
                        .forEach(each);
                long reached = events.isEmpty()
                        ? response.getHeader().getRevision()
                        : events.getLast().getKv().getModRevision();
                if (last <= reached) {
                    return 0;
                }
            }
        } finally {
            over.set(true);
        }
    }

    private static void requestProgress(BlockingWatch watch, Scheduler scheduler, AtomicBoolean over) {
        scheduler.schedule(PROGRESS_INTERVAL, () -> {
            if (!over.get()) {
                watch.requestProgress();
                requestProgress(watch, scheduler, over);
            }
        });
    }

    /** Returns the next response. Fails if the watch ends for another reason than a compaction. */
    static WatchResponse next(BlockingWatch watch) {
        var response = watch.next().orElseThrow(AdminException::canceled);
        if (response.getCanceled() && response.getCompactRevision() == 0) {
            throw new AdminException(BlockingWatch.reason(response));
        }
        return response;
    }
}
