// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a received database to a temporary file, which gets its final name only when it is complete and synced. File
 * loop only. {@link #commit} reports the first failure.
 */
public final class SnapshotFile {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFile.class);
    /**
     * Syncs after this many bytes. A single sync at the end could take longer than the five seconds that the sender
     * waits for the answer.
     */
    private static final long SYNC_BYTES = 16 << 20;

    private static final String TEMPORARY_PREFIX = "tmp";
    private static final String SUFFIX = ".snap.db";

    private final Disk disk;
    private final Path directory;
    private final Path temporary;
    private final Path target;
    private final FailPoints failPoints;
    private @Nullable DiskFile file;
    private @Nullable String failure;
    private long length;
    private long synced;

    SnapshotFile(Disk disk, Path directory, long index, RandomGenerator random, FailPoints failPoints) {
        this.failPoints = failPoints;
        this.disk = disk;
        this.directory = directory;
        this.temporary = directory.resolve(TEMPORARY_PREFIX + HexFormat.of().toHexDigits(random.nextLong()) + SUFFIX);
        this.target = directory.resolve(HexFormat.of().toHexDigits(index) + SUFFIX);
    }

    /** Deletes the files of interrupted transfers in the directory. */
    public static void deleteLeftovers(Disk disk, Path directory) throws IOException {
        for (var name : disk.list(directory)) {
            if (name.startsWith(TEMPORARY_PREFIX) && name.endsWith(SUFFIX)) {
                disk.delete(directory.resolve(name));
            }
        }
    }

    void write(ByteBuffer content) {
        if (failure != null) {
            return;
        }
        try {
            var open = open();
            int bytes = content.remaining();
            open.write(content, length);
            length += bytes;
            if (SYNC_BYTES <= length - synced) {
                open.sync();
                synced = length;
            }
        } catch (IOException e) {
            failure = String.valueOf(e);
        }
    }

    /** Checks a complete file. */
    interface Check {
        void of(Path file) throws IOException;
    }

    /** Syncs, checks and renames the file. Returns the failure, or {@code null}. */
    @Nullable
    String commit(Check check) {
        if (failure == null) {
            try {
                open().sync();
                close();
                check.of(temporary);
                if (disk.exists(target)) {
                    // The existing file is complete, too, and both have the same index.
                    disk.delete(temporary);
                } else {
                    disk.rename(temporary, target);
                    failPoints.reach(FailPoint.SNAP_DB_RENAME_BEFORE_DIR_SYNC);
                }
                failure = failPoints.failure(FailPoint.SNAP_DB_DIR_SYNC_ERROR);
                if (failure == null) {
                    disk.syncDirectory(directory);
                }
            } catch (IOException e) {
                failure = String.valueOf(e);
            }
        }
        if (failure != null) {
            discard();
        }
        return failure;
    }

    void discard() {
        try {
            close();
            disk.delete(temporary);
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("file", temporary)
                    .addKeyValue("error", e.toString())
                    .log("cannot delete what was received of a snapshot");
        }
    }

    private DiskFile open() throws IOException {
        var open = file;
        if (open == null) {
            disk.createDirectories(directory);
            open = disk.openForWriting(temporary);
            file = open;
        }
        return open;
    }

    private void close() throws IOException {
        var open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }
}
