// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.Moment;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.StoredImage;
import org.kvorum.backup.format.TimelineName;

/**
 * Finds the route to a moment, or says which moments can be reached instead. It never gives an earlier state than the
 * one that was asked for. Pure.
 *
 * @param timelines those to choose from, oldest first; at least one
 * @param offersTimeline whether the command that gets the advice has {@code --timeline}
 */
record Planner(List<Contents> timelines, boolean offersTimeline) {
    /** Returns the index from which the chunks of a timeline matter for a moment. */
    static long firstIndex(List<StoredImage> images, Moment moment) {
        var usable = images.stream()
                .filter(StoredImage::isUsable)
                .map(StoredImage::at)
                .toList();
        var earlier = moment instanceof Moment.Revision wanted ? new Moment.Revision(wanted.revision() - 1) : moment;
        var before = usable.stream().filter(at -> !isAfter(at, earlier)).toList();
        var candidates = before.isEmpty() ? usable : before;
        // A first image may have the wanted revision itself; then no chunk is needed.
        return candidates.isEmpty() ? 0 : candidates.get(candidates.size() - 1).index();
    }

    Route route(Moment moment) throws BackupException {
        return find(moment).orElseThrow(() -> new BackupException(refusal(moment)));
    }

    Optional<Route> find(Moment moment) {
        if (moment instanceof Moment.Time time) {
            return toTime(time);
        }
        if (moment instanceof Moment.Revision revision) {
            return toRevision(revision);
        }
        return latest().flatMap(last -> last.newest(any -> true)
                .map(image -> Route.from(last, image, moment, never -> false))
                .filter(Route::isComplete));
    }

    /** Returns the timeline that was written last. */
    Optional<Contents> latest() {
        var written = timelines.stream().filter(each -> each.end().isPresent()).toList();
        // A parent counts only if it has lived on, as after a drill with a copy of the disks.
        return written.stream()
                .reduce((older, newer) -> endsAfter(older, newer) ? older : newer)
                .map(last -> timelines.stream()
                        .filter(heir -> isLostHeir(heir, last))
                        .findAny()
                        .orElse(last));
    }

    /** Returns whether the cluster has gone on in a timeline of which no object is left. */
    private static boolean isLostHeir(Contents heir, Contents last) {
        return heir.end().isEmpty()
                && heir.name().parent().equals(last.name().id())
                && !continues(heir.name(), last)
                && heir.name().begun().isAfter(last.end().orElseThrow().time());
    }

    private static boolean endsAfter(Contents older, Contents newer) {
        var olderEnd = older.end().orElseThrow();
        var newerEnd = newer.end().orElseThrow();
        return continues(newer.name(), older)
                ? newerEnd.index() < olderEnd.index()
                : olderEnd.time().isAfter(newerEnd.time())
                        && olderEnd.time().isAfter(newer.name().begun());
    }

    private Optional<Route> toTime(Moment.Time moment) {
        var time = moment.time();
        for (int i = timelines.size() - 1; i >= 0; i--) {
            var timeline = timelines.get(i);
            var image = timeline.newest(any -> !any.at().time().isAfter(time));
            if (image.isPresent()) {
                var route = Route.from(
                        timeline, image.get(), moment, end -> end.time().isAfter(time));
                // After the end of a timeline, its state holds until the cluster has gone on in another one.
                boolean stayed = route.isComplete()
                        && timelines.subList(i + 1, timelines.size()).stream()
                                .map(Contents::name)
                                .noneMatch(later -> !later.begun().isAfter(time) || continues(later, timeline));
                return Optional.of(route)
                        .filter(any -> stayed || !route.end().time().isBefore(time));
            }
        }
        return Optional.empty();
    }

    private static boolean continues(TimelineName later, Contents timeline) {
        return later.origin() == Timeline.Origin.CONTINUED
                && later.parent().equals(timeline.name().id());
    }

    private Optional<Route> toRevision(Moment.Revision moment) {
        long revision = moment.revision();
        for (int i = timelines.size() - 1; i >= 0; i--) {
            var timeline = timelines.get(i);
            // An image of that revision may have later users and leases, so it is the second choice.
            var images = Stream.of(
                            timeline.newest(image -> image.at().revision() < revision),
                            timeline.newest(image -> image.at().revision() == revision))
                    .flatMap(Optional::stream)
                    .toList();
            if (!images.isEmpty() && revision <= lastRevision(timeline)) {
                return images.stream()
                        .map(image -> Route.from(timeline, image, moment, end -> revision <= end.revision()))
                        .filter(route -> revision <= route.end().revision())
                        .findFirst();
            }
        }
        return Optional.empty();
    }

    static long lastRevision(Contents timeline) {
        return timeline.end().map(Position::revision).orElse(0L);
    }

    private String refusal(Moment moment) {
        var text = new StringBuilder("the backup cannot reach " + text(moment));
        var concerned = moment instanceof Moment.Latest ? latest().stream() : timelines.stream();
        var problems = concerned
                .flatMap(each -> each.describe().problems().stream())
                .limit(3)
                .toList();
        if (!problems.isEmpty()) {
            text.append(": ").append(String.join("; ", problems));
        }
        return text + ". " + nearest(moment);
    }

    /** Returns a sentence with the moments around the wanted one that can be reached. */
    String nearest(Moment moment) {
        String before = "";
        String after = "";
        for (var timeline : timelines) {
            for (var span : timeline.spans()) {
                if (isAfter(span.from(), moment)) {
                    after = after.isEmpty() ? advice(timeline, span.from()) : after;
                } else {
                    before = advice(timeline, span.to());
                }
            }
        }
        if (before.isEmpty()) {
            return after.isEmpty() ? "No moment can be reached" : "The first moment that can be reached is " + after;
        }
        return "The last moment that can be reached is " + before + (after.isEmpty() ? "" : ". The next is " + after);
    }

    private static boolean isAfter(Position position, Moment moment) {
        if (moment instanceof Moment.Time time) {
            return position.time().isAfter(time.time());
        }
        return moment instanceof Moment.Revision revision && position.revision() > revision.revision();
    }

    private String advice(Contents timeline, Position position) {
        var flags = "--to " + position.time();
        var named = offersTimeline && 1 < timelines.size()
                ? " --timeline " + timeline.name().id()
                : "";
        return position.text() + " (" + flags + named + ")";
    }

    private static String text(Moment moment) {
        if (moment instanceof Moment.Time time) {
            return time.time().toString();
        }
        return moment instanceof Moment.Revision revision ? "revision " + revision.revision() : "its latest moment";
    }

    /** Returns the planner for the time after an object was found damaged. */
    Planner without(String object) {
        var rest = timelines.stream()
                .map(each -> object.startsWith(each.name().id()) ? each.without(object) : each)
                .toList();
        return new Planner(rest, offersTimeline);
    }
}
