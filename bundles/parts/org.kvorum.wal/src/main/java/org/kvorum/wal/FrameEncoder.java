// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.raft.Entry;
import org.kvorum.raft.RaftCodec;

/** Collects the frames of a batch in a reusable direct buffer, and chains the checksum from record to record. */
final class FrameEncoder {

    private static final int CAPACITY = 64 << 10;
    /** After a large batch, a buffer above this size is released. */
    private static final int CAPACITY_KEPT_MAX = 4 << 20;

    private static final int HEAD_BYTES = 64;
    private static final byte[] PADDING = new byte[Frame.LENGTH_BYTES];

    private static final int TYPE = 1;
    private static final int CRC = 2;
    private static final int DATA = 3;

    private final CrcChain crc = new CrcChain();
    private final WireWriter body = new WireWriter(HEAD_BYTES);
    private final WireWriter head = new WireWriter(HEAD_BYTES);
    private ByteBuffer frames = allocate(CAPACITY);

    FrameEncoder(int crc) {
        this.crc.restart(crc);
    }

    void entry(Entry entry) {
        RaftCodec.writeEntryHead(body.clear(), entry);
        record(RecordType.ENTRY, entry.data(), body);
    }

    void record(RecordType type, Bytes data) {
        record(type, data, body.clear());
    }

    /** Adds the first record of a segment. */
    void crcRecord() {
        record(RecordType.CRC, Bytes.EMPTY);
    }

    /** Adds a record whose data is the content of the writer, followed by the rest. */
    @SuppressWarnings("EnumOrdinal") // the constants are in the order of their numbers on disk
    private void record(RecordType type, Bytes rest, WireWriter start) {
        crc.update(start.backingArray(), 0, start.length());
        crc.update(Backing.array(rest), Backing.offset(rest), rest.length());
        int dataBytes = start.length() + rest.length();
        head.clear().varintPresent(TYPE, type.ordinal()).varintPresent(CRC, Integer.toUnsignedLong(crc.value()));
        if (dataBytes > 0) {
            head.beginMessage(DATA, dataBytes);
        }
        int recordBytes = head.length() + dataBytes;
        int pad = Frame.padBytes(recordBytes);
        ensure(Frame.LENGTH_BYTES + recordBytes + pad);
        frames.putLong(Frame.lengthField(recordBytes))
                .put(head.backingArray(), 0, head.length())
                .put(start.backingArray(), 0, start.length())
                .put(Backing.array(rest), Backing.offset(rest), rest.length())
                .put(PADDING, 0, pad);
        assert frames.position() % Frame.LENGTH_BYTES == 0;
    }

    /** Returns the checksum of all data so far. */
    int crc() {
        return crc.value();
    }

    int length() {
        return frames.position();
    }

    /** Returns the frames since the last {@link #clear}. */
    ByteBuffer frames() {
        return frames.duplicate().flip();
    }

    void clear() {
        frames = frames.capacity() > CAPACITY_KEPT_MAX ? allocate(CAPACITY) : frames.clear();
    }

    private void ensure(int more) {
        if (frames.remaining() < more) {
            frames = allocate(Math.max(frames.capacity() * 2, frames.position() + more))
                    .put(frames.flip());
        }
    }

    /** Rare, very large entries use the heap, whose memory returns sooner. */
    private static ByteBuffer allocate(int bytes) {
        return (bytes <= CAPACITY_KEPT_MAX ? ByteBuffer.allocateDirect(bytes) : ByteBuffer.allocate(bytes))
                .order(ByteOrder.LITTLE_ENDIAN);
    }
}
