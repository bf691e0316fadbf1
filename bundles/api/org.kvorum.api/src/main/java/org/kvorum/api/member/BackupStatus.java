// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of the continuous backup, as one member sees it.
 *
 * @param target the URL of {@code --backup-to}; empty if this member has no backup
 * @param timeline the id of its timeline; empty until it has found or begun one
 * @param writing whether this member writes the backup now; otherwise it stands by
 * @param lag the age of the oldest applied entry that the target lacked at the last poll; zero if it has all. If the
 *     member is cut off from its cluster, at least the time since then
 * @param lastSnapshot when the newest snapshot was made
 * @param lastVerification when a member has last verified the backup by a test restore
 * @param problems one sentence for each thing that is wrong now; empty if all is well
 * @param recentGap the last gap in the recovery window that this member has found within a day; empty if none
 */
public record BackupStatus(
        String target,
        String timeline,
        boolean writing,
        Duration lag,
        Optional<Instant> lastSnapshot,
        Optional<Instant> lastVerification,
        List<String> problems,
        String recentGap) {
    /** The status of a member without {@code --backup-to}. */
    public static final BackupStatus OFF =
            new BackupStatus("", "", false, Duration.ZERO, Optional.empty(), Optional.empty(), List.of(), "");

    public BackupStatus {
        problems = List.copyOf(problems);
    }
}
