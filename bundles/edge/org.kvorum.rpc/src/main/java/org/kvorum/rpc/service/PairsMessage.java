// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.bytes.wire.WireWriter;

/**
 * A response with pairs that are still in the store. It is built field by field, like a message; embedded messages must
 * be built first.
 */
final class PairsMessage implements LargeMessage {
    private static final int TAG_AND_LENGTH = 12;

    /** The objects of a segment, approximately. */
    private static final int SEGMENT_BYTES = 80;

    /** The objects of pairs in the store, without their rows, approximately. */
    private static final int STORED_BYTES = 250;

    private final List<Segment> segments = new ArrayList<>();
    private long length;
    private long partBytesMax;

    /** The segment that {@link #read} continues with, the pair in it, and the byte in a part that is split. */
    private int nextSegment;

    private int nextPair;
    private int nextByte;

    /** A part of the message: either bytes, or a repeated field with pairs. */
    private sealed interface Segment {
        record Whole(Bytes bytes) implements Segment {}

        record Pairs(int field, StoredPairs pairs) implements Segment {
            /** Returns the size of a pair with its tag and its length. */
            int size(int index) {
                int length = pairs.length(index);
                return 1 + WireWriter.varintSize(length) + length;
            }

            Bytes head(int index) {
                return new WireWriter(TAG_AND_LENGTH)
                        .beginMessage(field, pairs.length(index))
                        .toBytes();
            }

            /** Appends the pairs from an index on, as many as fit. Returns the index of the next one. */
            int read(int from, ByteBuffer target) {
                int to = from;
                for (int space = target.remaining(); to < pairs.size() && (space -= size(to)) >= 0; ) {
                    to++;
                }
                var positions = new int[to - from];
                int at = target.position();
                for (int i = from; i < to; i++) {
                    int length = pairs.length(i);
                    target.put(at++, (byte) (field << 3 | 2));
                    int rest = length;
                    for (; rest >= 0x80; rest >>>= 7) {
                        target.put(at++, (byte) (rest | 0x80));
                    }
                    target.put(at++, (byte) rest);
                    positions[i - from] = at;
                    at += length;
                }
                if (from < to) {
                    pairs.copyTo(from, to, target, positions);
                }
                target.position(at);
                return to;
            }
        }
    }

    /** Appends encoded fields. */
    PairsMessage fields(WireWriter fields) {
        return fields.length() == 0 ? this : whole(fields.toBytes());
    }

    /** Appends a repeated field. */
    PairsMessage pairs(int field, List<Bytes> pairs) {
        if (!(pairs instanceof StoredPairs stored)) {
            // An array that grows would keep more than heldBytes() counts.
            var out = new WireWriter(pairs.stream()
                    .mapToInt(pair -> TAG_AND_LENGTH + pair.length())
                    .sum());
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
        long bytes = (long) SEGMENT_BYTES * segments.size();
        for (var segment : segments) {
            bytes += segment instanceof Segment.Pairs stored
                    ? STORED_BYTES
                            + (long) StoredPairs.ROW_BYTES * stored.pairs().size()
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
    public boolean splitsParts() {
        return true;
    }

    @Override
    public void read(ByteBuffer target) {
        int start = target.position();
        for (; nextSegment < segments.size(); nextSegment++, nextPair = 0) {
            if (segments.get(nextSegment) instanceof Segment.Pairs stored) {
                if (!read(stored, target, start)) {
                    return;
                }
            } else {
                var bytes = ((Segment.Whole) segments.get(nextSegment)).bytes();
                if ((start < target.position() && target.remaining() < bytes.length()) || !copy(target, bytes)) {
                    return;
                }
            }
        }
    }

    /** Appends whole pairs. One that does not fit into the empty buffer is split. Returns whether all are read. */
    private boolean read(Segment.Pairs stored, ByteBuffer target, int start) {
        if (nextPair < stored.pairs().size()
                && (0 < nextByte || (start == target.position() && target.remaining() < stored.size(nextPair)))) {
            if (!copy(target, stored.head(nextPair), stored.pairs().get(nextPair))) {
                return false;
            }
            nextPair++;
        }
        nextPair = stored.read(nextPair, target);
        return nextPair == stored.pairs().size();
    }

    /** Appends as much of a part as fits, after what earlier calls have appended. Returns whether it is complete. */
    private boolean copy(ByteBuffer target, Bytes... part) {
        int before = 0;
        for (var bytes : part) {
            int from = Math.clamp(nextByte - before, 0, bytes.length());
            int count = Math.min(bytes.length() - from, target.remaining());
            target.put(Backing.array(bytes), Backing.offset(bytes) + from, count);
            nextByte += count;
            before += bytes.length();
        }
        nextByte = nextByte == before ? 0 : nextByte;
        return nextByte == 0;
    }

    @Override
    public void release() {
        for (var segment : segments) {
            if (segment instanceof Segment.Pairs stored) {
                stored.pairs().release();
            }
        }
    }
}
