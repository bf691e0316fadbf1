// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import java.io.IOException;
import java.nio.file.Path;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.UnsupportedFormatException;

/**
 * The file {@code member/kvorum/format}, with the format version of a data directory. A release must raise the version
 * before it writes anything that an earlier one would misread. A directory without the file, such as one of etcd, has
 * version 1. The methods with a disk block.
 */
public record DataFormat(Path ownDirectory) {
    /** The name of the file. */
    public static final String NAME = "format";

    private static final String VERSION = "1";

    public Path path() {
        return ownDirectory.resolve(NAME);
    }

    /**
     * Call this before any other access to the data directory.
     *
     * @throws UnsupportedFormatException if it has another version
     */
    public void requireSupported(Disk disk) throws IOException {
        if (disk.exists(path())) {
            requireSupported(SmallFiles.read(disk, path()));
        }
    }

    /** Like {@link #requireSupported(Disk)}, for the content of the file. */
    public void requireSupported(String content) throws UnsupportedFormatException {
        var found = content.strip();
        if (!found.equals(VERSION)) {
            throw new UnsupportedFormatException(
                    path(),
                    "the data directory has format version '" + found.substring(0, Math.min(found.length(), 20))
                            + "', but this version of Kvorum supports only " + VERSION);
        }
    }

    /** Writes the file. After a power failure it may be missing, which means the same. */
    public void write(Disk disk) throws IOException {
        SmallFiles.replace(disk, path(), VERSION + "\n");
    }
}
