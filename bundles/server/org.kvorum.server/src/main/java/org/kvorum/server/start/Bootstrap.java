// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskLockedException;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.StartException;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.HardState;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.cluster.ClusterVersions;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.state.EngineStores;
import org.kvorum.server.state.StateFiles;
import org.kvorum.server.state.StorageVersion;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.kvorum.text.FileFailure;

/**
 * Opens the log and the store of a member. If there is a log, the member restarts from it and ignores the
 * {@code --initial-…} flags. Otherwise it creates a cluster or joins one.
 *
 * <p>A rejected start changes nothing. So this class only reads existing files, the backend holds its commits, and new
 * files are deleted again. All changes wait for {@link MemberData#accept}.
 */
public final class Bootstrap {
    /** The file that the process locks, in the member's own directory. */
    public static final String LOCK_FILE = "lock";

    private final MemberParts parts;
    private final TrackingEnvironment resources;
    private final ServerSettings options;
    private final Disk disk;
    private final MemberRuntime runtime;
    private final NewFiles created;
    private final Hints hints;

    /** The changes that wait until the start is accepted, in order. */
    private final List<Change> changes = new ArrayList<>();

    private StorageEngine engine;

    private interface Change {
        void run() throws IOException;
    }

    /** Prepares the start; {@code resources} tracks what is opened, so that it can be closed if the start fails. */
    public Bootstrap(MemberParts parts, TrackingEnvironment resources, MemberRuntime runtime) {
        this.parts = parts;
        this.resources = resources;
        this.runtime = runtime;
        this.options = runtime.options();
        this.disk = parts.environment().disk();
        this.engine = parts.engine();
        this.created = new NewFiles(disk);
        this.hints = parts.hints().apply(disk, options.ownDirectory());
    }

    /**
     * Opens the log and the store.
     *
     * @param recovered who a member without a log is; {@code null} to bootstrap without a check
     * @throws StartException if that fails; after the tracked resources are closed, the caller may start again with
     *     corrected settings
     */
    public MemberData open(@Nullable RecoveryOutcome recovered) {
        resources.undoBy(() -> {
            if (!runtime.lifecycle().isParticipating()) {
                created.delete();
            }
        });
        try {
            options.format().requireSupported(disk);
            created.createDirectories(options.snapDirectory());
            created.createDirectories(options.ownDirectory());
            var lock = lock();
            ExistingFiles.sync(disk, options);
            changes.add(this::recordFormat);
            var choice = new EngineChoice(parts, options);
            engine = choice.engine();
            return parts.wals().exists(disk, options.wal())
                    ? restart(lock, choice)
                    : firstStart(lock, choice, recovered);
        } catch (IOException e) {
            throw refusal(e);
        } catch (UncheckedIOException e) {
            throw refusal(Objects.requireNonNull(e.getCause()));
        }
    }

    private void recordFormat() throws IOException {
        if (!disk.exists(options.format().path())) {
            created.file(options.format().path());
            options.format().write(disk);
        }
    }

    private void accept() {
        try {
            for (var change : changes) {
                change.run();
            }
            changes.clear();
        } catch (IOException e) {
            throw refusal(e);
        }
    }

    private StartException refusal(IOException cause) {
        return new StartException(
                "cannot open --data-dir " + options.dataDirectory() + ": " + FileFailure.text(cause), cause);
    }

    private AutoCloseable lock() throws IOException {
        var file = options.ownDirectory().resolve(LOCK_FILE);
        boolean isNew = !disk.exists(file);
        try {
            var lock = disk.lock(file);
            if (isNew) {
                created.file(file);
            }
            return lock;
        } catch (DiskLockedException e) {
            throw new StartException(
                    "data directory " + options.dataDirectory() + " is in use by another process (" + file
                            + " is locked); stop it, or give this member its own --data-dir",
                    e);
        }
    }

    private StateFiles stateFiles() {
        return StateFiles.of(
                disk, parts.databases(), engine, options, parts.environment().memory(), hints);
    }

    /**
     * Opens the backend, without commits for now.
     *
     * @param before the stores that existed before this one was opened
     */
    private Backend openBackend(Store store, EngineStores stores, List<Path> before) throws IOException {
        var backend = resources.track(parts.backends()
                .open(
                        StorageVersion.requireSupported(store, stores.place()),
                        engine.durable(),
                        options.backend(),
                        runtime.loops().commit(),
                        this::corrupt));
        backend.holdCommits();
        for (var path : stores.paths()) {
            if (!before.contains(path)) {
                created.add(() -> stores.deleteRecursively(path));
            }
        }
        if (backend.consistentIndex() == 0) {
            requireNoKeys(backend, stores);
        }
        return backend;
    }

    /**
     * Called on any thread that finds corruption in the store. During the start, the exception itself rejects the
     * start.
     */
    private void corrupt(CorruptStoreException corruption) {
        if (runtime.lifecycle().isParticipating()) {
            try {
                // Otherwise the next start could skip the corruption, and the member would look healthy again.
                hints.discard();
            } catch (IOException e) {
                corruption.addSuppressed(e);
            }
            runtime.watchdog().corrupt(corruption);
        }
    }

    /** Rejects a store that has lost its consistent index: the log would be applied a second time. */
    private static void requireNoKeys(Backend backend, EngineStores stores) {
        try (var view = backend.view()) {
            for (var bucket : List.of(Bucket.KEY, Bucket.AUTH_USERS, Bucket.AUTH_ROLES)) {
                try (var cursor = view.cursor(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
                    if (cursor.next()) {
                        throw new CorruptStoreException("the store in " + stores.place() + " has records in the bucket "
                                + bucket.name() + ", but no consistent index");
                    }
                }
            }
        }
    }

    private Membership membership(Backend backend) {
        return parts.memberships()
                .open(backend, options.get(Setting.MAX_LEARNERS).intValue());
    }

    // ------------------------------------------------------------ a first start

    private MemberData firstStart(AutoCloseable lock, EngineChoice choice, @Nullable RecoveryOutcome recovered)
            throws IOException {
        choice.recordNew(created);
        var files = stateFiles();
        var before = files.stores().paths();
        var newest = files.stores().openNewest();
        var backend = openBackend(newest.store(), files.stores(), before);
        // Until an engine has copied a received database, that file is the state.
        long stored = Math.max(backend.consistentIndex(), files.received().newestIndex());
        if (stored != 0) {
            throw new StartException(
                    Corruption.Part.LOG,
                    "data directory " + options.dataDirectory() + " contains a database of the " + engine.name()
                            + " engine up to log index " + stored + ", but there is no write-ahead log in "
                            + options.wal().walDirectory(),
                    "correct --wal-dir, restore the WAL, or move the data directory elsewhere to start empty");
        }
        var place = InitialMembers.place(parts, options, recovered);
        var bootstrap = place.bootstrap();
        var membership = membership(backend);
        // It describes a WAL that was deleted.
        new FindingFile(disk, options).delete();
        if (options.get(Setting.FORCE_NEW_CLUSTER)) {
            // The flag has no effect now, and must have none at the next start, when there is a log.
            var file = new ForcedFile(disk, options);
            created.file(file.path());
            file.create();
        }
        created.createDirectories(options.wal().walDirectory());
        var wal = resources.track(parts.wals()
                .create(
                        disk,
                        options.wal(),
                        new WalMetadata(place.memberId(), place.clusterId()).encode(),
                        bootstrap.entries(),
                        bootstrap.hardState()));
        created.add(this::forgetLog);
        changes.add(() -> files.stores().keepOnly(newest.name()));
        changes.add(backend::resumeCommits);
        return new MemberData(
                place.memberId(),
                place.clusterId(),
                lock,
                wal,
                log(WalSnapshot.START, bootstrap.entries(), bootstrap.hardState(), 0, membership, resources.memory()),
                backend,
                files,
                hints,
                membership,
                place.remotes(),
                0,
                false,
                false,
                "",
                this::accept);
    }

    /**
     * Deletes the new log. Otherwise the next start would use the initial members from this log instead of the
     * corrected flags.
     */
    private void forgetLog() throws IOException {
        var directory = options.wal().walDirectory();
        // Keep files that the member has not written.
        for (var file : disk.list(directory)) {
            if (file.endsWith(".wal")) {
                disk.delete(directory.resolve(file));
            }
        }
    }

    // ------------------------------------------------------------ a restart

    private MemberData restart(AutoCloseable lock, EngineChoice choice) throws IOException {
        var files = stateFiles();
        // The log comes first: some engines write to their files when they open them.
        var recovered = new RecoveredLog(parts.wals(), disk, options.wal(), resources);
        var before = files.stores().paths();
        var found = files.open(parts.wals(), options.wal(), recovered.start());
        var backend = openBackend(found.store(), files.stores(), before);
        recovered.continueFrom(
                found.index(),
                "the store of the " + engine.name() + " engine in "
                        + files.stores().place());
        var membership = membership(backend);
        ClusterVersions.requireSupported(membership.clusterVersion());
        var older = new OlderVersions(options, membership, backend);
        older.recover(recovered);
        var content = recovered.content();
        var start = recovered.start();
        long applied = backend.consistentIndex();
        var identity = WalMetadata.decode(content.metadata());
        // From here on, a new store may be the only one.
        changes.add(created::keep);
        changes.add(content.wal()::sync);
        if (options.get(Setting.FORCE_NEW_CLUSTER)) {
            requireNotRemoved(identity.memberId(), membership, content);
        }
        changes.add(() -> files.stores().keepOnly(found.name()));
        changes.add(() -> choice.settle(files));
        changes.add(backend::resumeCommits);
        return new MemberData(
                identity.memberId(),
                identity.clusterId(),
                lock,
                content.wal(),
                log(start, content.entries(), content.hardState(), applied, membership, resources.memory()),
                backend,
                files,
                hints,
                membership,
                List.of(),
                start.index(),
                choice.isOfEtcd(),
                choice.isMigrating(),
                older.versionInLog(),
                this::accept);
    }

    /** The ID of a removed member is never accepted again, so a cluster that it forces would have no voter. */
    private static void requireNotRemoved(long id, Membership membership, WalRecovery log) {
        if (membership.isRemoved(id)
                || log.entries().stream()
                        .takeWhile(entry -> entry.index() <= log.hardState().commit())
                        .anyMatch(entry -> removes(entry, id))) {
            throw new StartException(
                    "cannot use --force-new-cluster: member " + Long.toHexString(id)
                            + " has been removed from its cluster; use the data directory of another member, or restore a snapshot");
        }
    }

    /** Returns whether an entry removes a member. */
    public static boolean removes(Entry entry, long id) {
        if (entry.type() != EntryType.CONF_CHANGE) {
            return false;
        }
        var change = RaftCodec.decodeConfChange(entry.data());
        return change.type() == ConfChangeType.REMOVE_NODE && change.nodeId() == id;
    }

    /** Returns the log in memory with these contents. */
    public static RaftLog log(
            WalSnapshot start,
            List<Entry> entries,
            HardState hardState,
            long applied,
            Membership membership,
            MemoryBudget memory) {
        var log = new RaftLog(memory.part(Share.LOG));
        if (start.index() != 0) {
            log.loadSnapshot(new Snapshot(start.index(), start.term(), start.confState(), Bytes.EMPTY));
        }
        log.loadEntries(entries);
        // An applied entry was committed, even if the crash came before the hard state with that commit index was on
        // disk.
        log.loadHardState(new HardState(hardState.term(), hardState.vote(), Math.max(hardState.commit(), applied)));
        log.loadMembership(membership.confState());
        return log;
    }
}
