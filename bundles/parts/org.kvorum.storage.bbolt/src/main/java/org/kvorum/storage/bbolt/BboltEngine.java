// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.DiskLockedException;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.storage.DatabaseEngine;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.api.storage.Hints;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreOptions;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/**
 * Reads and writes etcd's database in place. A store is the file {@value #FILE} in its directory; the engine ignores
 * other files there.
 *
 * <p>It needs the disk of {@link #on}.
 */
@Component(service = StorageEngine.class, property = StorageEngine.NAME + "=" + BboltEngine.ENGINE)
public final class BboltEngine implements DatabaseEngine {
    static final String ENGINE = "bbolt";

    /** The name of the database file. */
    static final String FILE = "db";

    private static final String IN_MAKING = FILE + ".tmp";

    private final @Nullable Disk disk;

    /** Creates an engine that does not know its disk yet. */
    @Activate
    public BboltEngine() {
        this(null);
    }

    private BboltEngine(@Nullable Disk disk) {
        this.disk = disk;
    }

    @Override
    public DatabaseEngine on(Disk used) {
        return new BboltEngine(used);
    }

    @Override
    public String name() {
        return ENGINE;
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public DatabaseStore open(StoreOptions options) {
        return open(options, Hints.NONE);
    }

    @Override
    public DatabaseStore open(StoreOptions options, Hints hints) {
        return openFile(options.directory().resolve(FILE), null, options, hints);
    }

    @Override
    public DatabaseStore adopt(Path database, @Nullable Findings findings, StoreOptions options, Hints hints) {
        return openFile(database, findings instanceof CheckedFile checked ? checked : null, options, hints);
    }

    /** Opens the file of the directory, which is created if it is missing, or a file that will replace it. */
    private DatabaseStore openFile(Path file, @Nullable CheckedFile checked, StoreOptions options, Hints hints) {
        if (disk == null) {
            throw new IllegalStateException("the engine " + ENGINE + " has no disk: call on(disk) before open");
        }
        var place = options.directory().resolve(FILE);
        try {
            if (file.equals(place)) {
                create(disk, options.directory());
            }
            return openLocked(disk, disk.lockDatabase(file, true), file, place, checked, options, hints);
        } catch (DiskLockedException e) {
            throw new StorageException(
                    "cannot open the database " + file
                            + ": it is locked by another process, or by this one; stop that process first",
                    e);
        } catch (AccessDeniedException e) {
            throw new StorageException(
                    "cannot open the database " + file
                            + ": permission denied; the data directory and all files in it must belong to the user of this process",
                    e);
        } catch (UnsupportedFormatException e) {
            throw new StorageException("cannot open the database " + e.getMessage(), e);
        } catch (SnapshotException e) {
            var opened = file.equals(place) ? "the database " : file + " as the database ";
            throw new CorruptStoreException("cannot open " + opened + e.getMessage(), e);
        } catch (IOException e) {
            throw new StorageException(
                    "cannot open the database " + file + " (" + e.getMessage()
                            + "): check that its disk works and has free space",
                    e);
        }
    }

    /**
     * Opens a file, and takes over its lock.
     *
     * @param place the name of the file in messages
     */
    static DatabaseStore openLocked(
            Disk disk,
            AutoCloseable lock,
            Path path,
            Path place,
            @Nullable CheckedFile checked,
            StoreOptions options,
            Hints hints)
            throws IOException {
        @Nullable DiskFile file = null;
        @Nullable DatabaseStore store = null;
        try {
            file = disk.openForWriting(path);
            store = BboltStore.open(file, place, lock, checked, options, hints);
            return store;
        } finally {
            if (store == null) {
                if (file != null) {
                    file.close();
                }
                BboltStore.unlock(lock, path);
            }
        }
    }

    /** Creates an empty database if there is no file. After a crash, the file is either complete or does not exist. */
    private static void create(Disk disk, Path directory) throws IOException {
        if (disk.exists(directory.resolve(FILE))) {
            return;
        }
        disk.createDirectories(directory);
        var output = new PageOutput(false);
        long root = Layout.FIRST_PAGE;
        var counted = new PageOutput(true);
        counted.page(Layout.LEAF, List.of());
        output.meta(new Meta(Layout.PAGE_BYTES, root, root + 1, BboltSnapshot.TRANSACTION, counted.seal()));
        output.page(Layout.LEAF, List.of());
        var making = directory.resolve(IN_MAKING);
        // Leave the remains of a crash alone: the start may still be rejected, and must not have changed a file then.
        for (int i = 1; disk.exists(making); i++) {
            making = directory.resolve(IN_MAKING + "." + i);
        }
        try (var file = disk.openForWriting(making)) {
            long position = 0;
            for (ByteBuffer buffer : output.pending()) {
                int length = buffer.remaining();
                file.write(buffer, position);
                position += length;
            }
            file.sync();
        }
        disk.rename(making, directory.resolve(FILE));
        disk.syncDirectory(directory);
        var parent = directory.getParent();
        if (parent != null) {
            disk.syncDirectory(parent);
        }
    }
}
