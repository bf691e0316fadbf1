// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.member.StartException;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.state.ConsistentIndex;
import org.kvorum.server.state.EngineRecord;
import org.kvorum.server.state.EngineStores;
import org.kvorum.server.state.ReceivedDatabases;
import org.kvorum.server.state.StateFiles;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.StorageEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the storage engine when a member starts: the engine that holds its data, or the configured one at the first
 * start.
 */
final class EngineChoice {
    private static final Logger LOG = LoggerFactory.getLogger(EngineChoice.class);

    private final MemberParts parts;
    private final ServerSettings options;
    private final EngineRecord record;
    private final boolean recorded;
    private final boolean restored;
    private final boolean ofEtcd;
    private final StorageEngine engine;

    /**
     * Reads from the member directory which engine holds the data.
     *
     * @throws StartException if the engine that holds the data is not installed
     */
    EngineChoice(MemberParts parts, ServerSettings options) throws IOException {
        this.parts = parts;
        this.options = options;
        this.record = new EngineRecord(parts.environment().disk(), options.ownDirectory());
        this.restored = record.isRestored();
        if (restored && !parts.engine().name().equals(EngineRecord.ENGINE_OF_ETCD)) {
            receiveRestored();
        }
        this.recorded = record.read().isPresent();
        var name = record.engineOfData();
        this.ofEtcd = recorded
                ? record.isBootstrappedByEtcd()
                : name.filter(EngineRecord.ENGINE_OF_ETCD::equals).isPresent();
        this.engine = name.isPresent() ? installed(name.get()) : parts.engine();
        warnIfNotConfigured();
    }

    /** Renames a restored database to a received one, from which the start fills the store of any engine. */
    private void receiveRestored() throws IOException {
        var disk = parts.environment().disk();
        var database = EngineStores.databaseOfEtcd(options.ownDirectory());
        if (!disk.exists(database) || !parts.wals().exists(disk, options.wal())) {
            return;
        }
        long index;
        try (var store = parts.databases()
                .openForReading(
                        disk,
                        database,
                        null,
                        parts.environment().memory().part(Share.RECORD_CACHE),
                        parts.hints().apply(disk, options.ownDirectory()))) {
            index = ConsistentIndex.of(store).index();
        }
        // Otherwise an etcd has run on it.
        if (parts.wals()
                .newestSnapshot(disk, options.wal(), Long.MAX_VALUE)
                .filter(last -> last.index() == index)
                .isPresent()) {
            disk.rename(database, options.snapDirectory().resolve(ReceivedDatabases.name(index)));
            disk.syncDirectory(options.snapDirectory());
        }
    }

    StorageEngine engine() {
        return engine;
    }

    private StorageEngine installed(String name) {
        if (name.equals(parts.engine().name())) {
            return parts.engine();
        }
        return parts.engines()
                .find(name)
                .orElseThrow(() -> new StartException(
                        "the data in " + options.dataDirectory() + " is stored in the storage engine " + name + " ("
                                + record.path() + "), which is not installed; installed engines: "
                                + String.join(", ", parts.engines().names()),
                        new UnsupportedFormatException(record.path(), "the engine is unknown")));
    }

    private void warnIfNotConfigured() {
        var configured = options.get(Setting.STORAGE_ENGINE);
        if (!configured.equals(engine.name())) {
            LOG.atWarn()
                    .addKeyValue("storage-engine", configured)
                    .addKeyValue("used-storage-engine", engine.name())
                    .addKeyValue("path", record.path().toString())
                    .log("ignoring --storage-engine, which applies only at the first start: the existing data is"
                            + " stored in a different engine; to change the engine, run 'kvorum:storage switch ENGINE'"
                            + " while the member is running");
        }
    }

    /** Returns whether an etcd has bootstrapped the data directory, if it has a log. */
    boolean isOfEtcd() {
        return ofEtcd;
    }

    /** Returns whether only etcd has used the data directory so far, if it has a log. */
    boolean isMigrating() {
        return ofEtcd && !recorded && !restored;
    }

    /**
     * Records the engine of a new member. Call it before the store is created, which would otherwise look like that of
     * an etcd after a crash.
     */
    void recordNew(NewFiles created) throws IOException {
        if (!recorded) {
            created.file(record.path());
            record.write(engine.name());
        }
    }

    /**
     * At a restart, records the engine if that is still to do. Otherwise deletes the files of an engine switch that was
     * interrupted.
     */
    void settle(StateFiles files) throws IOException {
        if (recorded) {
            deleteRemains(files);
        } else if (ofEtcd) {
            LOG.atInfo()
                    .addKeyValue("data-dir", options.dataDirectory().toString())
                    .log("found an etcd data directory; using its files in place, and etcd can still open them");
            record.writeBootstrappedByEtcd();
        } else {
            record.write(engine.name());
        }
        parts.environment().disk().delete(record.restoredMark());
    }

    private void deleteRemains(StateFiles files) {
        try {
            var names =
                    record.directoriesOfOthers(engine.name(), parts.engines().names());
            for (var name : names) {
                LOG.atInfo()
                        .addKeyValue(
                                "path", options.ownDirectory().resolve(name).toString())
                        .log("deleting the files of an interrupted engine switch");
                files.stores().deleteRemains(name);
            }
            if (!engine.name().equals(EngineRecord.ENGINE_OF_ETCD)) {
                parts.environment().disk().delete(EngineStores.databaseOfEtcd(options.ownDirectory()));
            }
            if (!files.needSnapshot()) {
                files.snapshot().purge();
            }
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to delete the files of an interrupted engine switch");
        }
    }
}
