// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.watch;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.bytes.Bytes;

/**
 * A message of a stream ({@code etcdserverpb.WatchResponse} without ids and term).
 *
 * @param revision the header's revision
 * @param watchId the watcher; -1 for a failed create and for requested progress
 * @param created whether it responds to a create
 * @param canceled whether the watcher has ended
 * @param compactRevision above 0 if the watcher was behind the compact revision
 * @param cancelReason the reason of the end; may be empty
 * @param fragment whether more parts of the same message follow
 * @param events the changes, in order
 * @param encodedEvents the same changes as fields 11 of the response, encoded once for all watchers that receive them
 * @param storedEvents fields 11 that are too large for memory, instead of the other two. The sink must release them,
 *     and gets no further message until then. If it cannot send them completely, it must end its stream
 */
public record WatchMessage(
        long revision,
        long watchId,
        boolean created,
        boolean canceled,
        long compactRevision,
        String cancelReason,
        boolean fragment,
        List<Event> events,
        Bytes encodedEvents,
        @Nullable LargeMessage storedEvents) {
    /** Creates a message that is completely in memory. */
    public WatchMessage(
            long revision,
            long watchId,
            boolean created,
            boolean canceled,
            long compactRevision,
            String cancelReason,
            boolean fragment,
            List<Event> events,
            Bytes encodedEvents) {
        this(
                revision,
                watchId,
                created,
                canceled,
                compactRevision,
                cancelReason,
                fragment,
                events,
                encodedEvents,
                null);
    }

    /**
     * A change for one watcher.
     *
     * @param event the change
     * @param prevKv the previous encoded pair, if requested and existing
     */
    public record Event(KvEvent event, @Nullable Bytes prevKv) {}
}
