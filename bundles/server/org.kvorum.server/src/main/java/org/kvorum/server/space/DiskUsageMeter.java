// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.space;

import java.io.IOException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.kvorum.api.env.Disk;
import org.kvorum.api.member.SpaceStatus.DiskUsage;

/** Measures the disk of the data directory, or that of the WAL if it has less free space. Blocks. */
record DiskUsageMeter(Disk disk, Path memberDirectory, Path walDirectory) {
    /** Two readings of one disk differ by what was written between them. */
    private static final long SAME_DISK_BYTES = 16 << 20;

    /** Returns its free bytes; empty if it does not report them. */
    OptionalLong freeBytes() {
        return disk.freeBytes(fullest());
    }

    private Path fullest() {
        return disk.freeBytes(walDirectory).orElse(Long.MAX_VALUE)
                        < disk.freeBytes(memberDirectory).orElse(Long.MAX_VALUE)
                ? walDirectory
                : memberDirectory;
    }

    DiskUsage usage() throws IOException {
        var used = disk.usedBytes(fullest());
        if (used.isEmpty()) {
            return DiskUsage.UNKNOWN;
        }
        long database = bytesOnDisk(memberDirectory, used.getAsLong());
        long wal = bytesOnDisk(walDirectory, used.getAsLong());
        return new DiskUsage(database, wal, Math.max(0, used.getAsLong() - database - wal));
    }

    private long bytesOnDisk(Path directory, long usedBytes) throws IOException {
        return Math.abs(disk.usedBytes(directory).orElse(0) - usedBytes) <= SAME_DISK_BYTES ? bytes(directory) : 0;
    }

    private long bytes(Path directory) throws IOException {
        long sum = 0;
        for (var name : disk.list(directory)) {
            var path = directory.resolve(name);
            // Only root can read lost+found.
            if (!path.equals(walDirectory) && !name.equals("lost+found")) {
                var size = disk.sizeBytes(path);
                try {
                    sum += size.isPresent() ? size.getAsLong() : bytes(path);
                } catch (NotDirectoryException e) {
                    // a socket, which takes no space
                }
            }
        }
        return sum;
    }
}
