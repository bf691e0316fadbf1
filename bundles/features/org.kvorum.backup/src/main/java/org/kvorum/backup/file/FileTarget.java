// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.file;

import java.nio.file.Path;
import java.util.Set;
import org.kvorum.api.env.Disk;
import org.kvorum.spi.PluginContext;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.text.Url;

/**
 * Keeps backups in a directory. Several members may share it, if they run as the same user. It is not a service,
 * because it needs the member's disk.
 */
public final class FileTarget implements BackupTarget {
    /** The scheme of its URLs. */
    public static final String FILE = "file";

    private final Disk disk;
    private final Set<Path> seen;

    /** Creates a target. {@code seen} is a thread-safe set for the directories that are known to have existed. */
    public FileTarget(Disk disk, Set<Path> seen) {
        this.disk = disk;
        this.seen = seen;
    }

    @Override
    public String scheme() {
        return FILE;
    }

    @Override
    public ObjectStore open(String url, PluginContext context) {
        if (!url.startsWith("file:///") || url.contains("?") || url.contains("#")) {
            throw new IllegalArgumentException(
                    "expected file:///DIRECTORY, with three slashes and without a query, such as file:///mnt/backup");
        }
        return new FileObjects(Path.of(Url.parse(url).path()).normalize(), disk, context, seen);
    }
}
