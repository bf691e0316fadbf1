// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Events as sent to one or more watchers. They are encoded when the first of them takes them, in an array of their own:
 * a slow client takes a few events of a pass, and must not keep the others alive. Hub loop only.
 */
final class Delivery {
    static final long COMPLETE = Long.MAX_VALUE;

    private static final int EVENTS_FIELD = 11;
    private static final int PREVIOUS_FIELD = 3;
    private static final int BYTES_TYPE = 2;

    private final List<WatchMessage.Event> events;
    private final int length;
    private final long omittedRevision;
    private @Nullable Bytes encoded;

    /** The last split, whose encodings the next watcher can share. */
    private @Nullable Split split;

    /** The first events of a delivery, and the others; {@code null} if there are none. */
    record Split(Delivery head, @Nullable Delivery rest) {}

    private Delivery(List<WatchMessage.Event> events, int length, long omittedRevision) {
        this.events = events;
        this.length = length;
        this.omittedRevision = omittedRevision;
    }

    static Delivery of(List<WatchMessage.Event> events, long omittedRevision) {
        int bytes = 0;
        for (var event : events) {
            bytes += fieldBytes(event);
        }
        return new Delivery(events, bytes, omittedRevision);
    }

    List<WatchMessage.Event> events() {
        return events;
    }

    /** Returns the length of {@link #encoded}. */
    int length() {
        return length;
    }

    /** Returns the first revision for which there was no space, or {@link #COMPLETE}. */
    long omittedRevision() {
        return omittedRevision;
    }

    /** Returns the events as fields 11 of a response. */
    Bytes encoded() {
        if (encoded != null) {
            return encoded;
        }
        // Reserve space for the longest varint, which the writer requires; up to 16 unused bytes cost no copy.
        var out = new WireWriter(length + 10);
        for (var event : events) {
            out.rawVarint(EVENTS_FIELD << 3 | BYTES_TYPE)
                    .rawVarint(messageBytes(event))
                    .raw(event.event().encoded());
            Bytes previous = event.prevKv();
            if (previous != null) {
                out.bytesPresent(PREVIOUS_FIELD, previous);
            }
        }
        assert out.length() == length : "miscounted";
        encoded = out.toBytes();
        return encoded;
    }

    /** Returns the revision of the event at this index. */
    long revision(int index) {
        return events.get(index).event().modRevision();
    }

    /** Splits after the first revisions: one, or all up to {@code atLeast}, and further ones within the length. */
    Split splitRevisions(long atLeast, int bytesMax) {
        int count = 0;
        for (int i = 0, bytes = 0; i < events.size() && length > bytesMax; i++) {
            bytes += fieldBytes(events.get(i));
            if (count > 0 && bytes > bytesMax && revision(i) > atLeast) {
                return splitAt(count);
            }
            if (i + 1 < events.size() && revision(i + 1) > revision(i)) {
                count = i + 1;
            }
        }
        return new Split(this, null);
    }

    /** Splits after the first events: one, and further ones while they are shorter than the limit. */
    Split splitEvents(int bytesLimit) {
        for (int i = 0, bytes = 0; i < events.size(); i++) {
            bytes += fieldBytes(events.get(i));
            if (i > 0 && bytes >= bytesLimit) {
                return splitAt(i);
            }
        }
        return new Split(this, null);
    }

    private Split splitAt(int count) {
        if (split == null || split.head.events.size() != count) {
            var head = of(events.subList(0, count), revision(count));
            split = new Split(
                    head, new Delivery(events.subList(count, events.size()), length - head.length, omittedRevision));
        }
        return split;
    }

    /** Appends the event as a field of a response if it fits; returns whether it does. */
    static boolean append(WatchMessage.Event event, ByteBuffer target) {
        boolean fits = fieldBytes(event) <= target.remaining();
        if (fits) {
            target.put(of(List.of(event), COMPLETE).encoded().asByteBuffer());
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
