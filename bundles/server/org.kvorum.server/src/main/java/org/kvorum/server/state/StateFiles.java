// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that keep the state of a member across restarts: the stores of an engine, databases from leaders, and
 * backend snapshots for in-memory engines.
 *
 * <p>During an engine switch, a snapshot saves what both engines need, so that the member can restart with either.
 */
public final class StateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(StateFiles.class);

    private final Disk disk;
    private final Function<StorageEngine, EngineStores> storesOf;
    private final ReceivedDatabases received;
    private final BackendSnapshot content;
    private volatile EngineStores stores;
    private volatile @Nullable EngineStores next;

    /**
     * Creates the files of an engine.
     *
     * @param storesOf returns the stores of any engine
     */
    StateFiles(
            Disk disk,
            Path snapDirectory,
            Path snapshotDirectory,
            SnapshotFormat databases,
            StorageEngine engine,
            Function<StorageEngine, EngineStores> storesOf) {
        this.disk = disk;
        this.storesOf = storesOf;
        this.stores = storesOf.apply(engine);
        this.received = new ReceivedDatabases(disk, snapDirectory, databases, this::stores);
        this.content = new BackendSnapshot(disk, snapshotDirectory);
    }

    /** Returns the files of a member with these settings. */
    public static StateFiles of(
            Disk disk,
            SnapshotFormat databases,
            StorageEngine engine,
            ServerSettings options,
            MemoryBudget memory,
            Hints hints) {
        long cache = memory.part(Share.ENGINE_CACHE);
        long nativeBytes = memory.nativePart();
        return new StateFiles(
                disk,
                options.snapDirectory(),
                options.ownDirectory(),
                databases,
                engine,
                each -> new EngineStores(
                        disk, each, options.ownDirectory(), cache, nativeBytes, options.fsync(), hints));
    }

    /** Returns the stores of the engine in use. */
    public EngineStores stores() {
        return stores;
    }

    /** Returns whether a durable engine has no store on disk. */
    public boolean isStoreMissing() throws IOException {
        return engine().durable() && stores.paths().isEmpty();
    }

    /** Returns the stores of any engine. */
    EngineStores storesOf(StorageEngine engine) {
        return storesOf.apply(engine);
    }

    public ReceivedDatabases received() {
        return received;
    }

    public BackendSnapshot snapshot() {
        return content;
    }

    public StorageEngine engine() {
        return stores.engine();
    }

    /** Sets the target of a running engine switch, {@code null} if there is none. */
    void setNext(@Nullable EngineStores target) {
        next = target;
    }

    /** Replaces the stores in use after an engine switch. */
    void use(EngineStores target) {
        stores = target;
    }

    /** Returns whether a Raft snapshot needs a backend snapshot file. */
    public boolean needSnapshot() {
        var target = next;
        return !engine().durable() || (target != null && !target.engine().durable());
    }

    /** Returns whether a Raft snapshot needs a commit of the backend. */
    boolean needCommit() {
        var target = next;
        return engine().durable() || (target != null && target.engine().durable());
    }

    /**
     * The state from which a member restarts.
     *
     * @param store the open store
     * @param name its name for {@link EngineStores#keepOnly}
     * @param index the last log entry that it contains
     */
    public record Found(Store store, String name, long index) {}

    /**
     * Opens the newest state, and deletes nothing. It is older than the newest snapshot if files are missing. Finishes
     * the installation of a received database if it was interrupted.
     *
     * @param newest the newest snapshot record of the log
     */
    public Found open(WalFactory wals, WalOptions log, WalSnapshot newest) throws IOException {
        if (!engine().durable()) {
            return fill(wals, log, newest);
        }
        var opened = stores.openNewest();
        boolean used = false;
        try {
            long applied = ConsistentIndex.of(opened.store()).index();
            used = newest.index() <= applied || !received.exists(newest.index());
            if (used) {
                return new Found(opened.store(), opened.name(), applied);
            }
        } finally {
            if (!used) {
                opened.store().close();
            }
        }
        return load(newest);
    }

    private Found load(WalSnapshot snapshot) throws IOException {
        LOG.atInfo().addKeyValue("snapshot-index", snapshot.index()).log("Recovering from snapshot backend");
        var loaded = received.load(new ConsistentIndex(snapshot.index(), snapshot.term()));
        return new Found(loaded.store(), loaded.name(), snapshot.index());
    }

    /** Fills a store from the newest complete backend snapshot; it stays empty if there is none. */
    private Found fill(WalFactory wals, WalOptions log, WalSnapshot newest) throws IOException {
        // Older segments are read only if the newest backend snapshot is not usable.
        for (var next = Optional.of(newest);
                next.isPresent();
                next = wals.newestSnapshot(disk, log, next.get().index() - 1)) {
            var snapshot = next.get();
            var empty = stores.openNewest();
            if (content.load(snapshot.index(), empty.store())) {
                return new Found(empty.store(), empty.name(), snapshot.index());
            }
            empty.store().close();
            if (received.exists(snapshot.index())) {
                return load(snapshot);
            }
            if (snapshot.index() == 0) {
                break;
            }
        }
        var empty = stores.openNewest();
        return new Found(empty.store(), empty.name(), 0);
    }
}
