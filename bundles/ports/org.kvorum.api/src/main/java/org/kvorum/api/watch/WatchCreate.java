// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.watch;

import org.kvorum.api.auth.Caller;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyRange;

/**
 * A request to watch keys ({@code etcdserverpb.WatchCreateRequest}).
 *
 * @param range the keys; an empty key counts as a zero byte
 * @param startRevision the first revision to report, 0 for the next
 * @param progressNotify whether to send progress messages while there are no events
 * @param noPut whether to leave out puts
 * @param noDelete whether to leave out deletes
 * @param prevKv whether to send the previous pairs
 * @param watchId the requested id, 0 for any
 * @param fragment whether a large message may be split
 * @param caller the client that wants to watch; the watch ends when its permission does
 */
public record WatchCreate(
        KeyRange range,
        long startRevision,
        boolean progressNotify,
        boolean noPut,
        boolean noDelete,
        boolean prevKv,
        long watchId,
        boolean fragment,
        Caller caller) {
    /** Returns the keys to watch, with a zero byte instead of an empty key. */
    public KeyRange keys() {
        return range.key().isEmpty() ? new KeyRange(Bytes.of((byte) 0), range.rangeEnd()) : range;
    }

    /** Returns the same request of another caller. */
    public WatchCreate by(Caller other) {
        return new WatchCreate(range, startRevision, progressNotify, noPut, noDelete, prevKv, watchId, fragment, other);
    }

    /** Returns a plain watch of the interval. */
    public static WatchCreate of(KeyRange range, long startRevision, Caller caller) {
        return new WatchCreate(range, startRevision, false, false, false, false, 0, false, caller);
    }
}
