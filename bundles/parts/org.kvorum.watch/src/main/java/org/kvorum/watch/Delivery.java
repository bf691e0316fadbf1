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

    /** Returns the revision of the event at this index. */
    long revision(int index) {
        return events.get(index).event().modRevision();
    }

    /** Returns the first revisions: one, or all up to {@code atLeast}, and further ones within the length. */
    Delivery head(long atLeast, int bytesMax) {
        if (encoded.length() <= bytesMax) {
            return this;
        }
        int count = 0;
        int length = 0;
        for (int i = 0, bytes = 0; i < events.size(); i++) {
            bytes += fieldBytes(events.get(i));
            if (count > 0 && bytes > bytesMax && revision(i) > atLeast) {
                return new Delivery(events.subList(0, count), encoded.slice(0, length), revision(i));
            }
            if (i + 1 < events.size() && revision(i + 1) > revision(i)) {
                count = i + 1;
                length = bytes;
            }
        }
        return this;
    }

    /** Returns what follows a result of {@link #head}. */
    Delivery after(Delivery head) {
        return new Delivery(
                events.subList(head.events.size(), events.size()),
                encoded.slice(head.encoded.length(), encoded.length()),
                omittedRevision);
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
