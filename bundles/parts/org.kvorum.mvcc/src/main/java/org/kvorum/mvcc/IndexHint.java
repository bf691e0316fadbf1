// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.kvorum.bytes.wire.WireReader.BYTES;
import static org.kvorum.bytes.wire.WireReader.VARINT;

import java.util.Arrays;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * A copy of the index at a revision, in the file {@code index-0.hint} or {@code index-1.hint}. This record is also the
 * {@link Backend#stamp} that validates it.
 *
 * <p>A store with the stamp had exactly these changes when the copy was made. Since then, it has only appended later
 * revisions and deleted compacted ones. So the copy and the later records give the whole index, if none of these
 * records is compacted.
 *
 * <p>A block of the file has whole keys, in their order, as fields of protobuf's wire format: the key, its changes,
 * each of which ends with its revision, and the lease.
 *
 * @param slot 0 or 1; a new copy takes the other one, so that a crash leaves the file that the stamp names
 * @param checksum that of the whole file
 */
record IndexHint(int slot, long revision, int checksum) {
    /** The number of bytes at the start of the key that the previous key of the block has too. */
    private static final int SHARED = 1;

    private static final int REST_OF_KEY = 2;
    private static final int SUB_AND_MARK = 3;

    /** The distance from the create revision to that of the change. */
    private static final int AGE = 4;

    private static final int EARLIER_VERSIONS = 5;

    /** Counted from {@link KeyState#UNKNOWN}. */
    private static final int VALUE_BYTES = 6;

    private static final int REVISION = 7;
    private static final int LEASE = 8;

    private static final int STAMP_BYTES = 3 * Long.BYTES;

    /** Returns the hint that a stamp names, {@code null} if it is empty. */
    static @Nullable IndexHint ofStamp(Bytes stamp) {
        return stamp.length() == STAMP_BYTES
                ? new IndexHint((int) stamp.longAt(0), stamp.longAt(Long.BYTES), (int) stamp.longAt(2 * Long.BYTES))
                : null;
    }

    Bytes stamp() {
        return Bytes.bigEndian(slot).concat(Bytes.bigEndian(revision)).concat(Bytes.bigEndian(checksum));
    }

    static String name(int slot) {
        return "index-" + slot;
    }

    /** Appends the start of a key to a block. */
    static void writeKey(WireWriter block, Bytes previous, Bytes key) {
        int shared = 0;
        while (shared < Math.min(previous.length(), key.length()) && previous.at(shared) == key.at(shared)) {
            shared++;
        }
        block.varint(SHARED, shared).bytesPresent(REST_OF_KEY, key.slice(shared, key.length()));
    }

    /** Appends a change of the key. */
    static void writeChange(WireWriter block, KeyState change) {
        block.varint(SUB_AND_MARK, Integer.toUnsignedLong(Integer.rotateLeft(change.subAndMark(), 2)))
                .varint(AGE, change.mod() - change.create())
                .varint(EARLIER_VERSIONS, change.version() - 1)
                .varint(VALUE_BYTES, (long) change.valueBytes() - KeyState.UNKNOWN)
                .varintPresent(REVISION, change.mod());
    }

    /** Ends a key that has changes. */
    static void writeLease(WireWriter block, long lease) {
        block.varintPresent(LEASE, lease);
    }

    /**
     * Passes the entries of a block to the receiver, each with the lease of its last change.
     *
     * @throws WireFormatException if it is not such a block
     */
    static void read(Bytes block, ObjLongConsumer<KeyEntry> receiver) {
        var in = new WireReader(block);
        var key = new byte[0];
        KeyEntry entry = null;
        // by number; a field that is left out is zero
        var fields = new long[REVISION];
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + REST_OF_KEY -> {
                    var rest = in.bytes();
                    if (fields[SHARED] < 0 || fields[SHARED] > key.length) {
                        throw new WireFormatException("a key shares more than the previous one has");
                    }
                    key = Arrays.copyOf(key, (int) fields[SHARED] + rest.length());
                    rest.copyTo(key, (int) fields[SHARED]);
                }
                case VARINT + SHARED,
                        VARINT + SUB_AND_MARK,
                        VARINT + AGE,
                        VARINT + EARLIER_VERSIONS,
                        VARINT + VALUE_BYTES -> fields[in.field()] = in.varint();
                case VARINT + REVISION -> {
                    var change = change(key, in.varint(), fields);
                    entry = entry == null ? change : entry.with(change);
                    Arrays.fill(fields, 0);
                }
                case VARINT + LEASE -> {
                    if (entry == null) {
                        throw new WireFormatException("a key has no change");
                    }
                    receiver.accept(entry, in.varint());
                    entry = null;
                }
                default -> throw new WireFormatException("the field " + in.field() + " is unknown");
            }
        }
    }

    private static KeyState change(byte[] key, long revision, long[] fields) {
        return KeyState.of(
                key,
                revision,
                Integer.rotateRight((int) fields[SUB_AND_MARK], 2),
                (int) fields[VALUE_BYTES] + KeyState.UNKNOWN,
                revision - fields[AGE],
                fields[EARLIER_VERSIONS] + 1);
    }
}
