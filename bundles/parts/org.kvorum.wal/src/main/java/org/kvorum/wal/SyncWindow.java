// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

/**
 * The records between two syncs. Both etcd and {@link FileWal} sync an entry at the latest with the next hard state. So
 * a record after these two shows that everything before the entry was on disk, and a gap there is corruption.
 */
final class SyncWindow {
    private boolean hasEntry;
    private boolean full;

    void add(RecordType type) {
        hasEntry |= type == RecordType.ENTRY;
        full |= hasEntry && type == RecordType.HARD_STATE;
    }

    /** Returns whether the next record needs a sync before it. */
    boolean isFull() {
        return full;
    }
}
