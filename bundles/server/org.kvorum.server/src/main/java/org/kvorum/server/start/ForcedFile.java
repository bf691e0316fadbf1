// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.nio.file.Path;
import org.kvorum.api.env.Disk;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.support.SmallFiles;

/**
 * The file {@code member/kvorum/forced}, which shows that the last start had {@code --force-new-cluster}. The flag is
 * ignored while the file exists: left in a unit file, it would remove the members that were added since. A start
 * without the flag deletes the file. All methods block.
 */
public record ForcedFile(Disk disk, ServerSettings options) {
    private static final String TEXT = "--force-new-cluster is ignored while the file 'forced' exists\n";

    public Path path() {
        return options.ownDirectory().resolve("forced");
    }

    public boolean exists() throws IOException {
        return disk.exists(path());
    }

    /** Creates the file durably, unless it exists. */
    public void create() throws IOException {
        if (!exists()) {
            disk.createDirectories(options.ownDirectory());
            SmallFiles.replace(disk, path(), TEXT);
            disk.syncDirectory(options.ownDirectory());
        }
    }

    private Path unfinished() {
        return options.ownDirectory().resolve("forcing");
    }

    /**
     * Returns whether a start has begun to force a cluster and has not finished. The next one must, even without the
     * flag.
     */
    public boolean isUnfinished() throws IOException {
        return disk.exists(unfinished());
    }

    /** Call this before the first change that only a forced cluster may have. */
    public void begin() throws IOException {
        SmallFiles.replace(disk, unfinished(), TEXT);
        disk.syncDirectory(options.ownDirectory());
    }

    /** Creates the file after {@link #begin}. */
    public void finish() throws IOException {
        disk.rename(unfinished(), path());
        disk.syncDirectory(options.ownDirectory());
    }

    /** Deletes the file durably, if it exists. */
    public void delete() throws IOException {
        if (exists()) {
            disk.delete(path());
            disk.syncDirectory(options.ownDirectory());
        }
    }
}
