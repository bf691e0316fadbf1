// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kvorum.api.backup.Position;
import org.kvorum.backup.format.Anchor;
import org.kvorum.backup.format.Catalog;
import org.kvorum.backup.format.ChunkName;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.backup.write.LogMatcher.Match;

/** Follows the ends of the timelines that the member does not write, and compares them with its log. Log loop. */
final class TimelineTracker {
    /**
     * A timeline with a chunk or a snapshot.
     *
     * @param head its last entry; empty if it has only snapshots
     * @param grownNanos when it was last seen to grow
     */
    record Seen(
            TimelineName name,
            Position end,
            Optional<Anchor> head,
            long writer,
            Match match,
            OptionalLong grownNanos) {}

    private final BackupContext context;
    private final Catalog catalog;
    private final LogMatcher matching;
    private final Map<String, Seen> seen = new TreeMap<>();

    /** The timelines of other histories, by id. */
    private final Set<String> foreign = new HashSet<>();

    TimelineTracker(BackupContext context, Catalog catalog, Predicate<Anchor> lost) {
        this.context = context;
        this.catalog = catalog;
        this.matching = new LogMatcher(context.member(), context.backlog(), lost);
    }

    boolean isForeign(TimelineName timeline) {
        // A timeline of which only the directory is left has no cluster ID.
        return foreign.contains(timeline.id())
                || (timeline.clusterId() != 0
                        && timeline.clusterId() != context.member().clusterId());
    }

    boolean hasSeen(TimelineName timeline) {
        return seen.containsKey(timeline.id());
    }

    void markForeign(TimelineName timeline) {
        foreign.add(timeline.id());
    }

    /** Compares an entry of a timeline with the log of the member, and remembers a difference. */
    Match match(TimelineName timeline, Anchor entry) {
        var match = isForeign(timeline) ? Match.DIFFERENT : matching.of(timeline, entry);
        if (match == Match.DIFFERENT) {
            markForeign(timeline);
        }
        return match;
    }

    /** Forgets the ends of all timelines except these. */
    void retain(List<TimelineName> timelines) {
        seen.values().removeIf(each -> !timelines.contains(each.name));
    }

    /**
     * Reads the end of a timeline; empty if it has no chunk and no snapshot.
     *
     * @param writers gets its writer, if that may be a member of this cluster, and has written since the last call
     */
    Optional<Seen> poll(TimelineName timeline, Set<Long> writers) throws IOException {
        var snapshots = catalog.snapshots(timeline);
        var last = snapshots.stream().reduce((older, newer) -> newer);
        var contents = catalog.contents(
                timeline, snapshots, last.map(snapshot -> snapshot.at().index()).orElse(0L));
        if (contents.end().isEmpty()) {
            seen.remove(timeline.id());
            return Optional.empty();
        }
        var end = contents.end().get();
        var chunk = contents.head().isPresent() ? contents.head() : catalog.head(timeline);
        long writer = chunk.map(ChunkName::writer)
                .or(() -> last.map(snapshot -> snapshot.name().writer()))
                .orElse(0L);
        var head = chunk.map(ChunkName::last);
        var match =
                head.map(entry -> match(timeline, entry)).orElse(isForeign(timeline) ? Match.DIFFERENT : Match.GONE);
        var before = seen.get(timeline.id());
        boolean grown = before != null && before.end.index() < end.index();
        if (match != Match.DIFFERENT && (before == null || grown)) {
            writers.add(writer);
        }
        var grownNanos = before == null ? OptionalLong.empty() : before.grownNanos;
        var now = new Seen(timeline, end, head, writer, match, grown ? OptionalLong.of(context.nanos()) : grownNanos);
        seen.put(timeline.id(), now);
        return Optional.of(now);
    }

    /** Returns what the last polls have found, oldest first. */
    List<Lineage.Other> others() {
        return seen.values().stream()
                .map(each -> new Lineage.Other(
                        each.name,
                        each.end.index(),
                        each.end.time(),
                        each.match,
                        each.grownNanos.stream()
                                .anyMatch(grown -> context.nanos() - grown
                                        < context.options().checkNanos()),
                        each.name.clusterId() == context.member().clusterId()
                                // Only a chunk names the member ID of its writer.
                                && each.head.isPresent()
                                && context.source().isRemoved(each.writer)))
                .toList();
    }
}
