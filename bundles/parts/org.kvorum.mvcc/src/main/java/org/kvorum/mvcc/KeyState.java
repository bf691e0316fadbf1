// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A key as it is after one of its changes. Immutable. */
sealed class KeyState extends KeyEntry {
    /** The value size of a change that is not the last one; the index does not store it. */
    static final int UNKNOWN = -1;

    private static final int TOMBSTONE = Integer.MIN_VALUE;

    /**
     * Marks a change with a lease. The lease id is only in the record, which need not be read if this bit is not set.
     */
    private static final int LEASED = 1 << 30;

    private final long mod;
    private final int subAndMark;
    private final int valueBytes;

    private KeyState(byte[] key, long mod, int subAndMark, int valueBytes) {
        super(key);
        this.mod = mod;
        this.subAndMark = subAndMark;
        this.valueBytes = valueBytes;
    }

    /**
     * Returns the state after a put.
     *
     * @param valueBytes see {@link #valueBytes()}
     */
    static KeyState of(byte[] key, long mod, int sub, boolean leased, int valueBytes, long create, long version) {
        return of(key, mod, leased ? sub | LEASED : sub, valueBytes, create, version);
    }

    /** Returns the state after a put with the given {@link #subAndMark()}. */
    static KeyState of(byte[] key, long mod, int subAndMark, int valueBytes, long create, long version) {
        return version == 1 && create == mod
                ? new KeyState(key, mod, subAndMark, valueBytes)
                : new Rewritten(key, mod, subAndMark, valueBytes, create, version);
    }

    /** Returns the state after a delete. */
    static KeyState deleted(byte[] key, long mod, int sub) {
        return new KeyState(key, mod, sub | TOMBSTONE, 0);
    }

    /** Returns the state after another put. */
    final KeyState put(long main, int sub, boolean leased, int newValueBytes) {
        boolean live = isLive();
        return of(key(), main, sub, leased, newValueBytes, live ? create() : main, live ? version() + 1 : 1);
    }

    final long mod() {
        return mod;
    }

    final int sub() {
        return sub(subAndMark);
    }

    static int sub(int subAndMark) {
        return subAndMark & ~(TOMBSTONE | LEASED);
    }

    /** Returns the position in the revision, with a mark for a deletion and one for a lease. */
    final int subAndMark() {
        return subAndMark;
    }

    static boolean isTombstone(int subAndMark) {
        return (subAndMark & TOMBSTONE) != 0;
    }

    @Override
    final boolean isLive() {
        return !isTombstone(subAndMark);
    }

    /** Returns whether the change attached the key to a lease. */
    final boolean isLeased() {
        return (subAndMark & LEASED) != 0;
    }

    /** Returns the size in bytes of value and lease in the record, or {@link #UNKNOWN}. */
    final int valueBytes() {
        return valueBytes;
    }

    /** Returns the create revision; meaningless for a deleted key. */
    long create() {
        return mod;
    }

    /** Returns the version; meaningless for a deleted key. */
    long version() {
        return 1;
    }

    @Override
    final KeyState last() {
        return this;
    }

    @Override
    @Nullable
    final KeyState at(long revision) {
        return mod <= revision && isLive() ? this : null;
    }

    @Override
    @Nullable
    final RevisionKey newest(long revision) {
        return mod <= revision ? new RevisionKey(mod, sub(), !isLive()) : null;
    }

    @Override
    final boolean deletedJustBefore(long revision) {
        return false;
    }

    @Override
    final void forEachChange(long revision, Consumer<KeyState> receiver) {
        if (mod <= revision) {
            receiver.accept(this);
        }
    }

    @Override
    final KeyEntry appended(KeyState change) {
        return new KeyHistory(this, change);
    }

    @Override
    @Nullable
    final KeyEntry compacted(long revision) {
        return isLive() || revision <= mod ? this : null;
    }

    @Override
    final long liveBytes() {
        return isLive() ? (long) key().length + Math.max(0, valueBytes) : 0;
    }

    private static final class Rewritten extends KeyState {
        private static final int MORE_BYTES = 16;

        private final long create;
        private final long version;

        private Rewritten(byte[] key, long mod, int subAndMark, int valueBytes, long create, long version) {
            super(key, mod, subAndMark, valueBytes);
            this.create = create;
            this.version = version;
        }

        @Override
        long bytes() {
            return super.bytes() + MORE_BYTES;
        }

        @Override
        long create() {
            return create;
        }

        @Override
        long version() {
            return version;
        }
    }
}
