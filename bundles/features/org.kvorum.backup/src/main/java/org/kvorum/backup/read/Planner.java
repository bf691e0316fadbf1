// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.StoredSnapshot;

/**
 * Plans the restore to a recovery target, or reports the recovery window if the target is outside it. It never selects
 * a state other than the requested one. Pure.
 *
 * @param timelines those of one history, and perhaps of its ancestors, oldest first; at least one
 * @param offersTimeline whether the command that gets the advice has {@code --timeline} and {@code --to-index}
 */
record Planner(List<Contents> timelines, boolean offersTimeline) {
    private static final int CANDIDATES_MAX = 10;

    /** Returns the index from which the chunks of a timeline matter for a recovery target. */
    static long firstIndex(List<StoredSnapshot> snapshots, RecoveryTarget recoveryTarget) {
        if (recoveryTarget instanceof RecoveryTarget.Time) {
            // A clock may have shown that time anywhere.
            return 0;
        }
        var usable = snapshots.stream()
                .filter(StoredSnapshot::isUsable)
                .map(StoredSnapshot::at)
                .toList();
        var earlier = recoveryTarget instanceof RecoveryTarget.Revision wanted
                ? new RecoveryTarget.Revision(wanted.revision() - 1)
                : recoveryTarget;
        var before = usable.stream().filter(at -> !isAfter(at, earlier)).toList();
        var candidates = before.isEmpty() ? usable : before;
        // A first snapshot may have the wanted revision itself; then no chunk is needed.
        return candidates.isEmpty() ? 0 : candidates.getLast().index();
    }

    RestorePlan route(RecoveryTarget recoveryTarget) throws BackupException {
        return find(recoveryTarget).orElseThrow(() -> new BackupException(refusal(recoveryTarget)));
    }

    Optional<RestorePlan> find(RecoveryTarget recoveryTarget) {
        if (recoveryTarget instanceof RecoveryTarget.Time time) {
            var crossings = crossings(time.time());
            return crossings.size() == 1 ? between(crossings.get(0), recoveryTarget) : Optional.empty();
        }
        if (recoveryTarget instanceof RecoveryTarget.Revision revision) {
            return toRevision(revision);
        }
        if (recoveryTarget instanceof RecoveryTarget.Index wanted) {
            return between(lastHistory(), wanted.index(), wanted.index(), recoveryTarget);
        }
        return latest().flatMap(last -> last.newest(_ -> true)
                .map(snapshot -> RestorePlan.from(last, snapshot, recoveryTarget, never -> false))
                .filter(RestorePlan::isComplete));
    }

    /** Returns the timeline of the last history that reaches furthest. */
    Optional<Contents> latest() {
        return lastHistory().stream().reduce((older, newer) -> lastIndex(newer) < lastIndex(older) ? older : newer);
    }

    private static long lastIndex(Contents timeline) {
        return timeline.end().map(Position::index).orElse(-1L);
    }

    /** Returns the timelines by their history, oldest first. */
    private List<List<Contents>> histories() {
        var names = timelines.stream().map(Contents::name).toList();
        return List.copyOf(timelines.stream()
                .collect(
                        Collectors.groupingBy(each -> each.name().first(names).id(), TreeMap::new, Collectors.toList()))
                .values());
    }

    private List<Contents> lastHistory() {
        var histories = histories();
        return histories.getLast();
    }

    /** Two successive positions of a history, between which the clock has passed a time. */
    private record Crossing(List<Contents> history, Position before, Position after) {}

    /**
     * Returns the positions at which the clock has passed a time. There are several if it was set back. The end of a
     * history is not such a position by itself: that nothing is recorded does not mean that nothing has happened.
     */
    private List<Crossing> crossings(Instant time) {
        var all = new ArrayList<Crossing>();
        for (var history : histories()) {
            var positions = new TreeMap<Long, Position>();
            history.forEach(each -> each.positions().forEach(at -> positions.putIfAbsent(at.index(), at)));
            int earlier = all.size();
            Position before = null;
            for (var position : positions.values()) {
                boolean later = position.time().isAfter(time);
                if (later && before != null) {
                    all.add(new Crossing(history, before, position));
                }
                before = later ? null : position;
            }
            if (before != null && (earlier < all.size() || before.time().equals(time))) {
                all.add(new Crossing(history, before, before));
            }
        }
        return all;
    }

    private static Optional<RestorePlan> between(Crossing crossing, RecoveryTarget recoveryTarget) {
        return between(crossing.history, crossing.before.index(), crossing.after.index(), recoveryTarget);
    }

    /** Returns a plan that covers two log indexes, in the newest timeline that has one. */
    private static Optional<RestorePlan> between(
            List<Contents> history, long first, long last, RecoveryTarget recoveryTarget) {
        return history.stream()
                .flatMap(timeline -> timeline.newest(snapshot -> snapshot.at().index() <= first).stream()
                        .map(snapshot ->
                                RestorePlan.from(timeline, snapshot, recoveryTarget, end -> last <= end.index())))
                .filter(route -> last <= route.end().index())
                .reduce((older, newer) -> newer);
    }

    private Optional<RestorePlan> toRevision(RecoveryTarget.Revision recoveryTarget) {
        long revision = recoveryTarget.revision();
        for (int i = timelines.size() - 1; i >= 0; i--) {
            var timeline = timelines.get(i);
            // A snapshot of that revision may have later users and leases, so it is the second choice.
            var snapshots = Stream.of(
                            timeline.newest(snapshot -> snapshot.at().revision() < revision),
                            timeline.newest(snapshot -> snapshot.at().revision() == revision))
                    .flatMap(Optional::stream)
                    .toList();
            if (!snapshots.isEmpty() && revision <= lastRevision(timeline)) {
                return snapshots.stream()
                        .map(snapshot ->
                                RestorePlan.from(timeline, snapshot, recoveryTarget, end -> revision <= end.revision()))
                        .filter(route -> revision <= route.end().revision())
                        .findFirst();
            }
        }
        return Optional.empty();
    }

    static long lastRevision(Contents timeline) {
        // The revision at the very end may be unknown.
        return Stream.concat(timeline.positions(), timeline.end().stream())
                .mapToLong(Position::revision)
                .max()
                .orElse(0);
    }

    private String refusal(RecoveryTarget recoveryTarget) {
        var crossings =
                recoveryTarget instanceof RecoveryTarget.Time time ? crossings(time.time()) : List.<Crossing>of();
        if (1 < crossings.size()) {
            return ambiguity(
                    recoveryTarget, crossings.stream().map(each -> advice(each.history.getLast(), each.before)));
        }
        var text = new StringBuilder("the backup cannot be restored to " + text(recoveryTarget));
        latest().flatMap(Contents::end)
                .filter(end -> recoveryTarget instanceof RecoveryTarget.Time time
                        && end.time().isBefore(time.time()))
                .ifPresent(end ->
                        text.append(": it ends earlier, because the cluster was idle or the backup had stopped"));

        var concerned = recoveryTarget instanceof RecoveryTarget.Latest ? latest().stream() : timelines.stream();
        var problems =
                concerned.flatMap(each -> each.problems().stream()).limit(3).toList();
        if (!problems.isEmpty()) {
            text.append(": ").append(String.join("; ", problems));
        }
        return text + ". " + nearest(recoveryTarget);
    }

    /** Returns a sentence with the nearest recoverable points in time. */
    String nearest(RecoveryTarget recoveryTarget) {
        String before = "";
        String after = "";
        for (var timeline : timelines) {
            for (var span : timeline.spans()) {
                if (isAfter(span.from(), recoveryTarget)) {
                    after = after.isEmpty() ? advice(timeline, span.from()) : after;
                } else {
                    before = advice(timeline, span.to());
                }
            }
        }
        if (before.isEmpty()) {
            return after.isEmpty() ? "The recovery window is empty" : "The earliest recovery point is " + after;
        }
        return "The closest earlier recovery point is " + before + (after.isEmpty() ? "" : ". The next is " + after);
    }

    /** Returns the error for a time that belongs to several positions. */
    static String ambiguity(RecoveryTarget recoveryTarget, Stream<String> candidates) {
        return text(recoveryTarget)
                + " is ambiguous in the backup, because a clock was adjusted or timelines overlap. Choose a"
                + " recovery target: " + candidates.limit(CANDIDATES_MAX).collect(Collectors.joining(", or "));
    }

    private static boolean isAfter(Position position, RecoveryTarget recoveryTarget) {
        return switch (recoveryTarget) {
            case RecoveryTarget.Time time -> position.time().isAfter(time.time());
            case RecoveryTarget.Index wanted -> position.index() > wanted.index();
            case RecoveryTarget.Revision wanted -> position.revision() > wanted.revision();
            case RecoveryTarget.Latest _ -> false;
        };
    }

    /** Returns a position with the flags that choose it. */
    String advice(Contents timeline, Position position) {
        return position.text()
                + (offersTimeline
                        ? " (--timeline " + timeline.name().id() + " --to-index " + position.index() + ")"
                        : position.revision() == 0 ? "" : " (--to-revision " + position.revision() + ")");
    }

    private static String text(RecoveryTarget recoveryTarget) {
        return switch (recoveryTarget) {
            case RecoveryTarget.Time time -> time.time().toString();
            case RecoveryTarget.Index wanted -> "log index " + wanted.index();
            case RecoveryTarget.Revision wanted -> "revision " + wanted.revision();
            case RecoveryTarget.Latest _ -> "its latest state";
        };
    }

    /** Returns the planner for the time after an object was found corrupt. */
    Planner without(String object) {
        var rest = timelines.stream()
                .map(each -> object.startsWith(each.name().id()) ? each.without(object) : each)
                .toList();
        return new Planner(rest, offersTimeline);
    }
}
