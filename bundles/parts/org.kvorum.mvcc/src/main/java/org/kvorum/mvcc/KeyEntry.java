// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.HeapArrays;

/**
 * A key in the index, with its changes. The same entry belongs to several published versions of the index: a put may
 * add its change in place, because no reader of an older version requests a revision as new as that. Whether the key
 * exists never changes in place.
 *
 * <p>Most keys of a large store were written only once, or their older changes are compacted. These have a
 * {@link KeyState}, others a {@link KeyHistory}. A deletion wraps either in a {@link DeletedKey}.
 */
abstract sealed class KeyEntry permits KeyState, KeyHistory, DeletedKey {
    static final int ARRAY_HEADER_BYTES = 16;

    /**
     * The heap size of the object itself, and of its slot in a leaf with the head of its key. With random keys, a third
     * of each leaf is empty.
     */
    private static final int BYTES = 32 + 14;

    private final byte[] key;

    KeyEntry(byte[] key) {
        this.key = key;
    }

    final byte[] key() {
        return key;
    }

    final Bytes keyBytes() {
        return Bytes.wrap(key);
    }

    /** Returns whether the key exists after the last change. */
    abstract boolean isLive();

    /** Returns the state after the last change, deletions included. */
    abstract KeyState last();

    /** Returns the state at the revision, {@code null} if the key did not exist. */
    @Nullable
    abstract KeyState at(long revision);

    /** Returns the last change up to the revision, deletions included, {@code null} if there is none. */
    @Nullable
    abstract RevisionKey newest(long revision);

    /** Returns whether the change before the {@link #newest} one is a deletion in the same revision. */
    abstract boolean deletedJustBefore(long revision);

    /** Passes the states after all changes up to the revision, deletions included, oldest first. */
    abstract void forEachChange(long revision, Consumer<KeyState> receiver);

    /** Returns the entry with one more change; it may be this object, changed in place. Writer only. */
    final KeyEntry with(KeyState change) {
        return isLive() && !change.isLive() ? new DeletedKey(this, change) : appended(change);
    }

    /** Like {@link #with}, but the result is always a {@link KeyHistory}. */
    abstract KeyEntry appended(KeyState change);

    /** Counts the puts whose value is no longer the current one. */
    int oldPuts() {
        return 0;
    }

    /** Returns the state after one of the {@link #oldPuts}; 0 is the oldest. */
    KeyState oldPut(int index) {
        throw new IndexOutOfBoundsException(index);
    }

    /**
     * Returns the entry after a compaction at the revision: this object if nothing changes, {@code null} if nothing
     * remains. Writer only.
     */
    @Nullable
    abstract KeyEntry compacted(long revision);

    /** Returns the size in bytes of key and value; 0 for a deleted key. */
    abstract long liveBytes();

    /** Estimates the heap size of the entry. */
    long bytes() {
        return BYTES + ARRAY_HEADER_BYTES + HeapArrays.bytes((key.length + 7L) & ~7);
    }

    /**
     * Returns whether etcd's hash at the revision includes the change as one that a compaction would keep. That is the
     * last change up to the revision, unless it is a deletion, or directly follows a deletion in the same revision. (If
     * two generations meet in the revision, etcd checks the older one.)
     */
    final boolean keeps(long revision, RevisionKey change) {
        var newest = newest(revision);
        return newest != null
                && !newest.tombstone()
                && newest.main() == change.main()
                && newest.sub() == change.sub()
                && (newest.main() < revision || !deletedJustBefore(revision));
    }
}
