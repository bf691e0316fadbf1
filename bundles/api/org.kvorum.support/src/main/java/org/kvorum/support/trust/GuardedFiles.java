// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support.trust;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Objects;
import java.util.Set;
import org.kvorum.text.PortableFiles;

/**
 * Changes files so that no other user can redirect the change. If a directory is not
 * {@linkplain TrustedPaths#isAssigned assigned}, any user may replace a part of its path with a link, at any time. Then
 * each part is opened relative to the one before, and the change is made relative to the last one.
 */
public final class GuardedFiles {
    private GuardedFiles() {}

    private interface Change<T> {
        T in(SecureDirectoryStream<Path> directory, Path name) throws IOException;
    }

    /** Opens a file for writing. A new one is private. */
    public static FileChannel open(Path file, Set<OpenOption> options) throws IOException {
        var attributes = PortableFiles.privateFile(file);
        if (!needsGuard(file)) {
            return FileChannel.open(file, options, attributes);
        }
        return inParent(file, (directory, name) -> {
            var opened = directory.newByteChannel(name, options, attributes);
            if (opened instanceof FileChannel channel) {
                return channel;
            }
            opened.close();
            throw new FileSystemException(
                    file.toString(), null, "this JVM cannot sync it; run chmod o-w on its parents");
        });
    }

    /** See {@link PortableFiles#rename}. */
    public static void rename(Path from, Path to) throws IOException {
        if (!needsGuard(from) && !needsGuard(to)) {
            PortableFiles.rename(from, to);
            return;
        }
        var _ = inParent(
                from,
                (source, oldName) -> inParent(to, (target, newName) -> {
                    source.move(oldName, target, newName);
                    return true;
                }));
    }

    /** Deletes a file, a link or an empty directory, if it exists. */
    public static void delete(Path path) throws IOException {
        if (!needsGuard(path)) {
            Files.deleteIfExists(path);
            return;
        }
        try {
            var _ = inParent(path, (directory, name) -> {
                if (attributes(directory, name).isDirectory()) {
                    directory.deleteDirectory(name);
                } else {
                    directory.deleteFile(name);
                }
                return true;
            });
        } catch (NoSuchFileException absent) {
            // there is nothing to delete
        }
    }

    /** Creates a private directory with its parents, unless a link that may not be followed is on the way. */
    public static void createDirectories(Path directory) throws IOException {
        try {
            var _ = !needsGuard(directory) || inParent(directory, (parent, name) -> true);
        } catch (NoSuchFileException absent) {
            // all parents that exist have passed
        }
        Files.createDirectories(directory, PortableFiles.privateDirectory(directory));
    }

    /**
     * Returns the identity of a directory in which a library will follow any link.
     *
     * @throws FileSystemException if root would then write where another user chooses
     */
    public static Object identityForLibrary(Path path) throws IOException {
        try (var directory = openDirectory(path.toAbsolutePath())) {
            var entry =
                    directory.getFileAttributeView(PosixFileAttributeView.class).readAttributes();
            if (FileEntry.of(Path.of("/proc/self")).uid() == 0
                    && (!TrustedPaths.isRootOrThisUser(entry.owner())
                            || entry.permissions().contains(PosixFilePermission.OTHERS_WRITE))) {
                throw new FileSystemException(
                        path.toString(),
                        null,
                        "other users can choose where root writes; check its files, and run: chown -R root " + path
                                + " && chmod -R o-w " + path);
            }
            return entry.fileKey();
        }
    }

    /** Returns whether any user can replace a parent of the path. */
    public static boolean needsGuard(Path path) throws IOException {
        var parent = path.toAbsolutePath().getParent();
        return parent != null && TrustedPaths.hasOwners(parent) && !TrustedPaths.isAssigned(parent);
    }

    private static <T> T inParent(Path path, Change<T> change) throws IOException {
        var absolute = path.toAbsolutePath();
        try (var directory = openDirectory(Objects.requireNonNull(absolute.getParent()))) {
            return change.in(directory, Objects.requireNonNull(absolute.getFileName()));
        } catch (NoSuchFileException e) {
            // The exceptions of an open directory have only the last name.
            throw new NoSuchFileException(path.toString());
        } catch (AccessDeniedException e) {
            throw new AccessDeniedException(path.toString());
        }
    }

    @SuppressWarnings("StreamResourceLeak") // the caller closes it
    private static SecureDirectoryStream<Path> openDirectory(Path path) throws IOException {
        var above = path.getParent();
        if (above == null || TrustedPaths.isAssigned(path)) {
            var directory = Files.newDirectoryStream(path);
            if (directory instanceof SecureDirectoryStream<Path> secure) {
                return secure;
            }
            directory.close();
            throw new FileSystemException(path.toString(), null, "all users can write to it; run chmod o-w on it");
        }
        return openDirectory(above, Objects.requireNonNull(path.getFileName()));
    }

    @SuppressWarnings("StreamResourceLeak") // the caller closes it
    private static SecureDirectoryStream<Path> openDirectory(Path above, Path name) throws IOException {
        SecureDirectoryStream<Path> parent;
        try {
            parent = openDirectory(above);
        } catch (AccessDeniedException unreadable) {
            // Java opens only directories that it may list, so one with a mode such as 711 is passed by its name.
            var higher = above.getParent();
            if (higher == null) {
                throw unreadable;
            }
            if (Files.isSymbolicLink(above) && TrustedPaths.isForeign(above) && !TrustedPaths.leadsToItsOwner(above)) {
                throw TrustedPaths.refusalOf(above);
            }
            return openDirectory(
                    higher, Objects.requireNonNull(above.getFileName()).resolve(name));
        }
        try (parent) {
            var entry = attributes(parent, name);
            if (!entry.isSymbolicLink()) {
                return parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS);
            }
            var target = parent.newDirectoryStream(name);
            boolean trusted = false;
            try {
                // The link may have changed meanwhile, so the owner is that of the directory that is open now.
                trusted = TrustedPaths.isRootOrThisUser(entry.owner())
                        || entry.owner()
                                .equals(target.getFileAttributeView(PosixFileAttributeView.class)
                                        .getOwner());
            } finally {
                if (!trusted) {
                    target.close();
                }
            }
            if (!trusted) {
                throw TrustedPaths.refusalOf(above.resolve(name));
            }
            return target;
        }
    }

    private static PosixFileAttributes attributes(SecureDirectoryStream<Path> directory, Path name) throws IOException {
        return directory
                .getFileAttributeView(name, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .readAttributes();
    }
}
