// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.env.Disk;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.text.HumanSize;

/** A database file that is deleted again, with the directories that were made for it. */
final class TemporaryDatabase implements Closeable {

    private final Disk disk;
    private final Path file;

    /** Innermost first. */
    private final List<Path> made = new ArrayList<>();

    TemporaryDatabase(Disk disk, Path directory) throws IOException {
        this.disk = disk;
        this.file = directory.resolve(OfflineTools.RESTORING);
        for (var each = directory; each != null && !disk.exists(each); each = each.getParent()) {
            made.add(each);
        }
        disk.createDirectories(directory);
        disk.delete(file);
        clear();
        disk.syncDirectory(directory);
    }

    /** Empties the file. It stays, because it marks an unfinished restore. */
    void clear() throws IOException {
        try (var open = disk.openForWriting(file)) {
            open.truncate(0);
        }
    }

    Path file() {
        return file;
    }

    /** Rejects a restore that would fill the disk. */
    void requireSpace(long bytes) throws BackupException {
        var directory = Objects.requireNonNull(file.getParent());
        long free = disk.freeBytes(directory).orElse(Long.MAX_VALUE);
        if (free < bytes) {
            throw new BackupException("the restore needs " + HumanSize.of(bytes) + " of free space in " + directory
                    + ", but only " + HumanSize.of(free) + " is available");
        }
    }

    @Override
    public void close() throws IOException {
        disk.delete(file);
        for (var directory : made) {
            if (disk.list(directory).isEmpty()) {
                disk.delete(directory);
            }
        }
    }
}
