// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.List;
import org.kvorum.bytes.Bytes;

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

    public Entry {
        assert 0 <= term && 0 <= index : "term " + term + ", index " + index;
    }

    /** Returns a normal entry. */
    public static Entry normal(long term, long index, Bytes data) {
        return new Entry(term, index, EntryType.NORMAL, data);
    }

    /** Estimates the memory that the entry needs. */
    public long heapBytes() {
        return (long) OBJECT_BYTES + data.length();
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
