// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An existing key's entry, followed by its deletion. It adds the same size to every entry. Immutable. */
final class DeletedKey extends KeyEntry {
    private static final int OWN_BYTES = 32;

    private final KeyEntry before;
    private final long mod;
    private final int sub;

    DeletedKey(KeyEntry before, KeyState deletion) {
        super(before.key());
        this.before = before;
        this.mod = deletion.mod();
        this.sub = deletion.sub();
    }

    @Override
    boolean isLive() {
        return false;
    }

    @Override
    KeyState last() {
        return KeyState.deleted(key(), mod, sub);
    }

    @Override
    @Nullable
    KeyState at(long revision) {
        return revision < mod ? before.at(revision) : null;
    }

    @Override
    @Nullable
    RevisionKey newest(long revision) {
        return revision < mod ? before.newest(revision) : new RevisionKey(mod, sub, true);
    }

    @Override
    boolean deletedJustBefore(long revision) {
        return revision < mod && before.deletedJustBefore(revision);
    }

    @Override
    void forEachChange(long revision, Consumer<KeyState> receiver) {
        before.forEachChange(revision, receiver);
        last().forEachChange(revision, receiver);
    }

    @Override
    KeyEntry appended(KeyState change) {
        return before.appended(last()).appended(change);
    }

    @Override
    @Nullable
    KeyEntry compacted(long revision) {
        if (mod <= revision) {
            return last().compacted(revision);
        }
        var rest = Objects.requireNonNull(before.compacted(revision));
        return rest == before ? this : new DeletedKey(rest, last());
    }

    @Override
    long liveBytes() {
        return 0;
    }

    @Override
    long bytes() {
        return before.bytes() + OWN_BYTES;
    }

    @Override
    int oldPuts() {
        return before.oldPuts() + 1;
    }

    @Override
    KeyState oldPut(int index) {
        return index == before.oldPuts() ? before.last() : before.oldPut(index);
    }
}
