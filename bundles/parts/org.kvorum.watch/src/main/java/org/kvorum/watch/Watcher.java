// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.bytes.KeyRange;

/** A watcher; belongs to the hub's loop. */
final class Watcher {
    /** The source of a watcher's events. */
    enum State {
        /** The live feed; the watcher is in the hub's index. */
        SYNCED,
        /** The history; the watcher is in its stream's list of lagging watchers. */
        LAGGING,
        /** None: the watcher was cancelled, or its next revision is compacted. */
        ENDED
    }

    final HubStream stream;
    final long id;
    final KeyRange range;
    final boolean noPut;
    final boolean noDelete;
    final boolean prevKv;
    final boolean fragment;
    final boolean progressNotify;
    final long startRevision;
    final Caller caller;

    /** The revision of the store when the watcher was created. Later events are live, however late they are sent. */
    final long createRevision;

    State state = State.ENDED;

    /** The watcher needs no event below this revision. Not updated while the watcher is synced. */
    long nextRevision;

    /** Whether no event was sent since the last tick of the progress timer. */
    boolean idle = true;

    @Nullable
    WatcherBucket bucket;

    int bucketIndex;
    int laggingIndex;

    /** The events for this watcher in the current round; {@code null} between rounds. */
    @Nullable
    Selection selection;

    Watcher(HubStream stream, long id, KeyRange range, WatchCreate request, long createRevision) {
        this.createRevision = createRevision;
        this.stream = stream;
        this.id = id;
        this.range = range;
        this.noPut = request.noPut();
        this.noDelete = request.noDelete();
        this.prevKv = request.prevKv();
        this.fragment = request.fragment();
        this.progressNotify = request.progressNotify();
        this.startRevision = request.startRevision();
        this.caller = request.caller();
    }

    /** Returns the revision for the header of events that end with this one. Some clients resume after the header's. */
    long headerRevision(long lastRevision) {
        return Math.max(createRevision, lastRevision);
    }

    boolean wants(KvEvent event) {
        return event.modRevision() >= nextRevision && !filtersOut(event);
    }

    /** Returns whether the watcher leaves out events of this type. Thread-safe. */
    boolean filtersOut(KvEvent event) {
        return event.delete() ? noDelete : noPut;
    }
}
