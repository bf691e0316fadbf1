// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.api.storage.Conversion;
import org.kvorum.api.storage.DatabaseEngine;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.text.ErrorText;

/**
 * The directories with the stores of one engine. A store that is filled from a received database gets its own
 * directory, so that a crash at any time leaves one complete store:
 *
 * <pre>
 *   member/kvorum/xodus                     the first store of a member
 *   member/kvorum/xodus-000000000001e240    a store that was filled with the state at that log index
 * </pre>
 *
 * A filled store is complete when it has a consistent index, which is written last. All older stores can then be
 * deleted.
 *
 * <p>The store of the engine {@code bbolt} is {@code member/snap/db}, where etcd expects its database. A filled store
 * is moved there when it is complete. A received database is not copied: the engine adopts it, and it is renamed.
 */
public final class EngineStores {
    /** The name of the file in which an engine for the database of etcd keeps a store. */
    private static final String DATABASE = "db";

    private static final int CONVERSION_CACHE_DIVISOR = 8;

    private final Disk disk;
    private final StorageEngine engine;
    private final Path parent;
    private final long cacheBytesMax;
    private final long nativeBytesMax;
    private final boolean fsync;
    private final Hints hints;

    EngineStores(
            Disk disk,
            StorageEngine engine,
            Path parent,
            long cacheBytesMax,
            long nativeBytesMax,
            boolean fsync,
            Hints hints) {
        this.hints = hints;
        this.disk = disk;
        this.engine = DatabaseEngine.on(engine, disk);
        this.parent = parent;
        this.cacheBytesMax = cacheBytesMax;
        this.nativeBytesMax = nativeBytesMax;
        this.fsync = fsync;
    }

    StorageEngine engine() {
        return engine;
    }

    /** Returns the path of etcd's database, next to the member's own directory. */
    public static Path databaseOfEtcd(Path ownDirectory) {
        return ownDirectory.resolveSibling("snap").resolve(DATABASE);
    }

    private boolean isOfEtcd() {
        return engine.name().equals(EngineRecord.ENGINE_OF_ETCD);
    }

    /** Returns whether the name is one of a store directory of the engine. */
    static boolean isOf(String engine, String directory) {
        var prefix = engine + "-";
        return directory.equals(engine)
                || (directory.startsWith(prefix)
                        && directory.substring(prefix.length()).matches("[0-9a-f]{16}"));
    }

    /** Deletes all stores of the engine; none of them may be open. */
    void deleteAll() throws IOException {
        for (var path : paths()) {
            deleteTree(path);
        }
    }

    /** Deletes the directory of another engine with all its contents. */
    public void deleteRemains(String name) throws IOException {
        deleteRecursively(parent.resolve(name));
    }

    /** An open store and the name of its directory, or of its file if it was adopted. */
    public record Named(Store store, String name) {}

    /** Opens the newest complete store, or creates one if there is none. The others stay until {@link #keepOnly}. */
    public Named openNewest() throws IOException {
        for (var name : filledNewestFirst()) {
            if (lacksStore(parent.resolve(name))) {
                continue;
            }
            var store = open(name);
            boolean newest = false;
            try {
                newest = indexInEtcdsPlace() < ConsistentIndex.of(store).index();
            } finally {
                if (!newest) {
                    store.close();
                }
            }
            if (newest) {
                return new Named(store, name);
            }
        }
        return new Named(isOfEtcd() ? open(directoryOfEtcd()) : open(engine.name()), engine.name());
    }

    /**
     * Returns whether a crash has left a directory without its store. Opening it would create one, even in a start that
     * is rejected.
     */
    private boolean lacksStore(Path directory) throws IOException {
        return isOfEtcd()
                ? !disk.exists(directory.resolve(DATABASE))
                : disk.list(directory).isEmpty();
    }

    /**
     * Opens a received database in place, if the engine can. Its name is that of the file, which must be next to etcd's
     * database. Call {@link #takeOver} before the state changes.
     */
    Optional<Named> adopt(Path received, DatabaseEngine.@Nullable Findings findings) {
        return isOfEtcd() && engine instanceof DatabaseEngine database
                ? Optional.of(new Named(
                        database.adopt(
                                received,
                                findings,
                                new StoreOptions(directoryOfEtcd(), cacheBytesMax, fsync),
                                hints.unread()),
                        String.valueOf(received.getFileName())))
                : Optional.empty();
    }

    /**
     * Returns a store that reads a received database until the backend has copied it to a new store for the index.
     * Empty if the file cannot be used as it is.
     */
    Optional<Named> convert(
            SnapshotFormat format, Path received, DatabaseEngine.@Nullable Findings findings, ConsistentIndex at)
            throws IOException {
        if (!engine.durable()) {
            return Optional.empty();
        }
        // Its cache is small, because the old store and the new one are open too.
        var database = format.openForReading(disk, received, findings, cacheBytesMax / CONVERSION_CACHE_DIVISOR, hints);
        Named conversion = null;
        try {
            if (at.equals(ConsistentIndex.of(database)) && (database.isComplete() || hasNoCounters(database))) {
                conversion = new Named(new Conversion(database, create(at.index())), name(at.index()));
            }
            return Optional.ofNullable(conversion);
        } finally {
            if (conversion == null) {
                database.close();
            }
        }
    }

    /** An etcd leaves the counters of a backend in its file, but does not update them. */
    private static boolean hasNoCounters(Store database) {
        try (var view = database.view();
                var cursor = view.cursor(Bucket.LOCAL, Bytes.EMPTY, Bytes.EMPTY)) {
            return !cursor.next();
        }
    }

    /**
     * Makes a store from {@link #adopt} the one that a start finds; does nothing for other stores. The replaced one may
     * be open, and stays readable until it is closed.
     *
     * <p>etcd needs either the received file or its own database with the snapshot's index. The rename is atomic, so
     * one of them exists at any time.
     */
    void takeOver(String name) throws IOException {
        if (ReceivedDatabases.isName(name)) {
            disk.rename(directoryOfEtcd().resolve(name), databaseOfEtcd(parent));
            disk.syncDirectory(directoryOfEtcd());
            // The store of an engine switch that has not been moved yet must never replace this one.
            for (var older : filledNewestFirst()) {
                deleteTree(parent.resolve(older));
            }
        }
    }

    private Path directoryOfEtcd() {
        return Objects.requireNonNull(databaseOfEtcd(parent).getParent());
    }

    /** Deletes all other stores, which must be closed. */
    public void keepOnly(String kept) throws IOException {
        if (ReceivedDatabases.isName(kept)) {
            takeOver(kept);
            return;
        }
        for (var name : filledNewestFirst()) {
            if (!name.equals(kept)) {
                deleteTree(parent.resolve(name));
            }
        }
        if (!kept.equals(engine.name())) {
            deleteAllBut(kept);
        }
    }

    /** Returns the files and directories of all stores. */
    public List<Path> paths() throws IOException {
        var paths = new ArrayList<Path>();
        disk.list(parent).stream()
                .filter(name -> isOf(engine.name(), name))
                .forEach(name -> paths.add(parent.resolve(name)));
        if (isOfEtcd() && disk.exists(databaseOfEtcd(parent))) {
            paths.add(databaseOfEtcd(parent));
        }
        return paths;
    }

    /** Returns the place of the store that is not filled from a received database. */
    public Path place() {
        return isOfEtcd() ? databaseOfEtcd(parent) : parent.resolve(engine.name());
    }

    /**
     * Returns the consistent index of the database in the place where etcd expects it; 0 if there is none. If a filled
     * store has not been moved there yet, an etcd that was started meanwhile has worked on its own copy of the received
     * database, which is then the newer one.
     */
    private long indexInEtcdsPlace() throws IOException {
        var database = databaseOfEtcd(parent);
        if (!isOfEtcd() || !disk.exists(database)) {
            return 0;
        }
        try (var store = open(directoryOfEtcd())) {
            return ConsistentIndex.of(store).index();
        }
    }

    /**
     * Completes the change to a store that was created for a log index: deletes the older ones. None of them may be
     * open.
     */
    void settle() throws IOException {
        var filled = filledNewestFirst();
        if (!filled.isEmpty()) {
            deleteAllBut(filled.get(0));
        }
    }

    /** Creates an empty store for the state at a log index. */
    Store create(long index) throws IOException {
        deleteTree(parent.resolve(name(index)));
        return open(parent.resolve(name(index)), hints.unread());
    }

    /** Deletes all stores that are older than the one for the index. None of them may be open. */
    void deleteAllBut(long index) throws IOException {
        deleteAllBut(name(index));
    }

    /** Deletes the store for the index, which must be closed. */
    void delete(long index) throws IOException {
        deleteTree(parent.resolve(name(index)));
    }

    String name(long index) {
        return engine.name() + "-" + HexFormat.of().toHexDigits(index);
    }

    private Store open(String name) {
        return open(parent.resolve(name));
    }

    private Store open(Path directory) {
        return open(directory, hints);
    }

    private Store open(Path directory, Hints used) {
        if (engine instanceof DatabaseEngine database) {
            return database.open(options(directory), used);
        }
        try {
            return engine.open(options(engine.durable() ? disk.pin(directory) : directory));
        } catch (IOException e) {
            throw new StorageException("cannot open the store: " + ErrorText.of(e), e);
        }
    }

    private StoreOptions options(Path directory) {
        return new StoreOptions(directory, cacheBytesMax, nativeBytesMax, fsync);
    }

    private List<String> filledNewestFirst() throws IOException {
        if (!engine.durable()) {
            return List.of();
        }
        var names = new ArrayList<String>();
        for (var name : disk.list(parent)) {
            if (isOf(engine.name(), name) && !name.equals(engine.name())) {
                names.add(name);
            }
        }
        Collections.reverse(names);
        return List.copyOf(names);
    }

    private void deleteAllBut(String kept) throws IOException {
        if (!engine.durable()) {
            return;
        }
        for (var name : filledNewestFirst()) {
            // Keep newer stores: the next snapshot may already be filling one while this cleanup runs.
            if (name.compareTo(kept) < 0) {
                deleteTree(parent.resolve(name));
            }
        }
        if (isOfEtcd()) {
            moveToEtcdsPlace(kept);
        } else if (!kept.equals(engine.name())) {
            deleteTree(parent.resolve(engine.name()));
        }
    }

    /** Replaces the database of etcd by a filled one, which may be open. */
    private void moveToEtcdsPlace(String name) throws IOException {
        var filled = parent.resolve(name).resolve(DATABASE);
        var target = databaseOfEtcd(parent);
        if (disk.exists(filled)) {
            disk.rename(filled, target);
            disk.syncDirectory(directoryOfEtcd());
        }
        deleteTree(parent.resolve(name));
    }

    private void deleteTree(Path path) throws IOException {
        if (engine.durable()) {
            deleteRecursively(path);
        }
    }

    /** Deletes a file, or a directory with all its contents. */
    public void deleteRecursively(Path path) throws IOException {
        deleteRecursively(disk, path);
    }

    /** Deletes a file, or a directory with all its contents. */
    public static void deleteRecursively(Disk disk, Path path) throws IOException {
        try {
            // First, because listing would follow a symbolic link.
            disk.delete(path);
        } catch (DirectoryNotEmptyException e) {
            for (var child : disk.list(path)) {
                deleteRecursively(disk, path.resolve(child));
            }
            disk.delete(path);
        }
    }
}
