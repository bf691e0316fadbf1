// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.text.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a received database to a temporary file, which gets its final name only when it is complete and synced. File
 * loop only. {@link #commit} reports the first failure.
 */
public final class ReceivedSnapshotFile {
    private static final Logger LOG = LoggerFactory.getLogger(ReceivedSnapshotFile.class);
    /**
     * Syncs after this many bytes. A single sync at the end could take longer than the five seconds that the sender
     * waits for the response.
     */
    private static final long SYNC_BYTES = 16 << 20;

    /** A large database must leave this much of the disk free, so that the log can continue. */
    private static final long RESERVE_BYTES = 128 << 20;

    private static final String TEMPORARY_PREFIX = "tmp";
    private static final String SUFFIX = ".snap.db";

    private final Disk disk;
    private final Path directory;
    private final Path temporary;
    private final Path target;
    private final FailPoints failPoints;
    private final OptionalLong sizeBytes;
    private final CRC32C checksum = new CRC32C();
    private @Nullable DiskFile file;
    private @Nullable String failure;
    private long length;
    private long synced;

    ReceivedSnapshotFile(
            Disk disk,
            Path directory,
            long index,
            OptionalLong sizeBytes,
            RandomGenerator random,
            FailPoints failPoints) {
        this.sizeBytes = sizeBytes;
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

    /** Returns the size that the sender has announced, if it has; any thread. */
    OptionalLong sizeBytes() {
        return sizeBytes;
    }

    /** Appends bytes. Returns {@code false} if the file has failed. */
    boolean write(ByteBuffer content) {
        if (failure != null) {
            return false;
        }
        try {
            var open = open();
            int bytes = content.remaining();
            checksum.update(content.duplicate());
            open.write(content, length);
            length += bytes;
            if (SYNC_BYTES <= length - synced) {
                open.sync();
                synced = length;
                requireSpace();
            }
        } catch (IOException e) {
            failure = ErrorText.of(e);
        }
        return failure == null;
    }

    private void requireSpace() throws IOException {
        long needed = sizeBytes.orElse(length) - length;
        long free = disk.freeBytes(directory).orElse(Long.MAX_VALUE);
        if (free - RESERVE_BYTES < needed) {
            throw new IOException("no space left for the database in " + directory + ": " + free + " bytes are free, "
                    + needed + " more will arrive, and " + RESERVE_BYTES + " must stay free");
        }
    }

    /** Lets {@link #commit} fail unless all bytes have this CRC-32C. */
    void requireChecksum(int expected) {
        if (failure == null && expected != (int) checksum.getValue()) {
            failure = "checksum mismatch in the received database snapshot";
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
                failure = ErrorText.of(e);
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
                    .addKeyValue("error", e)
                    .log("failed to delete a partially received snapshot");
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
