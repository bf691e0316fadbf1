// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.env.Disk;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.StartException;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.raft.BootstrapEntries;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.apply.Alarms;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.InitialMembers;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.WalMetadata;
import org.kvorum.server.state.EngineRecord;
import org.kvorum.server.state.EngineStores;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.support.SmallFiles;

/** Creates the data directory of an initial member from a database, as etcdutl does. */
final class NewMember {
    private static final int HINTED_RECORD_BYTES_MIN = 1024;
    private final MemberParts parts;
    private final Disk disk;
    private final ServerSettings options;
    private final InitialCluster cluster;
    private final Path making;

    /**
     * Checks the settings and the directory, and changes nothing.
     *
     * @throws IOException if the member has data, or is not one of the initial members
     */
    NewMember(MemberParts parts, MemberSettings member) throws IOException {
        this.parts = parts;
        this.disk = parts.environment().disk();
        this.options = new ServerSettings(member);
        this.making = new UnfinishedRestore(parts, options).directory();
        try {
            this.cluster = InitialMembers.initialMembers(parts, options);
        } catch (StartException e) {
            throw new IOException(e.getMessage(), e);
        }
        options.format().requireSupported(disk);
        boolean hasStore =
                new EngineRecord(disk, options.ownDirectory()).engineOfData().isPresent();
        if (parts.wals().exists(disk, options.wal()) || (hasStore && !disk.exists(making))) {
            throw new IOException("the data directory " + options.dataDirectory() + " is not empty");
        }
    }

    /**
     * What a restore from the continuous backup does differently from etcdutl.
     *
     * @param timeline the content of {@link OfflineTools#TIMELINE_FILE}
     * @param pendingReplacements the members that the cluster waits for
     */
    record NewHistory(String timeline, List<MemberInfo> pendingReplacements) {}

    record Result(OfflineTools.RestoredCluster cluster, List<String> droppedAlarms) {}

    InitialCluster cluster() {
        return cluster;
    }

    /**
     * The log gets its name last: with it, but without its snapshot, a leader would send new members no data.
     *
     * @param bump returns the amount for the revision of the database
     * @param clusterId returns the ID for that amount
     * @param history {@code null} for the state that etcdutl gives
     */
    Result restore(Path database, LongUnaryOperator bump, LongUnaryOperator clusterId, @Nullable NewHistory history)
            throws IOException {
        var changes = cluster.members().stream()
                .map(parts.memberships()::bootstrapChange)
                .toList();
        var bootstrap = BootstrapEntries.of(changes);
        var dropped = new ArrayList<String>();
        Snapshot snapshot;
        OfflineTools.RestoredCluster restored;
        // With the hint files, the first start need not read the database again.
        disk.createDirectories(options.ownDirectory());
        var hints = parts.hints().apply(disk, options.ownDirectory());
        var store = Offline.openStore(parts, database, hints);
        boolean largeValues = hasLargeValues(store);
        try (var backend = LogReplay.openBackend(parts, store, new InlineLoop())) {
            long revision = parts.stores().revision(backend);
            long amount = bump.applyAsLong(revision);
            restored = new OfflineTools.RestoredCluster(
                    clusterId.applyAsLong(amount), cluster.members(), revision, amount);
            if (history != null) {
                dropped.addAll(new Alarms(backend, Metrics.none()).dropAll());
            }
            snapshot = rewrite(
                    backend,
                    changes,
                    history == null ? List.of() : history.pendingReplacements,
                    bootstrap.hardState(),
                    amount);
            if (largeValues) {
                parts.stores().saveHint(backend, hints, LogReplay.freeHeapBytes(parts));
            }
        } catch (StorageException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        Offline.sync(disk, database);
        writeLog(bootstrap, snapshot, restored.clusterId());
        SmallFiles.replace(disk, new EngineRecord(disk, options.ownDirectory()).restoredMark(), "");
        if (history != null) {
            SmallFiles.replace(disk, options.ownDirectory().resolve(OfflineTools.TIMELINE_FILE), history.timeline);
        }
        disk.syncDirectory(options.ownDirectory());

        disk.rename(database, EngineStores.databaseOfEtcd(options.ownDirectory()));
        syncWithParents(options.snapDirectory());
        var log = options.wal().walDirectory();
        for (var name : disk.list(making)) {
            if (name.endsWith(".wal")) {
                disk.rename(making.resolve(name), log.resolve(name));
            }
        }
        disk.syncDirectory(log);
        EngineStores.deleteRecursively(disk, making);
        disk.syncDirectory(log);
        return new Result(restored, dropped);
    }

    /** With small values, an index hint would cost the restore more time than it saves the first start. */
    private static boolean hasLargeValues(Store store) {
        return store instanceof DatabaseStore database
                && database.keysSize()
                        .filter(keys -> keys.records() * HINTED_RECORD_BYTES_MIN <= keys.bytes())
                        .isPresent();
    }

    /** Gives the database the new members and the position in the new log. Returns the snapshot for that position. */
    private Snapshot rewrite(
            Backend backend,
            List<ConfChange> initialMembers,
            List<MemberInfo> pendingReplacements,
            HardState start,
            long bumpRevision) {
        try (var view = backend.view()) {
            deleteAll(backend, view, Bucket.MEMBERS);
            deleteAll(backend, view, Bucket.MEMBERS_REMOVED);
        }
        var storageVersion = backend.get(Bucket.META, StorageVersions.KEY);
        var membership = parts.memberships().open(backend, 0);
        initialMembers.forEach(membership::apply);
        var legacyStore = legacyStoreWithoutVersion(membership);
        // The membership has derived it from the cluster version, but it may have been migrated.
        if (storageVersion == null) {
            backend.delete(Bucket.META, StorageVersions.KEY);
        } else {
            backend.put(Bucket.META, StorageVersions.KEY, storageVersion.compact());
        }
        for (var awaited : pendingReplacements) {
            membership.apply(parts.memberships().bootstrapChange(awaited));
            membership.apply(parts.memberships().pendingReplacement(awaited.id()));
        }
        if (bumpRevision != 0) {
            parts.stores().bumpRevision(backend, bumpRevision);
        }
        backend.applied(start.commit(), start.term());
        return new Snapshot(start.commit(), start.term(), membership.confState(), legacyStore);
    }

    /** etcdutl writes no cluster version there: etcd 3.5 would read it, and reject that of a newer cluster. */
    private static Bytes legacyStoreWithoutVersion(Membership membership) {
        var version = membership.clusterVersion();
        if (version.isEmpty()) {
            return membership.legacyStore();
        }
        membership.apply(new ClusterVersionSet(""));
        var legacyStore = membership.legacyStore();
        membership.apply(new ClusterVersionSet(version));
        return legacyStore;
    }

    private static void deleteAll(Backend backend, StoreView view, Bucket bucket) {
        try (var cursor = view.cursor(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
                backend.delete(bucket, cursor.key().compact());
            }
        }
    }

    private void writeLog(BootstrapEntries bootstrap, Snapshot snapshot, long clusterId) throws IOException {
        for (var name : disk.list(making)) {
            disk.delete(making.resolve(name));
        }
        disk.createDirectories(options.snapDirectory());
        var own = cluster.members().stream()
                .filter(member -> member.name().equals(options.name()))
                .findFirst()
                .orElseThrow();
        var identity = new WalMetadata(own.id(), clusterId).encode();
        var place =
                new WalOptions(making, options.snapDirectory(), options.wal().segmentBytes(), 0, 0, true);
        try (var wal = parts.wals().create(disk, place, identity, bootstrap.entries(), bootstrap.hardState())) {
            wal.saveSnapshot(snapshot);
        }
        syncWithParents(options.wal().walDirectory());
    }

    private void syncWithParents(Path directory) throws IOException {
        for (var each = directory.toAbsolutePath(); each != null; each = each.getParent()) {
            try {
                disk.syncDirectory(each);
            } catch (AccessDeniedException e) {
                // This process cannot have created anything there, nor above.
                return;
            }
        }
    }
}
