// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.api.storage.DatabaseEngine;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database files that leaders have sent. Each file name contains the log index of the state in it. Also makes
 * stores of them. All methods block.
 */
public final class ReceivedDatabases {
    private static final Logger LOG = LoggerFactory.getLogger(ReceivedDatabases.class);

    private static final String SUFFIX = ".snap.db";
    private static final int INDEX_DIGITS = 16;
    private static final long RECORDS_A_LINE = 1_000_000;
    private static final Bytes STORAGE_VERSION = Bytes.utf8("storageVersion");

    /** Other buckets, such as the counters of a backend, describe the sender's file. */
    private static final Set<Bucket> BUCKETS = Set.copyOf(Bucket.all());

    private final Disk disk;
    private final Path directory;
    private final SnapshotFormat format;
    private final Supplier<EngineStores> engineStores;

    /** The last check, until its file is loaded. */
    private final AtomicReference<@Nullable Check> lastCheck = new AtomicReference<>();

    private record Check(long index, DatabaseEngine.Findings findings) {}

    /**
     * Creates the object.
     *
     * @param engineStores returns the stores of the engine in use
     */
    ReceivedDatabases(Disk disk, Path directory, SnapshotFormat format, Supplier<EngineStores> engineStores) {
        this.disk = disk;
        this.directory = directory;
        this.format = format;
        this.engineStores = engineStores;
    }

    /**
     * Checks a file that has just arrived. After the log has its snapshot record, it cannot be rejected any more. While
     * an etcd applies its log again after a start, it may send a database that is ahead of the snapshot.
     *
     * @param index the log index of the snapshot
     */
    public static DatabaseEngine.Findings check(SnapshotFormat format, Disk disk, Path file, long index)
            throws IOException {
        var outline = format.check(disk, file);
        var meta = outline.meta();
        requireIndex(
                ConsistentIndex.number(meta.get(ConsistentIndex.INDEX)),
                meta.containsKey(STORAGE_VERSION),
                index,
                file);
        return outline.findings();
    }

    /** See {@link #check(SnapshotFormat, Disk, Path, long)}. */
    public void check(Path file, long index) throws IOException {
        var findings = check(format, disk, file, index);
        // An existing file stays, so this one is never loaded.
        lastCheck.set(exists(index) ? null : new Check(index, findings));
    }

    boolean exists(long index) throws IOException {
        return disk.exists(path(index));
    }

    /**
     * Makes a store of the file for a log index: the engine adopts the file if it can, otherwise a new store is filled.
     * The file is needed until the first commit of the backend, if the engine is durable. Pass the name to
     * {@link EngineStores#takeOver} or {@link EngineStores#keepOnly} before the state changes.
     */
    EngineStores.Named load(ConsistentIndex at) throws IOException {
        var path = path(at.index());
        if (!disk.exists(path)) {
            throw new SnapshotException("failed to find database snapshot file (snap: snapshot file doesn't exist): "
                    + path + "; remove this member from the cluster and add it again");
        }
        LOG.atInfo().addKeyValue("path", path.toString()).log("applying snapshot: reading the received database");
        var stores = engineStores.get();
        var check = lastCheck.getAndSet(null);
        var findings = check != null && check.index == at.index() ? check.findings : null;
        var adopted = stores.adopt(path, findings);
        if (adopted.isEmpty()) {
            var conversion = stores.convert(format, path, findings, at);
            if (conversion.isPresent()) {
                LOG.atInfo()
                        .addKeyValue("path", path.toString())
                        .log("using the received database until it is copied to the storage engine");
                return conversion.get();
            }
            return new EngineStores.Named(fill(stores, at, path), stores.name(at.index()));
        }
        var store = adopted.get().store();
        try {
            adjust(store, at, path);
        } catch (IOException | RuntimeException | Error e) {
            store.close();
            throw e;
        }
        LOG.atInfo().addKeyValue("path", path.toString()).log("installed the received database");
        return adopted.get();
    }

    /**
     * Gives an adopted file the index of the snapshot, and deletes what describes the sender's store. This is one
     * transaction, after which the file is still a valid received database.
     */
    private static void adjust(Store store, ConsistentIndex at, Path path) throws SnapshotException {
        var changes = new WriteBatch();
        try (var view = store.view();
                var foreign = view.cursor(Bucket.LOCAL, Bytes.EMPTY, Bytes.EMPTY)) {
            var found = ConsistentIndex.of(view);
            requireIndex(found.index(), view.get(Bucket.META, STORAGE_VERSION) != null, at.index(), path);
            if (!found.equals(at)) {
                at.writeTo(changes);
            }
            while (foreign.next()) {
                changes.delete(Bucket.LOCAL, foreign.key().compact());
            }
        }
        if (0 < changes.size()) {
            store.write(changes);
        }
    }

    /**
     * Rejects a file with the state at another index.
     *
     * @param exact whether the sender stores the index of every entry, as etcd does from 3.6 on
     */
    private static void requireIndex(long found, boolean exact, long index, Path path) throws SnapshotException {
        if (index < found || (exact && index != found)) {
            throw new SnapshotException(
                    "the database in " + path + " holds the state at log index " + found + ", not at " + index);
        }
    }

    private Store fill(EngineStores stores, ConsistentIndex at, Path path) throws IOException {
        var store = stores.create(at.index());
        boolean whole = false;
        try {
            var filling = new Filling(store);
            long records = format.read(disk, path, filling::add);
            filling.finish(at, path);
            whole = true;
            LOG.atInfo()
                    .addKeyValue("path", path.toString())
                    .addKeyValue("records", records)
                    .log("read the received database");
            return store;
        } finally {
            if (!whole) {
                store.close();
                stores.delete(at.index());
            }
        }
    }

    /** Deletes the files up to the index. Call this when a newer state is on disk. */
    public void deleteUpTo(long index) throws IOException {
        for (var name : disk.list(directory)) {
            if (isName(name) && name.compareTo(name(index)) <= 0) {
                disk.delete(directory.resolve(name));
            }
        }
    }

    /**
     * Returns the log index of the newest file; 0 if there is none. Ignores symbolic links, which another user may have
     * made.
     */
    public long newestIndex() throws IOException {
        for (var name : disk.list(directory).reversed()) {
            if (isName(name) && !disk.isSymbolicLink(directory.resolve(name))) {
                return HexFormat.fromHexDigitsToLong(name, 0, INDEX_DIGITS);
            }
        }
        return 0;
    }

    private Path path(long index) {
        return directory.resolve(name(index));
    }

    /** Returns the name of the file for a log index. */
    public static String name(long index) {
        return HexFormat.of().toHexDigits(index) + SUFFIX;
    }

    /** Returns whether the name is that of a received database. */
    static boolean isName(String name) {
        return name.length() == INDEX_DIGITS + SUFFIX.length()
                && name.endsWith(SUFFIX)
                && name.chars().limit(INDEX_DIGITS).allMatch(HexFormat::isHexDigit);
    }

    /** Writes records to the store, and the consistent index last, because it marks the store as complete. */
    private static final class Filling {
        private final Store store;
        private long found;
        private boolean exact;
        private long records;

        Filling(Store store) {
            this.store = store;
        }

        void add(WriteBatch batch) {
            var kept = new WriteBatch();
            for (var write : batch.writes()) {
                var value = write.value();
                exact |= write.bucket().equals(Bucket.META) && write.key().equals(STORAGE_VERSION);
                if (write.bucket().equals(Bucket.META) && ConsistentIndex.KEYS.contains(write.key())) {
                    if (write.key().equals(ConsistentIndex.INDEX) && value != null) {
                        found = value.longAt(0);
                    }
                } else if (value != null && BUCKETS.contains(write.bucket())) {
                    kept.put(write.bucket(), write.key(), value);
                }
            }
            if (0 < kept.size()) {
                store.write(kept);
            }
            long before = records / RECORDS_A_LINE;
            records += batch.size();
            if (before < records / RECORDS_A_LINE) {
                LOG.atInfo().addKeyValue("records", records).log("reading the received database");
            }
        }

        void finish(ConsistentIndex at, Path path) throws SnapshotException {
            requireIndex(found, exact, at.index(), path);
            var last = new WriteBatch();
            at.writeTo(last);
            store.write(last);
        }
    }
}
