// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.env.Environment;
import org.kvorum.api.extension.RecoveringMember;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the backup for {@code --restore-if-empty}. Loop of the recovery; calls block. */
final class LastBackup {
    private static final Logger LOG = LoggerFactory.getLogger(LastBackup.class);

    private final MemberSettings settings;
    private final PartSource parts;
    private final OfflineTools tools;
    private final RecoveringMember member;
    private volatile boolean cancelled;
    private volatile @Nullable BackupRepository open;

    private record Pending(String timeline, BackupRepository.Prepared database) implements Closeable {
        @Override
        public void close() throws IOException {
            database.close();
        }
    }

    LastBackup(MemberSettings settings, PartSource parts, OfflineTools tools, RecoveringMember member) {
        this.settings = settings;
        this.parts = parts;
        this.tools = tools;
        this.member = member;
        var _ = member.cancelled().thenRun(this::cancel);
    }

    /** Returns whether the target of {@code --backup-to} has a timeline. Fails if the target does not exist. */
    boolean exists() throws IOException {
        try (var repository = read(tools)) {
            return !repository.timelines().isEmpty();
        }
    }

    /**
     * Takes the next step to give the empty member the last state in the backup. The first call only restores the
     * database, which may take long. The caller must then check again that all other initial members are empty. The
     * second call installs the database.
     *
     * @return the position that was restored, after the last step; the revisions continue far above it
     * @throws IOException if the backup cannot be read, has overlapping histories or belongs to another cluster, or if
     *     the member stops meanwhile
     */
    Optional<Position> restore(InitialCluster initialMembers, BackupRepository.Progress progress) throws IOException {
        try (var repository = read(member.restoreTools(initialMembers))) {
            var plan = repository.plan(new RecoveryTarget.Latest(), "");
            if (!initialMembers.describes(plan.clusterId())
                    && initialMembers.members().stream()
                            .noneMatch(initialMember -> plan.writers().contains(initialMember.id()))) {
                throw new IOException(
                        "its timeline " + plan.timeline() + " belongs to cluster " + Long.toHexString(plan.clusterId())
                                + ", which does not match --initial-cluster and --initial-cluster-token. Correct"
                                + " --backup-to, or restore it with 'kvorumutl restore'");
            }
            var ready = (Pending) member.staged().orElse(null);
            if (ready == null
                    || !ready.timeline.equals(plan.timeline())
                    || ready.database.position().index() != plan.end().index()) {
                LOG.atWarn()
                        .addKeyValue("timeline", plan.timeline())
                        .addKeyValue("position", plan.end().text())
                        .log("all initial members are empty; restoring the cluster from its backup");
                member.stage(() ->
                        new Pending(plan.timeline(), repository.prepare(plan, settings.dataDirectory(), progress)));
                return Optional.empty();
            }
            long bump = plan.defaultBump(parts.part(Environment.class).clock().instant());
            for (var alarm : member.installStaged(() -> ready.database.install(alone(), bump))) {
                LOG.atWarn().addKeyValue("alarm", alarm).log("cleared an alarm of the old cluster");
            }
            return Optional.of(ready.database.position());
        }
    }

    private MemberSettings alone() {
        var self = settings.get(Setting.INITIAL_ADVERTISE_PEER_URLS).stream()
                .map(url -> settings.get(Setting.NAME) + "=" + url)
                .collect(Collectors.joining(","));
        return settings.with(Setting.INITIAL_CLUSTER, self);
    }

    private BackupRepository read(OfflineTools offline) throws IOException {
        var repository = parts.part(BackupFactory.class)
                .read(settings.get(Setting.BACKUP_TO), settings.get(Setting.BACKUP_IDENTITY_FILE), parts, offline);
        open = repository;
        if (cancelled) {
            repository.close();
            throw new IOException("the member is being stopped");
        }
        return repository;
    }

    /** Makes a running call fail soon, and all later ones. Any thread. */
    private void cancel() {
        cancelled = true;
        var repository = open;
        if (repository != null) {
            repository.close();
        }
    }
}
