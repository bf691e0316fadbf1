// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.backup.Timeline.Origin;
import org.kvorum.backup.format.Ancestry;
import org.kvorum.backup.format.Histories;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.backup.write.LogMatcher.Match;

/**
 * Decides whether a member may write to a target. A target belongs to one lineage: the history that was there first,
 * and those that descend from it. A <i>history</i> is a timeline with those that continue it. Pure.
 *
 * @param all the timelines of the target, oldest first
 * @param others those with a chunk or a snapshot, except the member's own; oldest first
 * @param ancestry what the data directory says
 * @param url the target
 * @param clusterId that of the member
 * @param displaced whether the member has seen another history write to its timeline. It is then not the copy
 */
record Lineage(
        List<TimelineName> all, List<Other> others, Ancestry ancestry, String url, long clusterId, boolean displaced) {
    private static final String NEW_PREFIX = "set --backup-to to a new prefix or directory for this cluster";

    /**
     * A timeline as the last poll has seen it.
     *
     * @param match how its last entry compares with the log of the member
     * @param live whether it has grown recently
     * @param writerRemoved whether its last writer was a member of this cluster, and was removed
     */
    record Other(TimelineName name, long endIndex, Instant endTime, Match match, boolean live, boolean writerRemoved) {}

    sealed interface Verdict {}

    /** The member may write. If it begins a timeline, that has this origin and parent. */
    record Admitted(Origin origin, String parent, long parentEnd) implements Verdict {}

    /** Nothing shows that the target is the member's. A chunk of another member may still do so. */
    record Unproven(String problem) implements Verdict {}

    /** The member must not write. */
    record Blocked(ShipperState state, String problem) implements Verdict {}

    /**
     * Decides for a member that has a timeline.
     *
     * @param ownEnd the last index in it; -1 if it has no chunk yet
     */
    Verdict judge(TimelineName own, long ownEnd) {
        return obstacle(own.first(all), 0 <= ownEnd).orElseGet(() -> new Admitted(Origin.CONTINUED, own.id(), ownEnd));
    }

    /** Decides for a member that has found no timeline to continue. */
    Verdict judge() {
        var named = Stream.concat(all.stream(), others.stream().map(Other::name))
                .filter(name -> !ancestry.parent().isEmpty())
                .filter(name -> name.id().equals(ancestry.parent())
                        || (name.origin() == Origin.CONTINUED && name.parent().equals(ancestry.parent())))
                // The file may have outlived the data of its cluster. A directory alone has no cluster ID.
                // Beside other timelines, it may be a chunk that was written just as their target was mounted.
                .filter(name -> ancestry.origin() != Origin.CONTINUED
                        || name.clusterId() == clusterId
                        || (name.clusterId() == 0 && all.isEmpty()))
                .findFirst();
        if (url.startsWith("file:")
                && url.equals(ancestry.target())
                && named.filter(name -> ancestry.origin() == Origin.RESTORED || all.contains(name))
                        .isEmpty()
                && others.stream().noneMatch(other -> all.contains(other.name))) {
            return new Blocked(
                    ShipperState.MISSING,
                    "the timeline " + ancestry.parent() + " is missing in " + url
                            + ", so this member does not write the backup. Check that the directory is mounted. If the"
                            + " backup was deleted intentionally, " + NEW_PREFIX);
        }
        boolean forced = ancestry.origin() == Origin.FORKED;
        if (named.isPresent()) {
            return descend(named.get(), ancestry.origin());
        }
        if (others.isEmpty()) {
            return new Admitted(forced && !all.isEmpty() ? Origin.FORKED : Origin.NEW, "", -1);
        }
        // A removed writer is weaker evidence than the others, so the retention must not reach into its timeline.
        return others.stream()
                .filter(other -> other.writerRemoved
                        ? forced || other.match != Match.DIFFERENT
                        : forced && other.match == Match.SAME)
                .reduce((older, newer) -> newer)
                .map(other -> descend(other.name, Origin.FORKED))
                .orElseGet(() -> new Unproven(refusal(others.getLast())));
    }

    private Verdict descend(TimelineName parent, Origin claimed) {
        var first = parent.first(all);
        var history = others.stream()
                .filter(other -> other.name.first(all).equals(first))
                .toList();
        long end = history.stream().mapToLong(Other::endIndex).max().orElse(-1);
        if (claimed == Origin.CONTINUED && history.stream().noneMatch(other -> other.match == Match.DIFFERENT)) {
            var last = history.isEmpty() ? parent : history.getLast().name;
            return obstacle(first, !history.isEmpty()).orElseGet(() -> new Admitted(claimed, last.id(), end));
        }
        // Another member has begun the successor, and this one no longer has the entries to compare.
        var successor = others.stream()
                .filter(other -> other.match == Match.GONE && other.name.clusterId() == clusterId)
                .filter(other -> !history.contains(other)
                        && other.name.lineage(all, _ -> true).contains(first))
                .reduce((older, newer) -> newer);
        if (successor.isPresent()) {
            return descend(successor.get().name, Origin.FORKED);
        }
        var origin = claimed == Origin.RESTORED ? claimed : Origin.FORKED;
        return others.stream()
                .filter(other -> !displaced && isRunning(other))
                .findFirst()
                .map(Lineage::paused)
                .orElseGet(() -> new Admitted(origin, parent.id(), end));
    }

    /** Finds an older history to which the one that begins with {@code first} must yield. */
    private Optional<Verdict> obstacle(TimelineName first, boolean hasData) {
        if (first.origin() == Origin.NEW) {
            // Two clusters have found the target empty.
            var owner = foreign(first)
                    .filter(other -> other.match == Match.DIFFERENT)
                    .filter(other -> other.name.first(all).origin() == Origin.NEW)
                    .filter(other -> !hasData || isOlder(other, first))
                    .findFirst();
            if (owner.isPresent()) {
                return Optional.of(new Blocked(ShipperState.REFUSED, refusal(owner.get())));
            }
        }
        // After a fork, the older history may be the copy.
        return foreign(first)
                .filter(other -> first.origin() != Origin.FORKED && isOlder(other, first) && isRunning(other))
                .findFirst()
                .map(Lineage::paused);
    }

    /**
     * Returns the timelines of other histories that a restore could mistake for the member's, oldest first.
     *
     * @param merged see {@link org.kvorum.backup.format.Catalog#merged}
     */
    List<Other> rivals(TimelineName own, Map<String, Long> merged) {
        var ends = others.stream().collect(Collectors.toMap(Other::name, Other::endIndex));
        var current = new Histories(all, ends, merged).current();
        return foreign(own.first(all))
                .filter(other -> current.contains(other.name.first(all)))
                .toList();
    }

    /** Returns the newest earlier timeline of this cluster that has other entries, unless a restore discarded them. */
    Optional<String> lost(TimelineName own) {
        var ancestors = own.lineage(all, each -> each.origin() != Origin.RESTORED);
        return others.stream()
                .filter(other -> !displaced && other.match == Match.DIFFERENT && other.name.clusterId() == clusterId)
                .filter(other -> ancestors.contains(other.name.first(all)))
                .map(other -> other.name.id())
                .reduce((older, newer) -> newer);
    }

    /** Returns the problem that one of the {@link #rivals} causes. */
    static String overlap(TimelineName own, Other rival) {
        return "timeline " + rival.name.id()
                + " of another cluster, such as a restore drill, overlaps with this cluster's timeline, so a"
                + " restore requires --timeline " + own.id()
                + ". Stop the other cluster. Then move or delete its timeline's directory, and its file in"
                + " the 'timelines' directory";
    }

    /** Returns whether another timeline looks like the successor of the member's, because that has not grown since. */
    boolean seemsReplaced(TimelineName own, long ownEnd) {
        var first = own.first(all);
        return foreign(first)
                .filter(other -> other.match == Match.DIFFERENT && !isOlder(other, first))
                .anyMatch(
                        other -> 0 <= ownEnd && ownEnd == other.name.first(all).parentEnd());
    }

    private Stream<Other> foreign(TimelineName first) {
        return others.stream().filter(other -> !other.name.first(all).equals(first));
    }

    private boolean isOlder(Other other, TimelineName first) {
        return other.name.first(all).id().compareTo(first.id()) < 0;
    }

    private static boolean isRunning(Other other) {
        return other.live && (other.match == Match.DIFFERENT || other.match == Match.GONE);
    }

    private static Verdict paused(Other other) {
        return new Blocked(
                ShipperState.PAUSED,
                "another cluster is still writing the older timeline " + other.name.id()
                        + ", so this member does not write the backup. If this cluster is a restore drill, start it"
                        + " without --backup-to. Otherwise stop the other cluster, or " + NEW_PREFIX);
    }

    private String refusal(Other owner) {
        return url + " belongs to another cluster (timeline " + owner.name.id() + ", cluster ID "
                + Long.toHexString(owner.name.clusterId())
                + "), so this member does not write or delete anything there. If this cluster was started"
                + " without its data, stop it, and mount its volumes or restore it. Otherwise " + NEW_PREFIX;
    }
}
