// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * Keys as they were at a revision. Takes only a reference to the entry of each key, because a large response may keep
 * millions of them for a while; each state is created when it is read. So the revision must be complete: a later change
 * in the same revision would replace the state.
 */
final class RowsAt extends AbstractList<KeyState> implements RandomAccess {
    private final List<KeyEntry> entries;
    private final long revision;

    /**
     * Creates a view of entries that existed at the revision. A {@link KeyState} stands for itself, even if it is
     * newer.
     */
    RowsAt(List<KeyEntry> entries, long revision) {
        this.entries = entries;
        this.revision = revision;
    }

    @Override
    public KeyState get(int index) {
        var entry = entries.get(index);
        return entry instanceof KeyState state ? state : Objects.requireNonNull(entry.at(revision));
    }

    @Override
    public int size() {
        return entries.size();
    }
}
