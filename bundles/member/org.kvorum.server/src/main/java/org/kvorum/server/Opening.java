// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskLockedException;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.Setting;
import org.kvorum.api.member.StartException;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.DamagedStoreException;
import org.kvorum.api.storage.StorageEngine;
import org.kvorum.api.storage.Store;
import org.kvorum.api.wal.Wal;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Founding;
import org.kvorum.raft.HardState;
import org.kvorum.raft.MemoryLog;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.state.StateFiles;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the log and the store of a member. If there is a log, the member restarts from it and ignores the {@code --initial-…} flags. Otherwise it creates a
 * cluster or joins one.
 */
final class Opening {
    private static final String LOCK_FILE = "kvorum.lock";

    private static final Logger LOG = LoggerFactory.getLogger(Opening.class);

    private final Parts parts;
    private final KeptOpen kept;
    private final ServerSettings options;
    private final Disk disk;
    private final EventLoop commitLoop;
    private final BooleanSupplier takesPart;
    private final Consumer<DamagedStoreException> damage;
    private StorageEngine engine;

    /**
     * The opened log and store, and the state that was read from them.
     *
     * @param memberId this member
     * @param clusterId its cluster
     * @param lock the file lock that keeps other processes out of the data directory
     * @param wal the log on disk
     * @param log the log in memory
     * @param backend the data
     * @param files the files of the state
     * @param membership the members
     * @param remotes the members of an existing cluster that this member joins; otherwise empty
     * @param snapshotIndex the index of the last snapshot
     */
    record Opened(
            long memberId,
            long clusterId,
            AutoCloseable lock,
            Wal wal,
            MemoryLog log,
            Backend backend,
            StateFiles files,
            Membership membership,
            List<MemberInfo> remotes,
            long snapshotIndex) {}

    /**
     * @param kept tracks open resources, so that they can be closed if the start fails
     * @param takesPart returns, after a failed start, whether the member may have sent messages to others
     * @param damage receives the damage that is found in the store
     */
    Opening(
            Parts parts,
            KeptOpen kept,
            ServerSettings options,
            EventLoop commitLoop,
            BooleanSupplier takesPart,
            Consumer<DamagedStoreException> damage) {
        this.damage = damage;
        this.parts = parts;
        this.kept = kept;
        this.takesPart = takesPart;
        this.options = options;
        this.disk = parts.environment().disk();
        this.commitLoop = commitLoop;
        this.engine = parts.engine();
    }

    /**
     * Opens the log and the store.
     *
     * @throws StartException if that fails; after the tracked resources are closed, the caller may start again with corrected settings
     */
    Opened open() {
        try {
            disk.createDirectories(options.memberDirectory());
            disk.createDirectories(options.snapDirectory());
            if (options.fsync()) {
                syncDirectories();
            }
            var lock = lock();
            var choice = new EngineChoice(parts, options);
            engine = choice.engine();
            var opened = parts.wals().exists(disk, options.wal()) ? restart(lock) : found(lock);
            choice.settle(opened.files());
            return opened;
        } catch (IOException e) {
            throw new StartException(
                    "cannot open --data-dir " + options.dataDirectory() + ": " + FileFailure.text(e), e);
        }
    }

    /** Syncs the parent directories too. Otherwise a power failure could remove the new directory, with the synced log and the member's votes in it. */
    private void syncDirectories() throws IOException {
        disk.syncDirectory(options.memberDirectory());
        disk.syncDirectory(options.dataDirectory());
        var parent = options.dataDirectory().toAbsolutePath().getParent();
        if (parent != null) {
            try {
                disk.syncDirectory(parent);
            } catch (AccessDeniedException e) {
                // Without access to the parent we cannot have created the directory in it: nothing to sync.
                return;
            }
        }
    }

    private AutoCloseable lock() throws IOException {
        var file = options.memberDirectory().resolve(LOCK_FILE);
        try {
            return disk.lock(file);
        } catch (DiskLockedException e) {
            throw new StartException(
                    "data directory " + options.dataDirectory() + " is in use by another process (" + file
                            + " is locked); stop it, or give this member a --data-dir of its own",
                    e);
        }
    }

    private StateFiles stateFiles() {
        return StateFiles.of(disk, parts.databases(), engine, options);
    }

    private Backend openBackend(Store store) {
        return kept.keep(parts.backends().open(store, engine.durable(), options.backend(), commitLoop, damage));
    }

    private Membership membership(Backend backend) {
        return parts.memberships()
                .open(backend, options.config().get(Setting.MAX_LEARNERS).intValue());
    }

    // ------------------------------------------------------------ a new cluster

    private Opened found(AutoCloseable lock) throws IOException {
        var cluster = initialCluster();
        var own = ownMember(cluster);
        return options.config().get(Setting.INITIAL_CLUSTER_STATE).equals("new")
                ? foundNew(lock, cluster, own)
                : join(lock, cluster, own);
    }

    private Opened foundNew(AutoCloseable lock, InitialCluster cluster, MemberInfo own) throws IOException {
        refuseIfBootstrapped(cluster, own);
        var founders = new ArrayList<ConfChange>();
        cluster.members().forEach(member -> founders.add(parts.memberships().bootstrapChange(member)));
        return anew(lock, own.id(), cluster.clusterId(), Founding.of(founders), List.of());
    }

    /** Refuses to start a member that has lost its data under its old id: it could vote twice in the same term. */
    private void refuseIfBootstrapped(InitialCluster cluster, MemberInfo own) throws IOException {
        if (cluster.members().size() == 1) {
            return;
        }
        try (var client = parts.transports().securedBy(options.config()).openClient(parts.environment())) {
            var existing = new RemoteCluster(client, cluster, own).ask(RemoteCluster.FOUNDER_PATIENCE);
            boolean bootstrapped = existing.stream()
                    .flatMap(list -> list.members().stream())
                    .anyMatch(member ->
                            member.id() == own.id() && !member.clientUrls().isEmpty());
            if (bootstrapped) {
                throw new StartException("member " + Long.toHexString(own.id()) + " has already been bootstrapped: "
                        + "its cluster runs and knows it, but " + options.dataDirectory() + " has no data of it;"
                        + " restore the directory, or remove the member, add it anew and start it with"
                        + " --initial-cluster-state=existing");
            }
        }
    }

    private Opened join(AutoCloseable lock, InitialCluster cluster, MemberInfo own) throws IOException {
        try (var client = parts.transports().securedBy(options.config()).openClient(parts.environment())) {
            var remote = new RemoteCluster(client, cluster, own);
            if (remote.urls().isEmpty()) {
                throw new StartException("could not retrieve cluster information from the given URLs: --initial-cluster"
                        + " names only this member; to join an existing cluster it has to name that cluster's members"
                        + " too, as member add prints them");
            }
            var existing = remote.ask(RemoteCluster.JOINER_PATIENCE)
                    .orElseThrow(() -> new StartException(
                            "cannot fetch cluster info from peer urls: none of the members in --initial-cluster answers at "
                                    + String.join(", ", remote.urls())));
            remote.checkVersions();
            return anew(lock, remote.ownId(existing), existing.clusterId(), Founding.NONE, existing.members());
        }
    }

    private Opened anew(AutoCloseable lock, long memberId, long clusterId, Founding founding, List<MemberInfo> remotes)
            throws IOException {
        var files = stateFiles();
        var backend = openBackend(files.stores().openNewest());
        if (backend.consistentIndex() != 0) {
            throw new StartException("data directory " + options.dataDirectory() + " holds a store of the "
                    + engine.name() + " engine up to log index " + backend.consistentIndex()
                    + ", but there is no write-ahead log in " + options.wal().walDirectory()
                    + ": correct --wal-dir, restore the log, or move the data directory away to start anew");
        }
        var membership = membership(backend);
        var wal = kept.keep(parts.wals()
                .create(
                        disk,
                        options.wal(),
                        new Identity(memberId, clusterId).encode(),
                        founding.entries(),
                        founding.hardState()));
        kept.keep(this::forgetLog);
        return new Opened(
                memberId,
                clusterId,
                lock,
                wal,
                log(WalSnapshot.START, founding.entries(), founding.hardState(), 0, membership),
                backend,
                files,
                membership,
                remotes,
                0);
    }

    /**
     * Deletes the new log after a failed start, unless the member has sent messages already. Otherwise the next start would use the founders from this log
     * instead of the corrected flags.
     */
    private void forgetLog() {
        if (takesPart.getAsBoolean()) {
            return;
        }
        var directory = options.wal().walDirectory();
        try {
            // Keep files that the member has not written.
            for (var file : disk.list(directory)) {
                if (file.endsWith(".wal")) {
                    disk.delete(directory.resolve(file));
                }
            }
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to delete the log of a start that failed");
        }
    }

    private InitialCluster initialCluster() {
        try {
            return parts.memberships()
                    .initial(
                            options.config().get(Setting.INITIAL_CLUSTER),
                            options.config().get(Setting.INITIAL_CLUSTER_TOKEN));
        } catch (IllegalArgumentException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    private MemberInfo ownMember(InitialCluster cluster) {
        var own = cluster.members().stream()
                .filter(member -> member.name().equals(options.name()))
                .findFirst()
                .orElseThrow(() -> new StartException("couldn't find local name \"" + options.name()
                        + "\" in the initial cluster configuration \""
                        + options.config().get(Setting.INITIAL_CLUSTER) + "\""));
        var advertised = new TreeSet<>(options.advertisedPeerUrls());
        if (!ResolvedUrls.same(advertised, own.peerUrls())) {
            throw new StartException("--initial-cluster has " + options.name() + "="
                    + String.join(",", own.peerUrls()) + " but --initial-advertise-peer-urls is "
                    + String.join(",", advertised) + "; they must be the same, or resolve to the same addresses");
        }
        return own;
    }

    // ------------------------------------------------------------ a restart

    private Opened restart(AutoCloseable lock) throws IOException {
        var files = stateFiles();
        var found = files.open(parts.wals(), options.wal());
        var backend = openBackend(found.store());
        if (found.start().isEmpty()) {
            throw behindLog(backend.consistentIndex());
        }
        var start = found.start().get();
        var recovery = parts.wals().open(disk, options.wal(), start);
        kept.keep(recovery.wal());
        long applied = backend.consistentIndex();
        long last = start.index() + recovery.entries().size();
        if (last < applied) {
            throw new StartException(String.format(
                    Locale.ROOT,
                    "the store of the %s engine has applied log index %d but the write-ahead log in %s ends at %d; "
                            + "restore the missing segments, or remove this member and add it anew",
                    engine.name(),
                    applied,
                    options.wal().walDirectory(),
                    last));
        }
        if (last < recovery.hardState().commit()) {
            throw new StartException(String.format(
                    Locale.ROOT,
                    "the write-ahead log in %s says that it is committed up to log index %d but ends at %d; "
                            + "restore the missing segments, or remove this member and add it anew",
                    options.wal().walDirectory(),
                    recovery.hardState().commit(),
                    last));
        }
        var identity = Identity.decode(recovery.metadata());
        if (options.config().get(Setting.FORCE_NEW_CLUSTER)) {
            var own =
                    new MemberInfo(identity.memberId(), options.name(), options.advertisedPeerUrls(), List.of(), false);
            long commit = Math.max(recovery.hardState().commit(), applied);
            recovery = new ForcedCluster(parts.memberships(), own).force(recovery, start, commit);
        }
        var membership = membership(backend);
        return new Opened(
                identity.memberId(),
                identity.clusterId(),
                lock,
                recovery.wal(),
                log(start, recovery.entries(), recovery.hardState(), applied, membership),
                backend,
                files,
                membership,
                List.of(),
                start.index());
    }

    private StartException behindLog(long applied) throws IOException {
        var snapshots = StateFiles.snapshotsNewestFirst(disk, parts.wals(), options.wal());
        var newest = snapshots.isEmpty() ? WalSnapshot.START : snapshots.get(0);
        return new StartException("the write-ahead log begins at a snapshot of index " + newest.index()
                + " but the store of the " + engine.name() + " engine in "
                + options.engineDirectory(engine.name()) + " has only applied index " + applied
                + "; was the member started with another --storage-engine before?");
    }

    private static MemoryLog log(
            WalSnapshot start, List<Entry> entries, HardState hardState, long applied, Membership membership) {
        var log = new MemoryLog();
        if (start.index() != 0) {
            log.applySnapshot(new Snapshot(start.index(), start.term(), start.confState(), Bytes.EMPTY));
        }
        log.append(entries);
        // An applied entry was committed, even if the crash came before the hard state with that commit index was on
        // disk.
        log.setHardState(new HardState(hardState.term(), hardState.vote(), Math.max(hardState.commit(), applied)));
        log.setConfState(membership.confState());
        return log;
    }
}
