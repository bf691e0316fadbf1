// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.kv.KvListener;

/**
 * The queue of changes from the apply loop to the hub's loop. Its size is limited; further changes are dropped. The hub
 * then sees a gap in the revisions and reads it from the store. While there is no stream, all changes are dropped.
 */
final class ChangeFeed implements KvListener {
    private final HubLimits limits;
    private final DroppedRevisions dropped;
    private final BooleanSupplier heard;
    private final Runnable wake;
    private List<Change> waiting = new ArrayList<>();
    private long waitingBytes;
    private long waitingEvents;
    private long reportedRevision;
    private boolean awake;

    /**
     * Creates a feed.
     *
     * @param heard whether there is any stream; after opening the first one, the hub must call {@link #take()}
     * @param wake makes the hub call {@link #take()}
     */
    ChangeFeed(HubLimits limits, long revision, DroppedRevisions dropped, BooleanSupplier heard, Runnable wake) {
        this.limits = limits;
        this.dropped = dropped;
        this.heard = heard;
        this.reportedRevision = revision;
        this.wake = wake;
    }

    @Override
    public void changed(long revision, List<KvEvent> events) {
        boolean asleep;
        synchronized (this) {
            reportedRevision = Math.max(reportedRevision, revision);
            if (!heard.getAsBoolean()) {
                return;
            }
            var change = new Change(revision, events);
            long bytes = change.bytes();
            if (!events.isEmpty()
                    && waiting.size() < limits.feedChangesMax()
                    && waitingBytes + bytes <= limits.feedBytesMax()) {
                waiting.add(change);
                waitingBytes += bytes;
                waitingEvents += events.size();
            } else {
                dropped.add(revision);
            }
            asleep = !awake;
            awake = true;
        }
        if (asleep) {
            wake.run();
        }
    }

    /** Reports a revision without its changes; the hub reads them from the store. */
    synchronized void missed(long revision) {
        reportedRevision = Math.max(reportedRevision, revision);
    }

    /** Returns all queued changes; the next change wakes the hub again. */
    synchronized Taken take() {
        var taken = new Taken(waiting, reportedRevision);
        waiting = new ArrayList<>();
        waitingBytes = 0;
        waitingEvents = 0;
        awake = false;
        return taken;
    }

    synchronized long waitingEvents() {
        return waitingEvents;
    }

    /** Changes in order, perhaps with gaps, and the latest known revision. */
    record Taken(List<Change> changes, long reportedRevision) {}
}
