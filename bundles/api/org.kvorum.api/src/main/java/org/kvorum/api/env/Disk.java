// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.env;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The file operations that a log needs, and no others, so that the simulator can lose and tear writes. Thread-safe;
 * every call may block.
 */
@ProviderType
public interface Disk {
    /**
     * Returns whether the path names a file or directory.
     *
     * @throws IOException if that is unknown, for example without access to a parent
     */
    boolean exists(Path path) throws IOException;

    /** Returns the length of a file; empty if it is missing, or is not a regular file. */
    OptionalLong sizeBytes(Path file) throws IOException;

    /** Returns the names in the directory, sorted; empty if there is no such directory. */
    List<String> list(Path directory) throws IOException;

    /** Like {@link #list(Path)}, but only the names that are greater than a string. The others take no memory. */
    default List<String> list(Path directory, String after) throws IOException {
        return list(directory).stream()
                .filter(name -> name.compareTo(after) > 0)
                .toList();
    }

    /** Creates the directory and its parents with mode 0700 where they are missing. */
    void createDirectories(Path directory) throws IOException;

    /** Opens a file to read it; fails with {@link java.nio.file.NoSuchFileException} if it is missing. */
    DiskFile openForReading(Path file) throws IOException;

    /** Opens a file to read and write it, creating it with mode 0600 if it is missing. */
    DiskFile openForWriting(Path file) throws IOException;

    /**
     * Renames a file or directory atomically, replacing a file of the new name. Durable only after
     * {@link #syncDirectory}. On Windows, replacing an open file is not atomic, and a directory with an open file
     * cannot be renamed.
     */
    void rename(Path from, Path to) throws IOException;

    /** Deletes a file, or an empty directory; nothing happens if it is missing. */
    void delete(Path path) throws IOException;

    /**
     * Returns whether the content of a file has no other name: the path is not a symbolic link, and there is no other
     * hard link. {@code false} if unknown.
     */
    boolean isOnlyName(Path file) throws IOException;

    /** Returns whether the last name of an existing path is a symbolic link. */
    boolean isSymbolicLink(Path path) throws IOException;

    /** Returns how many more bytes this process may write to the disk of a directory; empty if unknown. */
    OptionalLong freeBytes(Path directory);

    /** Returns how many bytes all files use on the disk of a directory; empty if unknown. */
    default OptionalLong usedBytes(Path directory) {
        return OptionalLong.empty();
    }

    /** Returns a value that differs when another file or directory has taken the path. */
    default Object identity(Path path) throws IOException {
        return path;
    }

    /** Makes creations, renames and deletions in the directory durable. */
    void syncDirectory(Path directory) throws IOException;

    /**
     * Takes an exclusive lock on a file for this process, creating the file if it is missing.
     *
     * @throws DiskLockedException if another process (or this one) holds it
     */
    AutoCloseable lock(Path file) throws IOException;

    /**
     * Returns a path of a directory for a library that opens files itself. If other users can replace a parent, the
     * directory is created, and the path keeps leading to it.
     */
    default Path pin(Path directory) throws IOException {
        return directory;
    }

    /**
     * Like {@link #lock}, but also takes the lock of etcd's database and its tools, {@code flock}, where it is
     * available.
     *
     * @param wait whether to wait, as etcd does, while only that lock is held
     */
    default AutoCloseable lockDatabase(Path file, boolean wait) throws IOException {
        return lock(file);
    }
}
