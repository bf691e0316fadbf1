// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.wal.WalOptions;

/**
 * Deletes segments, and frees their space later, in steps. A file system that reports free blocks to the disk (the
 * mount option {@code discard}) delays all syncs meanwhile, for a whole segment by some 50 ms. A deleted file keeps its
 * blocks as long as it is open. Thread-safe.
 */
final class DeletedSegments implements Closeable {
    static final int STEPS = 16;

    private final Disk disk;
    private final WalOptions options;
    private final Queue<DiskFile> open = new ConcurrentLinkedQueue<>();

    DeletedSegments(Disk disk, WalOptions options) {
        this.disk = disk;
        this.options = options;
    }

    /** Deletes a segment. Does not wait for {@link #shrink}. */
    void delete(Path segment) throws IOException {
        if (!disk.isOnlyName(segment)) {
            // a backup may have the same content under another name, so it must not shrink
            disk.delete(segment);
            return;
        }
        var file = disk.openForWriting(segment);
        try {
            disk.delete(segment);
            // Otherwise a power failure could bring back a shortened segment, which is a corrupt log.
            if (options.fsync()) {
                disk.syncDirectory(options.walDirectory());
            }
        } catch (IOException e) {
            file.close();
            throw e;
        }
        open.add(file);
    }

    /** Frees one step of the oldest segment; returns whether more is left. */
    synchronized boolean shrink() throws IOException {
        var oldest = open.peek();
        if (oldest != null && !shorten(oldest)) {
            open.remove().close();
        }
        return !open.isEmpty();
    }

    /** Returns {@code false} if the rest must be freed in one step. */
    private boolean shorten(DiskFile file) {
        try {
            long rest = file.size() - options.segmentBytes() / STEPS;
            if (rest > 0) {
                file.truncate(rest);
            }
            return rest > 0;
        } catch (IOException e) {
            // a full copy-on-write file system rejects even this
            return false;
        }
    }

    /** Frees all space in one step. */
    @Override
    public synchronized void close() throws IOException {
        for (var file = open.poll(); file != null; file = open.poll()) {
            file.close();
        }
    }
}
