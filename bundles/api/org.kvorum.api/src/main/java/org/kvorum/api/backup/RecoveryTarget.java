// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import java.time.Instant;
import org.osgi.annotation.versioning.ProviderType;

/** The recovery target of a point-in-time recovery (PITR). */
@ProviderType
public sealed interface RecoveryTarget {
    /** The latest state in the backup. */
    record Latest() implements RecoveryTarget {}

    /**
     * After all writes that were acknowledged before this time, and before all that were requested after it, by the
     * clocks of the members. A write through a member without a backup counts from when the backup has seen it. A time
     * only looks up a log index: that fails if the backup ends before the time, or if a clock has shown the time more
     * than once.
     */
    record Time(Instant time) implements RecoveryTarget {}

    /** Directly after the entry that made this revision. */
    record Revision(long revision) implements RecoveryTarget {}

    /** Directly after this entry of the Raft log. With a timeline, it identifies exactly one state. */
    record Index(long index) implements RecoveryTarget {}
}
