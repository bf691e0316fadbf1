// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One history in a backup: snapshots, and the log that follows them.
 *
 * @param id the time of its beginning and a random number; ids sort by age
 * @param origin why it was begun
 * @param parent the id of the timeline that it comes from; empty if none is known
 * @param clusterId the cluster that has written it
 * @param snapshots all snapshots, oldest first
 * @param spans the recovery windows, oldest first
 * @param problems one sentence for each corrupt or missing object that the names show
 * @param sizeBytes the size of all its objects
 */
public record Timeline(
        String id,
        Origin origin,
        String parent,
        long clusterId,
        List<Snapshot> snapshots,
        List<Span> spans,
        List<String> problems,
        long sizeBytes) {
    public Timeline {
        snapshots = List.copyOf(snapshots);
        spans = List.copyOf(spans);
        problems = List.copyOf(problems);
    }

    /** The reasons for a new timeline. */
    public enum Origin {
        /** The target had no backup of this history. */
        NEW,
        /** The same cluster continues, but a part of its log could not be saved. */
        CONTINUED,
        /** The cluster was restored from its parent. */
        RESTORED,
        /** The history differs from the parent's, after {@code --force-new-cluster} or a copy of the disks. */
        FORKED
    }

    /** A recovery window: all points in time from one position to another, both inclusive. */
    public record Span(Position from, Position to) {}

    /**
     * A snapshot of the whole database.
     *
     * @param name the name of its object, below the URL of the target
     * @param verified when a member has last verified it by a test restore
     * @param usable false if it is marked as "do not use"
     */
    public record Snapshot(String name, Position at, long sizeBytes, Optional<Instant> verified, boolean usable) {}
}
