// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;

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

    /** Returns whether a user of a POSIX system is root, or the user of this process. */
    public static boolean isRootOrThisUser(UserPrincipal user) throws IOException {
        // The user of a container often has no name.
        var process = Path.of("/proc/self");
        boolean isThisUser = Files.exists(process)
                ? user.equals(Files.getOwner(process))
                : ProcessHandle.current()
                        .info()
                        .user()
                        .filter(user.getName()::equals)
                        .isPresent();
        return isThisUser
                || user.equals(
                        FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName("0"));
    }

    /** Returns whether neither root nor the user of this process owns a file. It does not follow a symbolic link. */
    public static boolean isForeign(Path path) throws IOException {
        return isPosix(path) && !isRootOrThisUser(Files.getOwner(path, LinkOption.NOFOLLOW_LINKS));
    }

    /** Returns whether a symbolic link leads to a file or directory of the link's owner. */
    public static boolean leadsToItsOwner(Path link) throws IOException {
        return Files.exists(link) && Files.getOwner(link).equals(Files.getOwner(link, LinkOption.NOFOLLOW_LINKS));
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
