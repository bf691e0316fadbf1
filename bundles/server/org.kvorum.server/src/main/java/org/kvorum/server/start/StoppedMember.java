// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskLockedException;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.StartException;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.wal.WalException;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.state.EngineRecord;
import org.kvorum.server.state.EngineStores;
import org.kvorum.server.state.StateFiles;
import org.kvorum.server.state.StorageVersion;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;

/**
 * The data directory of a member that does not run, locked. Opens its log and its store as a start does, but does not
 * accept them: the log stays unchanged. Not thread-safe; every call blocks.
 */
public final class StoppedMember implements AutoCloseable {
    private final MemberParts parts;
    private final ServerSettings options;
    private final Disk disk;
    private final TrackingEnvironment resources;
    private final StateFiles files;
    private @Nullable RecoveredLog log;

    /**
     * Locks the directory.
     *
     * @throws DiskLockedException if it is in use
     * @throws IOException if it has no data, or its engine is not installed
     */
    public StoppedMember(MemberParts parts, MemberSettings member) throws IOException {
        this(parts, member, member);
    }

    /**
     * Like the constructor, for a caller that commits nothing. The store is not made durable when it is opened, so that
     * it can be read from a disk that takes no writes.
     */
    public static StoppedMember forReading(MemberParts parts, MemberSettings member) throws IOException {
        return new StoppedMember(parts, member, member.with(Setting.UNSAFE_NO_FSYNC, true));
    }

    private StoppedMember(MemberParts parts, MemberSettings member, MemberSettings ofStore) throws IOException {
        this.parts = parts;
        this.options = new ServerSettings(member);
        this.disk = parts.environment().disk();
        this.resources = new TrackingEnvironment(parts.environment());
        options.format().requireSupported(disk);
        this.files = StateFiles.of(
                disk,
                parts.databases(),
                engine(),
                new ServerSettings(ofStore),
                parts.environment().memory(),
                Hints.NONE);
        requireUnused(parts.environment(), member);
        if (disk.exists(lockFile(options))) {
            resources.track(disk.lock(lockFile(options)));
        }
        try {
            var database = EngineStores.databaseOfEtcd(options.ownDirectory());
            if (disk.exists(database)) {
                // Opening the store would wait for a tool of etcd without a timeout.
                var probe = new TrackingEnvironment(parts.environment());
                probe.track(disk.lockDatabase(database, false));
                probe.closeAll();
            }
            ExistingFiles.sync(disk, options);
        } catch (IOException e) {
            resources.closeAll();
            throw e;
        }
    }

    /**
     * Throws {@link DiskLockedException} if a member runs on a data directory. An etcd shows by the lock on its log.
     *
     * @throws UnsupportedFormatException if the directory has a newer format
     */
    public static void requireUnused(Environment environment, MemberSettings member) throws IOException {
        var disk = environment.disk();
        var options = new ServerSettings(member);
        options.format().requireSupported(disk);
        var directory = options.wal().walDirectory();
        var newest = disk.list(directory).stream()
                .filter(name -> name.endsWith(".wal"))
                .max(Comparator.naturalOrder())
                .map(directory::resolve);
        var locks = new TrackingEnvironment(environment);
        try {
            for (var file :
                    Stream.concat(Stream.of(lockFile(options)), newest.stream()).toList()) {
                if (disk.exists(file)) {
                    locks.track(disk.lock(file));
                }
            }
        } finally {
            locks.closeAll();
        }
    }

    private static Path lockFile(ServerSettings options) {
        return options.ownDirectory().resolve(Bootstrap.LOCK_FILE);
    }

    private StorageEngine engine() throws IOException {
        var recorded = new EngineRecord(disk, options.ownDirectory()).engineOfData();
        if (recorded.isEmpty() && !parts.wals().exists(disk, options.wal())) {
            throw new NoSuchFileException(
                    EngineStores.databaseOfEtcd(options.ownDirectory()).toString());
        }
        var name = recorded.orElse(EngineRecord.ENGINE_OF_ETCD);
        return parts.engines()
                .find(name)
                .orElseThrow(() -> new IOException("the data in " + options.dataDirectory()
                        + " is stored in the storage engine " + name + ", which is not installed; installed engines: "
                        + String.join(", ", parts.engines().names())
                        + "; specify the directory of its plugin with --plugins-dir"));
    }

    public StateFiles files() {
        return files;
    }

    /**
     * Returns the log after its newest snapshot, which is locked from then on.
     *
     * @throws StartException if a part of it is missing
     */
    public WalRecovery log() throws IOException {
        return recovered().content();
    }

    /** Returns the snapshot before the first entry of {@link #log}. */
    public WalSnapshot start() throws IOException {
        return recovered().start();
    }

    private RecoveredLog recovered() throws IOException {
        if (log == null) {
            if (!parts.wals().exists(disk, options.wal())) {
                throw new WalException("there is no write-ahead log in "
                        + options.wal().walDirectory() + "; if it is elsewhere, specify it with --wal-dir");
            }
            log = new RecoveredLog(parts.wals(), disk, options.wal(), resources);
        }
        return log;
    }

    /** Returns the content of the file of the newest snapshot; empty if there is no such file. */
    public Optional<Snapshot> readSnapshot() throws IOException {
        return parts.wals().readSnapshot(disk, options.wal(), recovered().start());
    }

    /**
     * Opens the store that a start would use; the caller must close it. If the log is not open, that is only known for
     * a durable engine.
     */
    public Store openStore() throws IOException {
        return StorageVersion.requireSupported(
                openStoreOfAnyVersion(), files.stores().place());
    }

    /** Like {@link #openStore}, for a migration, which has etcdutl's rules for the storage version. */
    public Store openStoreOfAnyVersion() throws IOException {
        if (files.engine().durable() && files.stores().paths().isEmpty()) {
            throw new CorruptStoreException("the store " + files.stores().place() + " is missing");
        }
        return files.open(parts.wals(), options.wal(), log == null ? WalSnapshot.START : log.start())
                .store();
    }

    /**
     * Checks that the log continues a backend, as a start does. Afterwards, {@link #log} has all entries after it.
     *
     * @param backend holds its commits
     * @throws StartException if they do not belong together
     */
    public void requireContinued(Backend backend) throws IOException {
        recovered()
                .continueFrom(
                        backend.consistentIndex(),
                        "the store in " + files.stores().place());
        new OlderVersions(options, parts.memberships().open(backend, Integer.MAX_VALUE), backend).recover(recovered());
    }

    @Override
    public void close() {
        resources.closeAll();
    }
}
