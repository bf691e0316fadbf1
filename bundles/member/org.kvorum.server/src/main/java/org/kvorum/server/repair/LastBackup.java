// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.repair;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.backup.Moment;
import org.kvorum.api.backup.Position;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.api.member.StartException;
import org.kvorum.server.offline.Offline;
import org.kvorum.server.offline.UnfinishedRestore;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.Parts;
import org.kvorum.server.state.EngineRecord;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the backup for {@code --restore-if-empty}. One thread at a time, except for {@link #cancel}; calls block. */
public final class LastBackup {
    private static final Logger LOG = LoggerFactory.getLogger(LastBackup.class);

    private final Parts parts;
    private final ServerSettings options;
    private final DamagedFiles files;
    private volatile boolean cancelled;
    private volatile @Nullable BackupRepository open;

    LastBackup(Parts parts, ServerSettings options) {
        this.parts = parts;
        this.options = options;
        this.files = new DamagedFiles(parts.environment(), options);
    }

    /**
     * Deletes the files of a restore that a crash has interrupted. They would look like a store that has lost its log.
     *
     * @throws StartException if that fails
     */
    public static void discardUnfinished(Parts parts, ServerSettings options) {
        var unfinished = new UnfinishedRestore(parts, options);
        try {
            if (unfinished.exists()) {
                new DamagedFiles(parts.environment(), options).locked(() -> {
                    unfinished.discard();
                    return true;
                });
            }
        } catch (IOException e) {
            throw new StartException("cannot delete the files of an interrupted restore: " + FileFailure.text(e), e);
        }
    }

    /** See {@link org.kvorum.api.repair.IdleMember#hasBackup}. */
    boolean exists() throws IOException {
        try (var repository = read(List.of())) {
            return !repository.timelines().isEmpty();
        }
    }

    /** See {@link org.kvorum.api.repair.IdleMember#restoreBackup}. */
    Position restore(InitialCluster founders, BackupRepository.Progress progress) throws IOException {
        var others = founders.members().stream()
                .filter(founder -> !founder.name().equals(options.name()))
                .toList();
        try (var repository = read(others)) {
            var plan = repository.plan(new Moment.Latest(), "");
            plan.notes().forEach(note -> LOG.atWarn().addKeyValue("note", note).log("restoring the latest backup"));
            long bump = plan.lastRevision() - plan.end().revision() + BackupRepository.REVISION_MARGIN;
            files.locked(this::setEmptyStoreAside);
            return files.locked(() -> repository.restore(plan, alone(), bump, progress));
        } catch (IOException e) {
            discardUnfinished(parts, options);
            throw e;
        }
    }

    /** The start that found no data has made an empty store, and deleted it again. A crash may bring that back. */
    private boolean setEmptyStoreAside() throws IOException {
        var disk = parts.environment().disk();
        disk.syncDirectory(options.ownDirectory());
        boolean found = !parts.wals().exists(disk, options.wal())
                && new EngineRecord(disk, options.ownDirectory()).engineOfData().isPresent();
        if (found) {
            files.moveAll(false);
        }
        return found;
    }

    /** With a random token, two restores never make the same cluster. */
    private MemberSettings alone() {
        var self = options.get(Setting.INITIAL_ADVERTISE_PEER_URLS).stream()
                .map(url -> options.name() + "=" + url)
                .collect(Collectors.joining(","));
        var token = Long.toHexString(parts.environment().random().nextLong());
        return options.config().with(Setting.INITIAL_CLUSTER, self).with(Setting.INITIAL_CLUSTER_TOKEN, token);
    }

    private BackupRepository read(List<MemberInfo> vacancies) throws IOException {
        var repository = parts.source()
                .part(BackupFactory.class)
                .read(
                        options.get(Setting.BACKUP_TO),
                        options.get(Setting.BACKUP_IDENTITY_FILE),
                        parts.source(),
                        new Offline(parts, vacancies));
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
