// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import org.kvorum.api.member.StartException;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.GoDuration;

/**
 * The flags of the backup; see {@link Setting#BACKUP_TO} and those after it.
 *
 * @param snapshotLogBytes a snapshot is due when the log since the last one exceeds this, and the database size
 * @param logRetention zero for unlimited
 * @param snapshotRetention zero for unlimited
 * @param verifyInterval zero for no verifications
 */
public record BackupOptions(
        Duration logInterval,
        Duration snapshotInterval,
        long snapshotLogBytes,
        Duration logRetention,
        Duration snapshotRetention,
        long snapshotsKept,
        Duration verifyInterval) {
    /** The default of {@link #snapshotLogBytes}. */
    public static final long SNAPSHOT_LOG_BYTES = 256L << 20;

    private static final Duration INTERVAL_MIN = Duration.ofMillis(10);

    /**
     * Reads the flags.
     *
     * @throws StartException if one is wrong
     */
    public static BackupOptions of(MemberSettings settings, long snapshotLogBytes) {
        var options = new BackupOptions(
                atLeast(settings, Setting.BACKUP_LOG_INTERVAL, INTERVAL_MIN),
                atLeast(settings, Setting.BACKUP_SNAPSHOT_INTERVAL, INTERVAL_MIN),
                snapshotLogBytes,
                atLeast(settings, Setting.BACKUP_RETENTION_LOG, Duration.ZERO),
                atLeast(settings, Setting.BACKUP_RETENTION_AGE, Duration.ZERO),
                settings.get(Setting.BACKUP_RETENTION_COUNT),
                atLeast(settings, Setting.BACKUP_VERIFY_INTERVAL, Duration.ZERO));
        if (options.snapshotsKept < 1) {
            throw new StartException("--backup-retention-count must be at least 1: the last snapshot is never deleted");
        }
        if (options.verifies()
                && !settings.get(Setting.BACKUP_RECIPIENTS).isEmpty()
                && settings.get(Setting.BACKUP_IDENTITY_FILE).isEmpty()) {
            throw new StartException("--backup-verify-interval requires a key to read the encrypted backup: set"
                    + " --backup-identity-file, and add its public key to --backup-recipients");
        }
        return options;
    }

    private static Duration atLeast(MemberSettings settings, Setting<Duration> setting, Duration least) {
        var value = settings.get(setting);
        if (value.compareTo(least) < 0) {
            throw new StartException("--" + setting.flag() + " must be at least " + GoDuration.format(least));
        }
        return value;
    }

    boolean verifies() {
        return !verifyInterval.isZero();
    }

    /** Returns the time between two polls of the target while there are new entries, in nanoseconds. */
    long pollNanos() {
        return Math.min(
                5 * logInterval.toNanos(),
                logInterval.toNanos() + Duration.ofSeconds(30).toNanos());
    }

    /** Returns how long a member watches a timeline to see whether it is still being written, in nanoseconds. */
    long observationNanos() {
        return Math.min(pollNanos(), Duration.ofSeconds(5).toNanos());
    }

    /** Returns the time between two checks of the chain since the last snapshot, in nanoseconds. */
    long checkNanos() {
        return Math.min(12 * pollNanos(), Duration.ofMinutes(1).toNanos());
    }
}
