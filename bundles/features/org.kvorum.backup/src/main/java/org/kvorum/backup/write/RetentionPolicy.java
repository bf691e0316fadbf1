// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.kvorum.backup.format.StoredSnapshot;

/**
 * Decides which objects are no longer needed. Pure.
 *
 * <p>The <i>base</i> is the snapshot from which the oldest kept point in time is restored; the log after it stays. The
 * policy decides as it would have done one grace period ago, so that a restore which has begun meanwhile finds its
 * objects.
 */
final class RetentionPolicy {
    private static final Duration GRACE = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration WEEK = Duration.ofDays(7);

    private final List<StoredSnapshot> snapshots;
    private final BackupOptions options;
    private final Map<StoredSnapshot, Instant> made;
    private final Instant asOf;

    /** The usable snapshots that are older than the grace period. */
    private final List<StoredSnapshot> settled;

    /** Takes the snapshots of a timeline and of those that it continues, oldest first. */
    RetentionPolicy(List<StoredSnapshot> snapshots, Instant now, BackupOptions options) {
        this.snapshots = snapshots;
        this.options = options;
        this.made = times(snapshots, now);
        this.asOf = now.minus(grace(options));
        this.settled = snapshots.stream()
                .takeWhile(snapshot -> !made(snapshot).isAfter(asOf))
                .filter(StoredSnapshot::isUsable)
                .toList();
    }

    static Duration grace(BackupOptions options) {
        var window = options.logRetention();
        return window.isZero() ? GRACE : Collections.min(List.of(GRACE, window));
    }

    /** A snapshot whose time is in the future, or before that of an earlier snapshot, is as young as the next one. */
    private static Map<StoredSnapshot, Instant> times(List<StoredSnapshot> snapshots, Instant now) {
        var times = new HashMap<StoredSnapshot, Instant>();
        var doubtful = new ArrayList<StoredSnapshot>();
        var last = Instant.MIN;
        for (var snapshot : snapshots) {
            var time = snapshot.name().made();
            doubtful.add(snapshot);
            if (!time.isAfter(now) && !time.isBefore(last)) {
                doubtful.forEach(each -> times.put(each, time));
                doubtful.clear();
                last = time;
            }
        }
        doubtful.forEach(each -> times.put(each, now));
        return times;
    }

    private Instant made(StoredSnapshot snapshot) {
        return Objects.requireNonNull(made.get(snapshot));
    }

    /**
     * Returns the base; empty if all objects are needed. With verifications, it is never newer than the last verified
     * snapshot.
     */
    Optional<StoredSnapshot> base() {
        if (options.logRetention().isZero()) {
            return Optional.empty();
        }
        int verified =
                options.verifies() ? lastVerified().map(snapshots::indexOf).orElse(-1) : snapshots.size();
        var windowStart = asOf.minus(options.logRetention());
        return settled.stream()
                .takeWhile(snapshot -> snapshots.indexOf(snapshot) <= verified
                        && !made(snapshot).isAfter(windowStart))
                .reduce((older, newer) -> newer);
    }

    private Optional<StoredSnapshot> lastVerified() {
        return snapshots.stream()
                .filter(snapshot -> snapshot.isUsable() && snapshot.verified().isPresent())
                .reduce((older, newer) -> newer);
    }

    /**
     * Returns the snapshots to delete.
     *
     * @param linked whether the log leads from the first snapshot to the second one
     */
    List<StoredSnapshot> obsolete(BiPredicate<StoredSnapshot, StoredSnapshot> linked) {
        int base = base().map(snapshots::indexOf).orElse(-1);
        var needed = new HashSet<>(
                settled.subList((int) Math.max(0, settled.size() - options.snapshotsKept()), settled.size()));
        base().ifPresent(needed::add);
        lastVerified().ifPresent(needed::add);
        var obsolete = new ArrayList<StoredSnapshot>();
        StoredSnapshot kept = null;
        for (int i = 0; i < snapshots.size(); i++) {
            var snapshot = snapshots.get(i);
            boolean goes;
            if (!snapshot.isUsable()) {
                goes = i < base;
            } else if (needed.contains(snapshot) || !settled.contains(snapshot)) {
                goes = false;
            } else if (i < base) {
                goes = isTooOld(snapshot) || sharePeriod(kept, snapshot, isOlder(snapshot, WEEK) ? WEEK : DAY);
            } else {
                // Under much load, there are many snapshots in one interval. The log replaces them.
                goes = kept != null
                        && sharePeriod(kept, snapshot, options.snapshotInterval())
                        && linked.test(kept, snapshot);
            }
            if (goes) {
                obsolete.add(snapshot);
            } else if (snapshot.isUsable()) {
                kept = snapshot;
            }
        }
        return obsolete;
    }

    private boolean isTooOld(StoredSnapshot snapshot) {
        return !options.snapshotRetention().isZero() && isOlder(snapshot, options.snapshotRetention());
    }

    private boolean isOlder(StoredSnapshot snapshot, Duration age) {
        return made(snapshot).isBefore(asOf.minus(age));
    }

    private boolean sharePeriod(@Nullable StoredSnapshot first, StoredSnapshot second, Duration period) {
        return first != null
                && made(first).toEpochMilli() / period.toMillis()
                        == made(second).toEpochMilli() / period.toMillis();
    }
}
