// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.List;
import java.util.zip.CRC32C;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.bytes.wire.HeapArrays;

/**
 * One entry of the replicated log ({@code raftpb.Entry}).
 *
 * @param term the term of the leader that appended it
 * @param index its position; the first entry of a log has index 1
 * @param type the type of the data
 * @param data the payload, opaque to the consensus; empty for a leader's no-op
 */
public record Entry(long term, long index, EntryType type, Bytes data) {
    private static final int OBJECT_BYTES = 96;

    /** The checksum covers this much at both ends of the data. The unique ID of a request is at one of them. */
    private static final int END_BYTES = 128;

    public Entry {
        assert 0 <= term && 0 <= index : "term " + term + ", index " + index;
    }

    /** Returns a normal entry. */
    public static Entry normal(long term, long index, Bytes data) {
        return new Entry(term, index, EntryType.NORMAL, data);
    }

    /** Returns a checksum that distinguishes entries with the same term and index; 0 if they cannot be compared. */
    public int checksum() {
        // Each initial member encodes the entries of the first term by itself.
        int end = term == 1 ? 0 : Math.min(END_BYTES, data.length());
        var crc = new CRC32C();
        crc.update(Backing.array(data), Backing.offset(data), end);
        crc.update(Backing.array(data), Backing.offset(data) + data.length() - end, end);
        return (int) crc.getValue();
    }

    /** Estimates the memory that the entry needs. */
    public long heapBytes() {
        return (long) OBJECT_BYTES + data.length();
    }

    /** Like {@link #heapBytes()}, but with the space that a large array wastes, which flow control does not count. */
    public long retainedBytes() {
        return OBJECT_BYTES + HeapArrays.bytes(data.length());
    }

    /** Returns the total length of the entries' data. */
    static long payloadBytes(List<Entry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).data().length();
        }
        return bytes;
    }

    /** Estimates the memory that the entries need. */
    public static long heapBytes(List<Entry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).heapBytes();
        }
        return bytes;
    }
}
