// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.wal;

import java.util.Collections;
import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;

/**
 * The content of a WAL when it was opened.
 *
 * @param wal the log, ready for appending
 * @param metadata the metadata record
 * @param hardState the last hard state
 * @param entries the entries after the snapshot, without gaps. They may not fit in memory, so do not copy the list. A
 *     long one is read from disk on access, is not thread-safe, and may throw {@link java.io.UncheckedIOException}
 * @param snapshots the snapshot records in the segments that were read, oldest first; the last ones may not be
 *     committed
 */
public record WalRecovery(
        Wal wal, Bytes metadata, HardState hardState, List<Entry> entries, List<WalSnapshot> snapshots) {
    public WalRecovery {
        entries = Collections.unmodifiableList(entries);
        snapshots = List.copyOf(snapshots);
    }
}
