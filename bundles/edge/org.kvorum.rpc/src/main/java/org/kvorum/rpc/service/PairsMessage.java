// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireWriter;

/**
 * A response with pairs that are still in the store. It is built field by field, like a message; embedded messages must
 * be built first.
 */
final class PairsMessage implements LargeMessage {
    private static final int TAG_AND_LENGTH = 12;

    /** The size of the pieces in which pairs are read; a piece ends with the pair that reaches it. */
    private static final int PIECE_BYTES = 256 * 1024;

    private final List<Segment> segments = new ArrayList<>();
    private long length;
    private long partBytesMax;

    /** A part of the message: either bytes, or a repeated field with pairs. */
    private sealed interface Segment {
        record Whole(Bytes bytes) implements Segment {}

        record Pairs(int field, StoredPairs pairs) implements Segment {
            /** Returns the size of a pair with its tag and its length. */
            int size(int index) {
                int length = pairs.length(index);
                return 1 + WireWriter.varintSize(length) + length;
            }

            /**
             * Appends successive pairs. The writer must have space for all that follows, because its array must not be
             * replaced.
             */
            void write(int from, int to, WireWriter out) {
                var positions = new int[to - from];
                for (int i = from; i < to; i++) {
                    int length = pairs.length(i);
                    positions[i - from] = out.rawVarint((long) field << 3 | 2)
                            .rawVarint(length)
                            .gap(length);
                }
                pairs.copyTo(from, to, out.backingArray(), positions);
            }
        }
    }

    /** Appends encoded fields. */
    PairsMessage fields(WireWriter fields) {
        return whole(fields.toBytes());
    }

    /** Appends a repeated field. */
    PairsMessage pairs(int field, List<Bytes> pairs) {
        if (!(pairs instanceof StoredPairs stored)) {
            var out = new WireWriter(TAG_AND_LENGTH);
            pairs.forEach(pair -> out.bytesPresent(field, pair));
            return fields(out);
        }
        var segment = new Segment.Pairs(field, stored);
        for (int i = 0; i < stored.size(); i++) {
            int size = segment.size(i);
            length += size;
            partBytesMax = Math.max(partBytesMax, size);
        }
        segments.add(segment);
        return this;
    }

    /** Appends an embedded message. */
    PairsMessage message(int field, PairsMessage embedded) {
        whole(new WireWriter(TAG_AND_LENGTH)
                .rawVarint((long) field << 3 | 2)
                .rawVarint(embedded.length)
                .toBytes());
        segments.addAll(embedded.segments);
        length += embedded.length;
        partBytesMax = Math.max(partBytesMax, embedded.partBytesMax);
        return this;
    }

    @Override
    public long heldBytes() {
        long bytes = 0;
        for (var segment : segments) {
            bytes += segment instanceof Segment.Pairs stored
                    ? (long) StoredPairs.ROW_BYTES * stored.pairs().size()
                    : ((Segment.Whole) segment).bytes().length();
        }
        return bytes;
    }

    private PairsMessage whole(Bytes bytes) {
        segments.add(new Segment.Whole(bytes));
        length += bytes.length();
        partBytesMax = Math.max(partBytesMax, bytes.length());
        return this;
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public long partBytesMax() {
        return partBytesMax;
    }

    @Override
    public Iterator<Bytes> parts() {
        return new Parts();
    }

    /**
     * Returns the whole message. Faster than to collect its parts, because all pairs are read in one pass, directly
     * into the buffer.
     */
    @Override
    public Bytes gather() {
        try {
            var whole = new WireWriter(Math.toIntExact(length + WireWriter.VARINT_BYTES_MAX));
            for (var segment : segments) {
                if (segment instanceof Segment.Pairs stored) {
                    stored.write(0, stored.pairs().size(), whole);
                } else {
                    whole.raw(((Segment.Whole) segment).bytes());
                }
            }
            return whole.toBytes();
        } finally {
            release();
        }
    }

    @Override
    public void release() {
        for (var segment : segments) {
            if (segment instanceof Segment.Pairs stored) {
                stored.pairs().release();
            }
        }
    }

    /** Returns the parts: bytes between the pairs, and pieces with many pairs each. */
    private final class Parts implements Iterator<Bytes> {
        private final Iterator<Segment> rest = segments.iterator();
        private Segment.@Nullable Pairs current;
        private int nextPair;

        @Override
        public boolean hasNext() {
            return current != null || rest.hasNext();
        }

        @Override
        public Bytes next() {
            if (current != null) {
                return piece(current);
            }
            var segment = rest.next();
            if (segment instanceof Segment.Pairs stored) {
                current = stored.pairs().isEmpty() ? null : stored;
                nextPair = 0;
                return Bytes.EMPTY;
            }
            return ((Segment.Whole) segment).bytes();
        }

        private Bytes piece(Segment.Pairs stored) {
            int from = nextPair;
            int bytes = 0;
            while (nextPair < stored.pairs().size() && bytes < PIECE_BYTES) {
                bytes += stored.size(nextPair++);
            }
            if (nextPair == stored.pairs().size()) {
                current = null;
            }
            var piece = new WireWriter(bytes + WireWriter.VARINT_BYTES_MAX);
            stored.write(from, nextPair, piece);
            return piece.toBytes();
        }
    }
}
