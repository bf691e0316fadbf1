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
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.storage.DamagedStoreException;
import org.kvorum.api.storage.StorageEngine;
import org.kvorum.api.storage.StorageException;
import org.kvorum.api.storage.Store;
import org.kvorum.api.storage.StoreOptions;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/**
 * Reads and writes etcd's database in place. A store is the file {@value #FILE} in its directory; the engine ignores
 * other files there.
 *
 * <p>It needs the disk of {@link #on}.
 */
@Component(property = StorageEngine.NAME + "=" + BboltEngine.ENGINE)
public final class BboltEngine implements StorageEngine {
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
    public StorageEngine on(Disk used) {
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
    public Store open(StoreOptions options) {
        if (disk == null) {
            throw new IllegalStateException("the engine " + ENGINE + " has no disk: call on(disk) before open");
        }
        var file = options.directory().resolve(FILE);
        try {
            create(disk, options.directory());
            return openLocked(disk, file, options);
        } catch (DiskLockedException e) {
            throw new StorageException(
                    "cannot open the database " + file + ": another process, or this one, has it open; stop that first",
                    e);
        } catch (AccessDeniedException e) {
            throw new StorageException(
                    "cannot open the database " + file
                            + ": permission denied; the data directory and all files in it must belong to the user of this process",
                    e);
        } catch (SnapshotException e) {
            throw new DamagedStoreException("cannot open the database " + e.getMessage(), e);
        } catch (IOException e) {
            throw new StorageException(
                    "cannot open the database " + file + " (" + e.getMessage()
                            + "): check that its disk works and has free space",
                    e);
        }
    }

    static Store openLocked(Disk disk, Path path, StoreOptions options) throws IOException {
        var lock = disk.lock(path);
        @Nullable DiskFile file = null;
        @Nullable Store store = null;
        try {
            file = disk.openForWriting(path);
            store = BboltStore.open(file, path, lock, options);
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
        output.meta(new Meta(Layout.PAGE_BYTES, root, root + 1, BboltImage.TRANSACTION, counted.seal()));
        output.page(Layout.LEAF, List.of());
        var making = directory.resolve(IN_MAKING);
        // Leave the remains of a crash alone: the start may still be refused, and must not have changed a file then.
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
