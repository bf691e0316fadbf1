// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.backup.format.ChunkName;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.SnapshotName;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.text.GoDuration;
import org.kvorum.text.HumanSize;

/** Decides when a new snapshot is due. Pure. */
final class SnapshotPolicy {
    /** An idle cluster renews its snapshot, because an object lock or a lifecycle rule may let the old one expire. */
    private static final Duration RENEWAL = Duration.ofDays(7);

    /** How far the clocks of members may differ. */
    private static final Duration SKEW = Duration.ofMinutes(1);

    private SnapshotPolicy() {}

    /**
     * Returns why the last entry cannot be restored; empty if the names show no reason.
     *
     * @param recent the snapshots of the timeline, and the chunks since the newest usable one
     * @param headIndex the last entry that the timeline is known to have had
     * @param recipients the fingerprint of the member's recipients
     */
    static Optional<String> defect(Contents recent, long headIndex, String recipients) {
        var snapshot = recent.newest(_ -> true).orElse(null);
        if (snapshot == null) {
            return Optional.of("the timeline has no usable snapshot");
        }
        if (hasGap(recent)) {
            return Optional.of("the log since the last snapshot has a gap");
        }
        if (lacksEnd(recent, headIndex)) {
            return Optional.of("the latest log chunks are missing");
        }
        boolean readable =
                newest(recent, snapshot).anyMatch(name -> name.recipients().equals(recipients))
                        && recent.chain(snapshot.at().index()).stream()
                                .allMatch(chunk -> chunk.recipients().equals(recipients));
        return readable
                ? Optional.empty()
                : Optional.of(
                        "the last snapshot, or the log after it, was encrypted for different --backup-recipients");
    }

    /** Returns whether chunks at the end of the timeline have disappeared. */
    static boolean lacksEnd(Contents recent, long headIndex) {
        return recent.end().filter(end -> end.index() < headIndex).isPresent();
    }

    /** An idle cluster has several snapshots of its last position, and their order depends on clocks. */
    private static Stream<SnapshotName> newest(Contents recent, StoredSnapshot last) {
        return recent.usable().stream()
                .map(StoredSnapshot::name)
                .filter(name -> name.at().index() == last.at().index());
    }

    /** Returns the reason to renew the snapshot of a timeline without a {@link #defect}; empty if none is due. */
    static Optional<String> reason(Contents recent, Instant now, BackupOptions options) {
        var snapshot = recent.newest(_ -> true).orElseThrow();
        var chain = recent.chain(snapshot.at().index());
        long logBytes = chain.stream().mapToLong(ChunkName::plainBytes).sum();
        if (Math.max(options.snapshotLogBytes(), snapshot.name().plainBytes()) <= logBytes) {
            return Optional.of("the log since the last snapshot has grown to " + HumanSize.of(logBytes));
        }
        var wait = chain.isEmpty()
                ? Collections.max(List.of(RENEWAL, options.snapshotInterval()))
                : options.snapshotInterval();
        return newest(recent, snapshot).allMatch(name -> hasPassed(wait, name.made(), now))
                ? Optional.of("the last snapshot is older than " + GoDuration.format(wait))
                : Optional.empty();
    }

    /** Returns whether the newest snapshot does not lead to the end of the timeline. */
    static boolean hasGap(Contents recent) {
        return recent.newest(_ -> true)
                .filter(snapshot -> recent.reach(snapshot).index()
                        < recent.end().orElseThrow().index())
                .isPresent();
    }

    /** Returns whether a time is that long ago, or in the future: a clock that was wrong must not stop the work. */
    static boolean hasPassed(Duration wait, Instant since, Instant now) {
        return !now.isBefore(since.plus(wait)) || isFuture(since, now);
    }

    static boolean isFuture(Instant time, Instant now) {
        return time.isAfter(now.plus(SKEW));
    }
}
