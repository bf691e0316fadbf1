// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.nio.ByteBuffer;
import java.util.List;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Events as sent to one or more watchers.
 *
 * @param events the events
 * @param encoded the same events as fields 11 of a response
 * @param omittedRevision the first revision for which there was no space, or {@link #COMPLETE}
 */
record Delivery(List<WatchMessage.Event> events, Bytes encoded, long omittedRevision) {
    static final long COMPLETE = Long.MAX_VALUE;

    private static final int EVENTS_FIELD = 11;
    private static final int PREVIOUS_FIELD = 3;
    private static final int BYTES_TYPE = 2;

    static Delivery of(List<WatchMessage.Event> events, long omittedRevision) {
        int bytes = 0;
        for (var event : events) {
            bytes += fieldBytes(event);
        }
        // Reserve space for the longest varint, which the writer requires; up to 16 unused bytes cost no copy.
        var out = new WireWriter(bytes + 10);
        for (var event : events) {
            out.rawVarint(EVENTS_FIELD << 3 | BYTES_TYPE)
                    .rawVarint(messageBytes(event))
                    .raw(event.event().encoded());
            Bytes previous = event.prevKv();
            if (previous != null) {
                out.bytesPresent(PREVIOUS_FIELD, previous);
            }
        }
        assert out.length() == bytes : "miscounted";
        return new Delivery(events, out.toBytes(), omittedRevision);
    }

    /** Appends the event as a field of a response if it fits; returns whether it does. */
    static boolean append(WatchMessage.Event event, ByteBuffer target) {
        boolean fits = fieldBytes(event) <= target.remaining();
        if (fits) {
            target.put(of(List.of(event), COMPLETE).encoded.asByteBuffer());
        }
        return fits;
    }

    /** Returns the encoded size of the event in a response. */
    static int fieldBytes(WatchMessage.Event event) {
        int bytes = messageBytes(event);
        return 1 + WireWriter.varintSize(bytes) + bytes;
    }

    private static int messageBytes(WatchMessage.Event event) {
        int bytes = event.event().encoded().length();
        Bytes previous = event.prevKv();
        return previous == null ? bytes : bytes + 1 + WireWriter.varintSize(previous.length()) + previous.length();
    }
}
