// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.watch;

import static org.kvorum.bytes.wire.WireReader.BYTES;
import static org.kvorum.bytes.wire.WireReader.VARINT;

import org.kvorum.api.auth.Caller;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireReader;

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
    private static final int NO_PUT = 0;
    private static final int NO_DELETE = 1;

    /** Returns the keys to watch, with a zero byte instead of an empty key. */
    public KeyRange keys() {
        return range.key().isEmpty() ? new KeyRange(Bytes.of((byte) 0), range.rangeEnd()) : range;
    }

    /** Returns the same request of another caller. */
    public WatchCreate by(Caller other) {
        return new WatchCreate(range, startRevision, progressNotify, noPut, noDelete, prevKv, watchId, fragment, other);
    }

    /** Returns a plain watch of the key range. */
    public static WatchCreate of(KeyRange range, long startRevision, Caller caller) {
        return new WatchCreate(range, startRevision, false, false, false, false, 0, false, caller);
    }

    /** Reads the message of this caller. */
    public static WatchCreate decode(Bytes message, Caller caller) {
        Bytes key = Bytes.EMPTY;
        Bytes rangeEnd = Bytes.EMPTY;
        long startRevision = 0;
        boolean progressNotify = false;
        var filters = new boolean[2];
        boolean prevKv = false;
        long watchId = 0;
        boolean fragment = false;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1 -> key = in.bytes();
                case BYTES + 2 -> rangeEnd = in.bytes();
                case VARINT + 3 -> startRevision = in.varint();
                case VARINT + 4 -> progressNotify = in.bool();
                case VARINT + 5, BYTES + 5 ->
                    in.varints(filter -> {
                        filters[NO_PUT] |= (int) filter == NO_PUT;
                        filters[NO_DELETE] |= (int) filter == NO_DELETE;
                    });
                case VARINT + 6 -> prevKv = in.bool();
                case VARINT + 7 -> watchId = in.varint();
                case VARINT + 8 -> fragment = in.bool();
                default -> in.skip();
            }
        }
        return new WatchCreate(
                new KeyRange(key, rangeEnd),
                startRevision,
                progressNotify,
                filters[NO_PUT],
                filters[NO_DELETE],
                prevKv,
                watchId,
                fragment,
                caller);
    }
}
