// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The memory of the large messages that sinks have loaded in one piece, and have not consumed yet. A message that fits
 * passes those that wait, so that a blocked listener delays as few others as possible. Hub loop only.
 */
final class LoadedMessages {
    private final Map<HubStream, Long> reserved = new HashMap<>();
    private final Set<HubStream> waiting = new LinkedHashSet<>();
    private long total;

    /**
     * Reserves memory if the total stays within the limit. Otherwise returns {@code false}, and calls
     * {@link HubStream#ready} when the stream should try again.
     */
    boolean reserve(HubStream stream, long bytes, long totalMax) {
        if (total + bytes > totalMax) {
            waiting.add(stream);
            return false;
        }
        reserved.merge(stream, bytes, Long::sum);
        total += bytes;
        stopWaiting(stream);
        return true;
    }

    /** Takes the stream out of the queue, if it is there. */
    void stopWaiting(HubStream stream) {
        waiting.remove(stream);
    }

    /** Releases the memory of the stream, if it has any and has consumed its messages. */
    void releaseIfConsumed(HubStream stream) {
        var bytes = reserved.get(stream);
        if (bytes != null && stream.hasConsumed()) {
            reserved.remove(stream);
            total -= bytes;
            List.copyOf(waiting).forEach(HubStream::ready);
        }
    }
}
