// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** The file operations that differ between POSIX systems and Windows. */
public final class PortableFiles {
    private PortableFiles() {}

    /** Returns whether the rules of POSIX apply to a path. */
    public static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Returns the attributes of a new file with mode 0600. On Windows, it inherits the permissions of its parent. */
    public static FileAttribute<?>[] privateFile(Path file) {
        return mode(file, "rw-------");
    }

    /** Like {@link #privateFile}, for a directory with mode 0700. */
    public static FileAttribute<?>[] privateDirectory(Path directory) {
        return mode(directory, "rwx------");
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
        return isPosix(path) ? new FileAttribute<?>[] {mode} : new FileAttribute<?>[0];
    }

    /**
     * Locks a file until the channel is closed; returns false if another process holds the lock.
     *
     * <p>Windows denies other handles access to a locked range, even in the same process. So the range is one byte
     * beyond any content. It still conflicts with a lock on the whole file, which etcd takes.
     */
    public static boolean tryLock(FileChannel channel) throws IOException {
        return channel.tryLock(Long.MAX_VALUE - 1, 1, false) != null;
    }

    /**
     * Renames a file or directory atomically, and replaces a file of the new name.
     *
     * <p>Windows cannot replace an open file, but can rename it. That case takes two steps, and a crash between them
     * leaves the old file with the suffix {@code .replaced}.
     */
    public static void rename(Path from, Path to) throws IOException {
        try {
            move(from, to);
        } catch (AccessDeniedException e) {
            if (isPosix(to) || !Files.isRegularFile(to)) {
                throw e;
            }
            var replaced = Files.createTempFile(to.toAbsolutePath().getParent(), to.getFileName() + ".", ".replaced");
            Files.delete(replaced);
            move(to, replaced);
            try {
                move(from, to);
            } catch (IOException again) {
                move(replaced, to);
                throw again;
            }
            Files.delete(replaced);
        }
    }

    private static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Makes the changes of a directory durable. Does nothing on Windows, where Java cannot open a directory. */
    public static void syncDirectory(Path directory) throws IOException {
        if (isPosix(directory)) {
            try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }
}
