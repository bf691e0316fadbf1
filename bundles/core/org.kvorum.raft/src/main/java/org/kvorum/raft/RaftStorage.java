// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The durable part of the log, as the consensus reads it. It contains only entries that {@link Raft#appended} has
 * confirmed, not those that {@link Ready} has just returned.
 *
 * <p>Called and changed on the consensus thread only; it must not change during a call of {@link Raft}. It never blocks
 * and never fails, so read the disk and handle its errors before. {@link MemoryLog} is the usual implementation.
 */
@ConsumerType
public interface RaftStorage {
    /** Returns the last saved hard state; called once, at startup. */
    HardState hardState();

    /** Returns the membership at {@link RaftConfig#applied}; called once, at startup. */
    ConfState confState();

    /** Returns the index of the first entry, which follows the last compacted one. */
    long firstIndex();

    /** Returns the last index, {@code firstIndex() - 1} if there are no entries. */
    long lastIndex();

    /** Returns the term of the entry; {@code firstIndex() - 1 <= index <= lastIndex()}. */
    long term(long index);

    /** Returns the index from which all entries are in memory. Of earlier ones, only terms and checksums are. */
    default long firstInMemory() {
        return firstIndex();
    }

    /** Returns the {@link Entry#checksum} of an entry before {@link #firstInMemory}; 0 if it is unknown. */
    default int evictedChecksum(long index) {
        return 0;
    }

    /**
     * Returns whether {@link #entries} can begin at this index now. If not, the storage has the entry read in the
     * background, and {@link Raft#entriesFetched} follows.
     */
    default boolean fetch(long index) {
        return true;
    }

    /**
     * Returns the entries from {@code low} (inclusive) to {@code high} (exclusive), limited to {@code maxBytes} as
     * counted by {@link RaftCodec#entrySize}, but at least one; {@code firstIndex() <= low < high <= lastIndex() + 1}.
     * Before {@link #firstInMemory}, {@link #fetch} must have returned true, and the result may end early.
     */
    List<Entry> entries(long low, long high, long maxBytes);

    /**
     * Returns the latest snapshot, or {@link Snapshot#EMPTY} if none can be sent now. Its index is at least
     * {@code firstIndex() - 1}.
     */
    Snapshot snapshot();
}
