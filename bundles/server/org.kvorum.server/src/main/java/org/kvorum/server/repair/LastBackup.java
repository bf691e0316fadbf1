// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.repair;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.StartException;
import org.kvorum.server.offline.Offline;
import org.kvorum.server.offline.UnfinishedRestore;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.state.EngineRecord;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the backup for {@code --restore-if-empty}. Not thread-safe, except for {@link #cancel}; calls block. */
public final class LastBackup {
    private static final Logger LOG = LoggerFactory.getLogger(LastBackup.class);

    private final MemberParts parts;
    private final ServerSettings options;
    private final Quarantine files;
    private volatile boolean cancelled;
    private volatile @Nullable BackupRepository open;
    private @Nullable Pending pending;

    private record Pending(String timeline, BackupRepository.Prepared database) {}

    interface Precondition {
        void require() throws IOException;
    }

    LastBackup(MemberParts parts, ServerSettings options) {
        this.parts = parts;
        this.options = options;
        this.files = new Quarantine(parts.environment(), options);
    }

    /**
     * Lets a member start only if its data directory has no unfinished restore. With {@code --restore-if-empty}, it
     * deletes those files.
     *
     * @throws StartException if they stay
     */
    public static void requireNoneUnfinished(MemberParts parts, ServerSettings options) {
        var unfinished = new UnfinishedRestore(parts, options);
        try {
            if (!unfinished.exists()) {
                return;
            }
            if (!options.get(Setting.RESTORE_IF_EMPTY)) {
                throw new StartException("data directory " + options.dataDirectory() + " has an unfinished restore;"
                        + " wait until kvorumutl has finished, or empty the directory and restore again");
            }
            new Quarantine(parts.environment(), options).locked(() -> {
                unfinished.discard();
                return true;
            });
        } catch (IOException e) {
            throw new StartException(
                    "cannot open --data-dir " + options.dataDirectory() + ": " + FileFailure.text(e), e);
        }
    }

    /** See {@link org.kvorum.api.repair.RecoveringMember#hasBackup}. */
    boolean exists() throws IOException {
        try (var repository = read(null)) {
            return !repository.timelines().isEmpty();
        }
    }

    /** Returns whether the data directory has an unfinished restore that is not this one. */
    boolean findsAnotherRestore() throws IOException {
        return pending == null && new UnfinishedRestore(parts, options).exists();
    }

    /** See {@link org.kvorum.api.repair.RecoveringMember#restoreBackup}. */
    Optional<Position> restore(
            InitialCluster initialMembers, BackupRepository.Progress progress, Precondition unchanged)
            throws IOException {
        try (var repository = read(initialMembers)) {
            var plan = repository.plan(new RecoveryTarget.Latest(), "");
            if (!initialMembers.describes(plan.clusterId())
                    && initialMembers.members().stream()
                            .noneMatch(initialMember -> plan.writers().contains(initialMember.id()))) {
                throw new IOException(
                        "its timeline " + plan.timeline() + " belongs to cluster " + Long.toHexString(plan.clusterId())
                                + ", which does not match --initial-cluster and --initial-cluster-token. Correct"
                                + " --backup-to, or restore it with 'kvorumutl restore'");
            }
            var ready = pending;
            if (ready == null
                    || !ready.timeline.equals(plan.timeline())
                    || ready.database.position().index() != plan.end().index()) {
                discardPending();
                LOG.atWarn()
                        .addKeyValue("timeline", plan.timeline())
                        .addKeyValue("position", plan.end().text())
                        .log("all initial members are empty; restoring the cluster from its backup");
                pending = new Pending(
                        plan.timeline(),
                        files.locked(() -> repository.prepare(plan, options.dataDirectory(), progress)));
                return Optional.empty();
            }
            unchanged.require();
            files.locked(this::quarantineEmptyStore);
            install(ready.database, plan.defaultBump());
            return Optional.of(ready.database.position());
        }
    }

    private void install(BackupRepository.Prepared database, long bump) throws IOException {
        try {
            for (var alarm : files.locked(() -> database.install(alone(), bump))) {
                LOG.atWarn().addKeyValue("alarm", alarm).log("cleared an alarm of the old cluster");
            }
        } catch (IOException e) {
            new UnfinishedRestore(parts, options).discard();
            throw e;
        } finally {
            discardPending();
        }
    }

    /** Deletes a database that was restored, but not installed. */
    void discardPending() throws IOException {
        var old = pending;
        pending = null;
        if (old != null) {
            old.database.close();
        }
    }

    /** The start that found no data has made an empty store, and deleted it again. A crash may bring that back. */
    private boolean quarantineEmptyStore() throws IOException {
        var disk = parts.environment().disk();
        disk.syncDirectory(options.ownDirectory());
        boolean found = !parts.wals().exists(disk, options.wal())
                && new EngineRecord(disk, options.ownDirectory()).engineOfData().isPresent();
        if (found) {
            files.moveAll(false);
        }
        return found;
    }

    private MemberSettings alone() {
        var self = options.get(Setting.INITIAL_ADVERTISE_PEER_URLS).stream()
                .map(url -> options.name() + "=" + url)
                .collect(Collectors.joining(","));

        return options.config().with(Setting.INITIAL_CLUSTER, self);
    }

    private BackupRepository read(@Nullable InitialCluster initialMembers) throws IOException {
        var repository = parts.source()
                .part(BackupFactory.class)
                .read(
                        options.get(Setting.BACKUP_TO),
                        options.get(Setting.BACKUP_IDENTITY_FILE),
                        parts.source(),
                        new Offline(parts, initialMembers));
        open = repository;
        if (cancelled) {
            repository.close();
            throw new IOException("the member is being stopped");
        }
        return repository;
    }

    /** Makes a running call fail soon, and all later ones. */
    void cancel() {
        cancelled = true;
        var repository = open;
        if (repository != null) {
            repository.close();
        }
    }
}
