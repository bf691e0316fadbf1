// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/**
 * A change of synced data.
 *
 * @param before the content of the file without the corruption
 * @param after its content with the corruption; {@code null} if the file is missing
 */
record Corruption(
        Kind kind, Path file, Bytes before, @Nullable Bytes after) {
    /** The kinds of corruption. */
    enum Kind {
        FLIPPED_BIT,
        /** A block is zeros, or has its earlier content. */
        LOST_WRITE,
        /** A block is a copy of another one. */
        MISPLACED_WRITE,
        SHORT_FILE,
        MISSING_FILE,
        OLDER_FILE;

        boolean isInOneBlock() {
            return this == FLIPPED_BIT || this == LOST_WRITE || this == MISPLACED_WRITE;
        }
    }

    /** Returns the position of the first changed byte. */
    int start() {
        return after == null ? 0 : Arrays.mismatch(before.toByteArray(), after.toByteArray());
    }

    /** Returns the content of the file with the corrupt block put back, unless that block was written since. */
    byte @Nullable [] reverted(byte @Nullable [] now) {
        if (now == null || after == null || !kind.isInOneBlock()) {
            return now;
        }
        int metaBytes = 2 * Database.PAGE_BYTES;
        if (file.equals(Database.FILE)
                && start() < metaBytes
                && metaBytes <= now.length
                && Bytes.wrap(now).slice(0, metaBytes).equals(after.slice(0, metaBytes))) {
            // Nothing was committed since, but a commit that failed may have reused the pages of the lost meta page.
            return before.toByteArray();
        }
        int from = start() / Database.PAGE_BYTES * Database.PAGE_BYTES;
        int to = Math.min(before.length(), from + Database.PAGE_BYTES);
        if (to <= now.length && Bytes.wrap(now).slice(from, to).equals(after.slice(from, to))) {
            before.slice(from, to).copyTo(now, from);
        }
        return now;
    }

    @Override
    public String toString() {
        return kind + " of " + file + " from byte " + start() + " of " + before.length();
    }
}
