// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import org.kvorum.api.env.Disk;
import org.kvorum.server.settings.ServerSettings;

/**
 * Makes the files of a member durable before anything reads them.
 *
 * <p>A process that is killed between a write and its fsync leaves that write in the page cache. The next process
 * cannot distinguish it from durable data, and would build on it: reuse the pages that an unsynced meta page has freed,
 * acknowledge unsynced entries, or delete what an unsynced rename has replaced. A later power failure would then lose
 * both states. The same holds for a directory that an operator has just copied.
 *
 * <p>All files are synced, whatever their names, so this also covers the files of any storage engine.
 */
final class ExistingFiles {
    private ExistingFiles() {}

    /** Syncs the member directory, the WAL directory, and the paths to them. Call it with the lock held. Blocks. */
    static void sync(Disk disk, ServerSettings options) throws IOException {
        if (!options.fsync()) {
            return;
        }
        var member = options.memberDirectory().toAbsolutePath();
        syncTree(disk, member);
        syncParents(disk, member, 2);
        var wal = options.wal().walDirectory().toAbsolutePath();
        if (!wal.startsWith(member) && disk.exists(wal)) {
            // Not its subdirectories: --wal-dir may name a mount point with the files of others.
            for (var name : disk.list(wal)) {
                syncIfFile(disk, wal.resolve(name));
            }
            disk.syncDirectory(wal);
            syncParents(disk, wal, 1);
        }
    }

    private static void syncTree(Disk disk, Path path) throws IOException {
        try {
            if (!syncIfFile(disk, path)) {
                for (var name : disk.list(path)) {
                    syncTree(disk, path.resolve(name));
                }
                disk.syncDirectory(path);
            }
        } catch (AccessDeniedException | NoSuchFileException | NotDirectoryException e) {
            // An inaccessible directory, a broken link or a socket: the member cannot read data from it either.
        }
    }

    /** Returns whether the path is a regular file. */
    private static boolean syncIfFile(Disk disk, Path path) throws IOException {
        if (disk.sizeBytes(path).isEmpty()) {
            return false;
        }
        try (var file = disk.openForReading(path)) {
            file.sync();
        } catch (AccessDeniedException e) {
            // If the member needs this file, the code that opens it reports that with a better message.
        }
        return true;
    }

    /**
     * Syncs all parents, because a start may have created any of them. Otherwise a power failure could remove the whole
     * directory, with the member's votes in it.
     *
     * @param required how many of the nearest ones must succeed; others may be on a file system that cannot sync
     */
    private static void syncParents(Disk disk, Path path, int required) throws IOException {
        int distance = 1;
        for (var parent = path.getParent(); parent != null; parent = parent.getParent(), distance++) {
            try {
                disk.syncDirectory(parent);
            } catch (IOException e) {
                // Without access to a directory, the member cannot have created anything in it.
                if (distance <= required && !(e instanceof AccessDeniedException)) {
                    throw e;
                }
            }
        }
    }
}
