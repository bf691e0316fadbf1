// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.file;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.spi.PluginContext;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.spi.backup.StoredObject;
import org.kvorum.text.FileFailure;

/**
 * Objects as files below a directory. An object is written as one of the {@link TemporaryFiles}, synced, and renamed.
 * Only a put creates directories; a missing one below the root is empty. Thread-safe.
 */
final class FileObjects implements ObjectStore {
    /** No part begins with a dot, so no name leads out of the root, or to the temporary files. */
    private static final Pattern NAME = Pattern.compile("[\\w-][\\w.-]*(/[\\w-][\\w.-]*)*");

    /** The JDK has a class only for EACCES; these are EPERM and EROFS. */
    private static final Set<String> REFUSALS = Set.of("Operation not permitted", "Read-only file system");

    private static final int BUFFER_BYTES = 64 << 10;

    private final Path root;
    private final Disk disk;
    private final TemporaryFiles drafts;
    private final Listings listings;

    /** The directories whose names this store has made durable. */
    private final Set<Path> durable = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    /** The roots that have existed in this process, shared by all stores of the target. */
    private final Set<Path> seen;

    FileObjects(Path root, Disk disk, PluginContext context, Set<Path> seen) {
        this.seen = seen;
        this.root = root;
        this.disk = disk;
        this.drafts = new TemporaryFiles(root, disk, context);
        this.listings = new Listings(disk, context);
    }

    @Override
    public void put(String name, Content content) throws IOException {
        var file = path(name);
        var directory = Objects.requireNonNull(file.getParent());
        try {
            requireRoot();
            provide(directory);
            seen.add(root);
            write(file, content);
            disk.syncDirectory(directory);
        } catch (FileSystemException e) {
            throw new IOException("cannot write " + file + ": " + FileFailure.text(e), e);
        }
    }

    private void write(Path file, Content content) throws IOException {
        var draft = drafts.next();
        // After the rename, there is nothing to delete.
        Closeable removal = () -> disk.delete(draft);
        try (removal) {
            try (var open = disk.openForWriting(draft)) {
                var out = new BufferedOutputStream(new Output(open), BUFFER_BYTES);
                content.writeTo(out);
                out.flush();
                open.sync();
            }
            requireOpen();
            // A name always has the same content, so an existing file is the result of an earlier attempt.
            if (disk.sizeBytes(file).isEmpty()) {
                disk.rename(draft, file);
            }
        }
    }

    /** Creates a directory durably. One below the root may be there already, and not be synced yet by its creator. */
    private void provide(Path directory) throws IOException {
        var parent = directory.getParent();
        if (parent == null || (disk.exists(directory) && (root.startsWith(directory) || durable.contains(directory)))) {
            return;
        }
        provide(parent);
        disk.createDirectories(directory);
        disk.syncDirectory(parent);
        durable.add(directory);
    }

    @Override
    public InputStream get(String name) throws IOException {
        var file = path(name);
        try {
            return new BufferedInputStream(new Input(disk.openForReading(file)), BUFFER_BYTES);
        } catch (NoSuchFileException e) {
            requireRoot();
            throw new NoSuchFileException(file.toString(), null, "no such object");
        } catch (FileSystemException e) {
            throw new IOException("cannot read " + FileFailure.text(e), e);
        }
    }

    @Override
    public List<StoredObject> list(String directory, String after, int countMax) throws IOException {
        requireOpen();
        try {
            requireRoot();
            return listings.page(directory.isEmpty() ? root : path(directory), after, countMax);
        } catch (FileSystemException e) {
            throw new IOException("cannot list " + FileFailure.text(e), e);
        }
    }

    @Override
    public List<String> directories(String parent) throws IOException {
        requireOpen();
        var directory = parent.isEmpty() ? root : path(parent);
        // Before the listing, so that a mount in between does not look empty.
        boolean exists = disk.exists(root);
        var names = disk.list(directory);
        requireRoot();
        if (!exists) {
            throw new NoSuchFileException(root.toString());
        }
        var directories = new ArrayList<String>();
        for (var name : names) {
            if (!name.startsWith(".") && disk.sizeBytes(directory.resolve(name)).isEmpty()) {
                directories.add(name);
            }
        }
        return directories;
    }

    @Override
    public void delete(String name) throws IOException {
        var file = path(name);
        try {
            disk.delete(file);
        } catch (FileSystemException e) {
            var reason = FileFailure.reason(e);
            if (e instanceof AccessDeniedException || REFUSALS.contains(reason)) {
                throw new AccessDeniedException(file.toString(), null, reason);
            }
            throw new IOException("cannot delete " + FileFailure.text(e), e);
        }
    }

    @Override
    public void close() {
        closed = true;
    }

    private Path path(String name) throws IOException {
        requireOpen();
        if (!NAME.matcher(name).matches()) {
            throw new IOException(name + " is not a valid object name in " + root);
        }
        return root.resolve(name);
    }

    /** A root that disappears is a lost mount. A new one in its place would be on the member's own disk. */
    private void requireRoot() throws IOException {
        // Read this first, because another thread may create the root meanwhile.
        boolean existed = seen.contains(root);
        if (disk.exists(root)) {
            seen.add(root);
        } else if (existed) {
            throw new IOException("the directory " + root + " no longer exists; mount or create it");
        }
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the backup target " + root + " is closed");
        }
    }

    private final class Output extends OutputStream {
        private final DiskFile file;
        private long position;

        Output(DiskFile file) {
            this.file = file;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            requireOpen();
            file.write(ByteBuffer.wrap(bytes, offset, length), position);
            position += length;
        }
    }

    private final class Input extends InputStream {
        private final DiskFile file;
        private long position;

        Input(DiskFile file) {
            this.file = file;
        }

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            requireOpen();
            int count = file.read(ByteBuffer.wrap(bytes, offset, length), position);
            position += Math.max(0, count);
            return count;
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
