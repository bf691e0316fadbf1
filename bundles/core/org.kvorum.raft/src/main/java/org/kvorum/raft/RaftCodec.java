// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.kvorum.bytes.wire.WireReader.BYTES;
import static org.kvorum.bytes.wire.WireReader.VARINT;
import static org.kvorum.bytes.wire.WireReader.findBytes;
import static org.kvorum.bytes.wire.WireReader.findMessageOrEmpty;
import static org.kvorum.bytes.wire.WireReader.findNumber;
import static org.kvorum.bytes.wire.WireReader.findNumbers;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Encodes the values of this package as etcd's {@code raftpb} messages, and decodes them.
 *
 * <p>Numbers of entries, hard states and configurations are written even if they are 0, as etcd does; readers treat a
 * missing field as 0. Unknown fields are ignored. Decoded data shares the array it was read from.
 *
 * <p>Decoders throw {@link WireFormatException} for malformed bytes. All methods are pure and thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // the constants are in the order of their wire numbers
public final class RaftCodec {
    private static final EntryType[] ENTRY_TYPES = EntryType.values();
    private static final ConfChangeType[] CONF_CHANGE_TYPES = ConfChangeType.values();

    private RaftCodec() {}

    /** Returns the {@code raftpb.Entry} bytes. */
    public static Bytes encode(Entry entry) {
        var out = new WireWriter(entrySize(entry));
        writeEntry(out, entry);
        return out.toBytes();
    }

    /** Writes the fields of a {@code raftpb.Entry}, {@link #entrySize} bytes, without a length prefix. */
    public static void writeEntry(WireWriter out, Entry entry) {
        writeEntryHead(out, entry);
        out.raw(entry.data());
    }

    /** Writes all of {@link #writeEntry} but the bytes of the entry's data, which come last. */
    @SuppressWarnings("EnumOrdinal") // the ordinal is the number on the wire
    public static void writeEntryHead(WireWriter out, Entry entry) {
        out.varintPresent(1, entry.type().ordinal())
                .varintPresent(2, entry.term())
                .varintPresent(3, entry.index());
        if (!entry.data().isEmpty()) {
            out.beginMessage(4, entry.data().length());
        }
    }

    /** Returns how many bytes {@link #writeEntry} writes for the entry. */
    public static int entrySize(Entry entry) {
        int data = entry.data().length();
        return 4
                + WireWriter.varintSize(entry.term())
                + WireWriter.varintSize(entry.index())
                + (data == 0 ? 0 : 1 + WireWriter.varintSize(data) + data);
    }

    /** Decodes a {@code raftpb.Entry}; its data shares the array of {@code bytes}. */
    public static Entry decodeEntry(Bytes bytes) {
        var in = new WireReader(bytes);
        int type = 0;
        long term = 0;
        long index = 0;
        var data = Bytes.EMPTY;
        while (in.next()) {
            switch (in.tag()) {
                case VARINT + 1 -> type = in.int32();
                case VARINT + 2 -> term = in.varint();
                case VARINT + 3 -> index = in.varint();
                case BYTES + 4 -> data = in.bytes();
                default -> in.skip();
            }
        }
        return new Entry(
                position(term, "term"), position(index, "index"), constant(ENTRY_TYPES, type, "entry type"), data);
    }

    /** Returns the {@code raftpb.HardState} bytes. */
    public static Bytes encode(HardState state) {
        return new WireWriter(32)
                .varintPresent(1, state.term())
                .varintPresent(2, state.vote())
                .varintPresent(3, state.commit())
                .toBytes();
    }

    /** Reads a {@code raftpb.HardState}. */
    public static HardState decodeHardState(Bytes bytes) {
        return new HardState(
                position(findNumber(1, bytes), "term"), findNumber(2, bytes), position(findNumber(3, bytes), "commit"));
    }

    /** Returns the {@code raftpb.ConfState} bytes. */
    public static Bytes encode(ConfState state) {
        var out = new WireWriter(64);
        writeConfState(out, state);
        return out.toBytes();
    }

    /** Reads a {@code raftpb.ConfState}. */
    public static ConfState decodeConfState(Bytes bytes) {
        return new ConfState(
                findNumbers(1, bytes),
                findNumbers(2, bytes),
                findNumbers(3, bytes),
                findNumbers(4, bytes),
                findNumber(5, bytes) != 0);
    }

    /** Returns the {@code raftpb.Snapshot} bytes. */
    public static Bytes encode(Snapshot snapshot) {
        var out = new WireWriter(snapshot.data().length() + 128);
        writeSnapshot(out, snapshot);
        return out.toBytes();
    }

    /** Decodes a {@code raftpb.Snapshot}; its data shares the array of {@code bytes}. */
    public static Snapshot decodeSnapshot(Bytes bytes) {
        var metadata = findMessageOrEmpty(2, bytes);
        return new Snapshot(
                position(findNumber(2, metadata), "index"),
                position(findNumber(3, metadata), "term"),
                decodeConfState(findMessageOrEmpty(1, metadata)),
                findBytes(1, bytes));
    }

    /** Returns the {@code raftpb.Message} bytes. */
    public static Bytes encode(Message message) {
        return MessageCodec.encode(message);
    }

    /**
     * Decodes a {@code raftpb.Message}; the data of its entries shares the array of {@code bytes}.
     *
     * @throws WireFormatException also for the kinds that are local to a member and never sent
     */
    public static Message decodeMessage(Bytes bytes) {
        return MessageCodec.decode(bytes);
    }

    /** Returns the {@code raftpb.ConfChange} bytes, the data of an entry of type {@link EntryType#CONF_CHANGE}. */
    public static Bytes encode(ConfChange change) {
        return new WireWriter(change.context().length() + 32)
                .varintPresent(1, change.id())
                .varintPresent(2, change.type().ordinal())
                .varintPresent(3, change.nodeId())
                .bytes(4, change.context())
                .toBytes();
    }

    /** Reads a {@code raftpb.ConfChange}. */
    public static ConfChange decodeConfChange(Bytes bytes) {
        var type = constant(CONF_CHANGE_TYPES, (int) findNumber(2, bytes), "membership change");
        return new ConfChange(findNumber(1, bytes), type, findNumber(3, bytes), findBytes(4, bytes));
    }

    static void writeSnapshot(WireWriter out, Snapshot snapshot) {
        out.bytes(1, snapshot.data())
                .message(
                        2,
                        metadata -> metadata.message(1, state -> writeConfState(state, snapshot.confState()))
                                .varintPresent(2, snapshot.index())
                                .varintPresent(3, snapshot.term()));
    }

    private static void writeConfState(WireWriter out, ConfState state) {
        state.voters().forEach(id -> out.varintPresent(1, id));
        state.learners().forEach(id -> out.varintPresent(2, id));
        state.votersOutgoing().forEach(id -> out.varintPresent(3, id));
        state.learnersNext().forEach(id -> out.varintPresent(4, id));
        out.varintPresent(5, state.autoLeave() ? 1 : 0);
    }

    /**
     * Checks that a term or index is not negative. They are unsigned on the wire, but no log reaches 64 bits, so such a
     * value is corrupt.
     */
    static long position(long value, String what) {
        if (value < 0) {
            throw new WireFormatException(what + " out of range: " + Long.toUnsignedString(value));
        }
        return value;
    }

    static <E extends Enum<E>> E constant(E[] constants, int number, String what) {
        if (number < 0 || constants.length <= number) {
            throw new WireFormatException("unknown " + what + ": " + number);
        }
        return constants[number];
    }
}
