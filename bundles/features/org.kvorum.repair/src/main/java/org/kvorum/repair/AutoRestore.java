// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.concurrent.Backoff;
import org.kvorum.settings.Setting;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the steps of {@code --restore-if-empty}, with exponential backoff after failures. Loop of the recovery; the
 * steps block.
 */
final class AutoRestore {
    private static final Logger LOG = LoggerFactory.getLogger(AutoRestore.class);

    /** A member may wait for long, and meanwhile the target may get a backup, or lose it. */
    private static final Duration SIGHT_LASTS = Duration.ofSeconds(10);

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    private final RepairContext context;
    private final LastBackup lastBackup;
    private RecoveryInput.Backup seen = RecoveryInput.Backup.UNKNOWN;
    private long seenNanos;
    private String obstacle = "";
    private long failedNanos;
    private int failures;

    private interface Action {
        void run() throws IOException;
    }

    AutoRestore(RepairContext context, LastBackup lastBackup) {
        this.context = context;
        this.lastBackup = lastBackup;
    }

    /** Returns what this member knows of the backup now. */
    RecoveryInput.Backup backup() {
        if (!context.settings().get(Setting.RESTORE_IF_EMPTY)) {
            return RecoveryInput.Backup.NONE;
        }
        return context.nanos() - seenNanos < SIGHT_LASTS.toNanos() ? seen : RecoveryInput.Backup.UNKNOWN;
    }

    /** Checks the target; returns the reason to wait, if that has failed. */
    Optional<String> find() {
        return attempt("failed to check whether there is a backup to restore", () -> {
            seen = lastBackup.exists() ? RecoveryInput.Backup.FOUND : RecoveryInput.Backup.NONE;
            seenNanos = context.nanos();
        });
    }

    /**
     * Takes the next step of the restore; returns the reason to wait, if that has failed.
     *
     * @param done called after the last step
     */
    Optional<String> restore(InitialCluster initialMembers, Runnable done) {
        return attempt(
                "failed to restore the backup",
                () -> lastBackup.restore(initialMembers, new LoggedProgress()).ifPresent(position -> {
                    context.journal()
                            .record(
                                    "restore-backup",
                                    "restored " + position.text() + ", because all initial members were empty");
                    done.run();
                }));
    }

    private Optional<String> attempt(String failure, Action action) {
        if (context.nanos() - failedNanos < BACKOFF.delay(failures - 1).toNanos() && !obstacle.isEmpty()) {
            return Optional.of(obstacle);
        }
        try {
            action.run();
            return Optional.empty();
        } catch (IOException e) {
            obstacle = failure + ": " + FileFailure.text(e);
            failedNanos = context.nanos();
            failures++;
            return Optional.of(obstacle);
        }
    }

    private final class LoggedProgress implements BackupRepository.Progress {
        private long loggedNanos = context.nanos();

        @Override
        public void report(String step, long doneBytes, long totalBytes) {
            if (PROGRESS_INTERVAL.toNanos() <= context.nanos() - loggedNanos) {
                loggedNanos = context.nanos();
                LOG.atInfo()
                        .addKeyValue("step", step)
                        .addKeyValue("done-bytes", doneBytes)
                        .addKeyValue("total-bytes", totalBytes)
                        .log("restoring the backup");
            }
        }

        @Override
        public void skipped(String finding) {
            LOG.atWarn()
                    .addKeyValue("reason", finding)
                    .log("retrying the restore to the same recovery target with other objects");
        }
    }
}
