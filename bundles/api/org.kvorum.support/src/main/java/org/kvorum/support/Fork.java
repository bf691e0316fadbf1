// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.kvorum.api.env.Disk;

/**
 * The file {@code member/kvorum/fork}: where {@code --force-new-cluster} has left the log of the old cluster. The
 * member writes it before it forks, and the backup deletes it when it has a new timeline. All methods block.
 *
 * @param index that of the forced snapshot, which follows the last entry of the old log
 * @param term that of this last entry
 */
public record Fork(long index, long term) {
    private static final String FILE = "fork";

    /** Reads the file in the member's own directory. If it is corrupt, it still shows that there was a fork. */
    public static Optional<Fork> read(Disk disk, Path directory) throws IOException {
        if (!disk.exists(directory.resolve(FILE))) {
            return Optional.empty();
        }
        var text = SmallFiles.read(disk, directory.resolve(FILE)).strip();
        var numbers = (text.matches("\\d{1,18} \\d{1,18}") ? text : "0 0").split(" ", 2);
        return Optional.of(new Fork(Long.parseLong(numbers[0]), Long.parseLong(numbers[1])));
    }

    /** Writes the file durably. */
    public void write(Disk disk, Path directory) throws IOException {
        SmallFiles.replace(disk, directory.resolve(FILE), index + " " + term + "\n");
        disk.syncDirectory(directory);
    }

    /** Deletes the file durably. */
    public static void delete(Disk disk, Path directory) throws IOException {
        disk.delete(directory.resolve(FILE));
        disk.syncDirectory(directory);
    }

    /** Returns whether an entry is certainly one that the old cluster has committed, and the forced one lacks. */
    public boolean lacks(long entryIndex, long entryTerm) {
        return entryIndex == index || (entryIndex < index && term < entryTerm);
    }
}
