// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.DiskLockedException;
import org.kvorum.support.trust.GuardedFiles;
import org.kvorum.support.trust.TrustedPaths;
import org.kvorum.text.PortableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of the operating system.
 *
 * <p>POSIX releases a process's lock on a file as soon as the process closes <em>any</em> of its handles of that file.
 * So the handles of a locked file stay open until the lock is released. On Windows, a lock belongs to its handle.
 *
 * <p>A lock does not keep another program from replacing the file: {@link Flock} may be unavailable, and {@code etcdutl
 * defrag} releases it before its rename. Writes to the old file would be lost, so its next sync fails.
 */
final class SystemDisk implements Disk {
    private static final Logger LOG = LoggerFactory.getLogger(SystemDisk.class);
    private static final long LOCK_RETRY_MILLIS = 100;

    /** Descriptors belong to the process, in which a member may start many times. */
    private static final PinnedDirectories PINNED = new PinnedDirectories();

    /**
     * The held locks, each as the handles to close when it is released. The key is the identity of the file, which does
     * not change when the file is renamed. Guarded by itself.
     */
    private final Map<Object, List<FileChannel>> locks = new HashMap<>();

    /** The identities of the locked files by their paths, unless this disk has replaced them. Guarded by the locks. */
    private final Map<Path, Object> names = new HashMap<>();

    @Override
    public boolean exists(Path path) throws IOException {
        return find(path).isPresent();
    }

    /** Returns the attributes; empty only if the system confirms that there is no such file. */
    private static Optional<BasicFileAttributes> find(Path path) throws IOException {
        try {
            return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private static boolean isDirectory(Path path) throws IOException {
        return find(path).filter(BasicFileAttributes::isDirectory).isPresent();
    }

    @Override
    public OptionalLong sizeBytes(Path file) throws IOException {
        try {
            var attributes = attributes(file);
            return attributes.isRegularFile() ? OptionalLong.of(attributes.size()) : OptionalLong.empty();
        } catch (NoSuchFileException e) {
            return OptionalLong.empty();
        }
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return list(directory, "");
    }

    @Override
    public List<String> list(Path directory, String after) throws IOException {
        if (find(directory).filter(found -> !found.isDirectory()).isPresent()) {
            // The JDK would open the file first. That fails differently for a socket, and blocks for a named pipe.
            throw new NotDirectoryException(directory.toString());
        }
        try (var children = Files.newDirectoryStream(directory)) {
            List<String> names = new ArrayList<>();
            for (var child : children) {
                var name = String.valueOf(child.getFileName());
                if (name.compareTo(after) > 0) {
                    names.add(name);
                }
            }
            names.sort(null);
            return List.copyOf(names);
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        // The JDK's own check would reject a symbolic link to a directory.
        if (!isDirectory(directory)) {
            GuardedFiles.createDirectories(directory);
        }
    }

    @Override
    public Path pin(Path directory) throws IOException {
        return PINNED.pin(directory);
    }

    @Override
    public DiskFile openForReading(Path file) throws IOException {
        var identity = identity(file);
        synchronized (locks) {
            // Use a handle that could not be closed. Otherwise each reading of a locked file would cost a descriptor.
            var handles = locks.get(identity);
            var kept = handles == null || handles.size() == 1 ? null : handles.removeLast();
            if (kept != null && kept.isOpen()) {
                return new ChannelFile(this, identity, kept);
            }
        }
        return new ChannelFile(this, identity, FileChannel.open(file, StandardOpenOption.READ));
    }

    @Override
    public DiskFile openForWriting(Path file) throws IOException {
        var channel = openOrCreate(file, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
        return new ChannelFile(this, identity(file), channel);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Object moved;
        synchronized (locks) {
            moved = names.remove(name(from));
            names.keySet().removeIf(path -> path.startsWith(name(from)) || path.equals(name(to)));
        }
        GuardedFiles.rename(from, to);
        synchronized (locks) {
            if (locks.containsKey(moved)) {
                names.put(name(to), moved);
            }
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        synchronized (locks) {
            names.remove(name(path));
        }
        GuardedFiles.delete(path);
    }

    private static Path name(Path path) {
        return path.toAbsolutePath().normalize();
    }

    /** Fails if the file is locked, and its path now leads to another file. A missing file is not a replaced one. */
    void requireNotReplaced(Object identity) throws IOException {
        var path = nameOf(identity);
        if (path.isEmpty()) {
            return;
        }
        Object found;
        try {
            found = identity(path.get());
        } catch (FileSystemException unknown) {
            // The member's watchdog reports missing and inaccessible files.
            return;
        }
        // This disk may have replaced it meanwhile.
        if (!found.equals(identity) && nameOf(identity).equals(path)) {
            throw new IOException(path.get() + " was replaced by another program, such as 'etcdutl defrag', while it"
                    + " was in use; restart the member, and run such tools only while it is stopped");
        }
    }

    private Optional<Path> nameOf(Object identity) {
        synchronized (locks) {
            for (var entry : names.entrySet()) {
                if (entry.getValue().equals(identity)) {
                    return Optional.of(entry.getKey());
                }
            }
            return Optional.empty();
        }
    }

    @Override
    public boolean isOnlyName(Path file) throws IOException {
        return file.getFileSystem().supportedFileAttributeViews().contains("unix")
                && !Files.isSymbolicLink(file)
                && Files.getAttribute(file, "unix:nlink").equals(1);
    }

    @Override
    public boolean isSymbolicLink(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isSymbolicLink();
    }

    /** Does not query a {@code FileStore}, which needs a mount point that some containers do not show. */
    @Override
    public OptionalLong freeBytes(Path directory) {
        var file = directory.toFile();
        return file.getTotalSpace() == 0 ? OptionalLong.empty() : OptionalLong.of(file.getUsableSpace());
    }

    @Override
    public OptionalLong usedBytes(Path directory) {
        var file = directory.toFile();
        long total = file.getTotalSpace();
        return total == 0 ? OptionalLong.empty() : OptionalLong.of(total - file.getFreeSpace());
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        PortableFiles.syncDirectory(directory);
    }

    @Override
    public Closeable lockDatabase(Path file, boolean wait) throws IOException {
        var flock = flock(file, wait);
        try {
            var lock = lock(file);
            return () -> {
                try (flock) {
                    lock.close();
                }
            };
        } catch (DiskLockedException e) {
            // On NFS and SMB, both kinds are the same, so one is enough. On SMB, flock would block our other handles.
            flock.close();
            return lock(file);
        } catch (IOException | RuntimeException e) {
            flock.close();
            throw e;
        }
    }

    private Closeable flock(Path file, boolean wait) throws IOException {
        for (boolean first = true; ; first = false) {
            // Never wait for a member. If it is in this process, closing another handle would even release its lock.
            lock(file).close();
            var identity = identity(file);
            var flock = Flock.tryLock(file);
            if (flock != null) {
                boolean same = false;
                try {
                    // The last holder may have replaced the file.
                    same = identity.equals(identity(file));
                } finally {
                    if (!same) {
                        flock.close();
                    }
                }
                if (same) {
                    return flock;
                }
            }
            if (!wait) {
                throw new DiskLockedException(file);
            }
            if (first) {
                LOG.atWarn()
                        .addKeyValue("path", file.toString())
                        .log("waiting for the database, which is locked by another process, such as etcdutl");
            }
            try {
                Thread.sleep(LOCK_RETRY_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new DiskLockedException(file);
            }
        }
    }

    @Override
    public Closeable lock(Path file) throws IOException {
        synchronized (locks) {
            if (exists(file) && locks.containsKey(identity(file))) {
                throw new DiskLockedException(file);
            }
            var channel = openOrCreate(file, Set.of(StandardOpenOption.WRITE));
            try {
                if (!PortableFiles.tryLock(channel)) {
                    channel.close();
                    throw new DiskLockedException(file);
                }
            } catch (OverlappingFileLockException e) {
                // This process holds the lock. With POSIX, closing the channel would release it.
                if (!PortableFiles.isPosix(file)) {
                    channel.close();
                }
                throw new DiskLockedException(file);
            } catch (IOException e) {
                channel.close();
                throw e;
            }
            if (!PortableFiles.isPosix(file)) {
                return channel;
            }
            var identity = identity(file);
            var handles = new ArrayList<>(List.of(channel));
            locks.put(identity, handles);
            names.put(name(file), identity);
            return () -> unlock(identity, handles);
        }
    }

    private void unlock(Object identity, List<FileChannel> handles) throws IOException {
        synchronized (locks) {
            if (locks.remove(identity, handles)) {
                names.values().remove(identity);
                for (var channel : handles) {
                    channel.close();
                }
            }
        }
    }

    /** Closes a handle, or keeps it until the file is no longer locked. */
    void close(Object identity, FileChannel channel) throws IOException {
        synchronized (locks) {
            var handles = locks.get(identity);
            if (handles == null) {
                channel.close();
            } else {
                handles.add(channel);
            }
        }
    }

    /**
     * Opens a file for writing. Another user must not choose that file with a symbolic link, so such a link is
     * replaced. Only a link to the database or to a WAL segment must be kept: an earlier user may have moved that data.
     */
    private static FileChannel openOrCreate(Path file, Set<OpenOption> options) throws IOException {
        if (!PortableFiles.isPosix(file) || (Files.isSymbolicLink(file) && isOwnLink(file))) {
            return open(file, options, StandardOpenOption.CREATE);
        }
        if (Files.isSymbolicLink(file)) {
            if ((file.endsWith("db") || file.toString().endsWith(".wal")) && !Files.notExists(file)) {
                if (!TrustedPaths.leadsToItsOwner(file)) {
                    throw TrustedPaths.refusalOf(file);
                }
                return open(file, options);
            }
            LOG.atWarn()
                    .addKeyValue("path", file.toString())
                    .addKeyValue("target", Files.readSymbolicLink(file).toString())
                    .log("removing a symbolic link of another user");
            GuardedFiles.delete(file);
        }
        return open(file, options, StandardOpenOption.CREATE, LinkOption.NOFOLLOW_LINKS);
    }

    /** Reads the type and the owner at once, because another user may replace the file at any time. */
    private static boolean isOwnLink(Path file) throws IOException {
        var link = Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        return link.isSymbolicLink() && TrustedPaths.isRootOrThisUser(link.owner());
    }

    private static FileChannel open(Path file, Set<OpenOption> options, OpenOption... more) throws IOException {
        Set<OpenOption> all = new HashSet<>(options);
        all.addAll(List.of(more));
        return GuardedFiles.open(file, all);
    }

    /** The JDK reports a path below a regular file as missing. Here it is an error, as in the other calls. */
    private static BasicFileAttributes attributes(Path file) throws IOException {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class);
        } catch (NoSuchFileException e) {
            var parent = file.getParent();
            while (parent != null && find(parent).isEmpty()) {
                parent = parent.getParent();
            }
            if (parent != null && !isDirectory(parent)) {
                throw new FileSystemException(file.toString(), null, "Not a directory");
            }
            throw e;
        }
    }

    @Override
    public Object identity(Path file) throws IOException {
        var key = attributes(file).fileKey();
        return key == null ? file.toRealPath() : key;
    }
}
