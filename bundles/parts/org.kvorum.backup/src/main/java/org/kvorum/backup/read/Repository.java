// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Collectors;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.backup.Moment;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.backup.format.Ancestry;
import org.kvorum.backup.format.Catalog;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.DamagedObjectException;
import org.kvorum.backup.format.Histories;
import org.kvorum.backup.format.Keys;
import org.kvorum.backup.format.StoredImage;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.raft.tracker.Progress;

/** A backup that is opened for reading. See {@link BackupRepository}. */
public record Repository(Means means) implements BackupRepository {
    /**
     * All that a restore works with.
     *
     * @param besideMember whether a running member shares the disk, which must then keep room for itself
     */
    public record Means(Catalog catalog, Keys keys, Environment environment, OfflineTools tools, boolean besideMember) {
        long room(Route route) {
            return besideMember ? 2 * route.plainBytes() : route.image().name().plainBytes();
        }

        Planner planner(List<Contents> timelines) {
            return new Planner(timelines, !besideMember);
        }
    }

    @Override
    public List<Timeline> timelines() throws IOException {
        return whole(means.catalog.timelinesAndFolders()).timelines().stream()
                .map(Contents::describe)
                .toList();
    }

    /** Lists all objects of the timelines. A day of writes has a hundred thousand. */
    private Planner whole(List<TimelineName> names) throws IOException {
        var all = new ArrayList<Contents>();
        for (var name : names) {
            all.add(means.catalog.contents(name));
        }
        return means.planner(all);
    }

    /** Lists only the chunks since the image for a moment. That is enough unless something is wrong. */
    private Planner near(List<TimelineName> names, Moment moment) throws IOException {
        var all = new ArrayList<Contents>();
        for (var name : names) {
            var images = means.catalog.images(name);
            all.add(means.catalog.contents(name, images, Planner.firstIndex(images, moment)));
        }
        return means.planner(all);
    }

    private Route route(List<TimelineName> names, Moment moment) throws IOException {
        var route = near(names, moment).find(moment);
        return route.isPresent() ? route.get() : whole(names).route(moment);
    }

    /** Returns a timeline with those that it continues; if the id is empty, the current history with its ancestors. */
    private List<TimelineName> names(String timeline) throws IOException {
        var all = means.catalog.timelinesAndFolders();
        if (all.isEmpty()) {
            throw new BackupException("there is no backup at " + means.catalog.url() + ": it has no timelines");
        }
        if (timeline.isEmpty()) {
            return current(all);
        }
        return all.stream()
                .filter(name -> name.id().equals(timeline))
                .findFirst()
                .orElseThrow(() -> new BackupException("the backup has no timeline " + timeline + "; it has "
                        + String.join(", ", all.stream().map(TimelineName::id).toList())))
                .lineage(all, each -> each.origin() == Timeline.Origin.CONTINUED);
    }

    private List<TimelineName> current(List<TimelineName> all) throws IOException {
        var ends = new HashMap<TimelineName, Long>();
        var described = new ArrayList<String>();
        for (var each : near(all, new Moment.Latest()).timelines()) {
            var name = each.name();
            each.end().ifPresent(end -> {
                ends.put(name, end.index());
                described.add(
                        "--timeline " + name.id() + " (" + name.origin().name().toLowerCase(Locale.ROOT)
                                + ", cluster ID " + Long.toHexString(name.clusterId()) + ", up to " + end.text() + ")");
            });
        }
        var histories = new Histories(all, ends, means.catalog.merged());
        var current = histories.current();
        if (current.size() == 1 || ends.isEmpty()) {
            return current.isEmpty() ? all : histories.withAncestors(current.get(0));
        }
        throw new BackupException(
                "the backup has histories that overlap, as after a restore drill, or when two clusters"
                        + " have used one target. Choose one: " + String.join(", or ", described));
    }

    @Override
    public Plan plan(Moment moment, String timeline) throws IOException {
        var names = names(timeline);
        long lastRevision = near(means.catalog.timelinesAndFolders(), new Moment.Latest()).timelines().stream()
                .mapToLong(Planner::lastRevision)
                .max()
                .orElse(0);
        return onAnyRoute(names, moment, Progress.NONE, route -> {
            route.testKeys(means);
            var target = route.target(means);
            var contents = route.contents();
            return new Plan(
                    moment instanceof Moment.Revision ? moment : new Moment.Index(target.index()),
                    contents.name().id(),
                    contents.name().clusterId(),
                    contents.images().stream()
                            .map(image -> image.name().writer())
                            .collect(Collectors.toSet()),
                    route.image().describe(),
                    route.chunks().size(),
                    target,
                    lastRevision,
                    route.sizeBytes());
        });
    }

    @Override
    public Prepared prepare(Plan plan, Path dataDirectory, Progress progress) throws IOException {
        var scratch = new Scratch(means.environment.disk(), dataDirectory);
        try (var replay = replay(names(plan.timeline()), plan.moment(), scratch, progress)) {
            return new Restored(means, plan.timeline(), scratch, replay.position());
        } catch (IOException | RuntimeException | Error e) {
            try (scratch) {
                throw e;
            }
        }
    }

    private record Restored(Means means, String timeline, Scratch scratch, Position position) implements Prepared {
        @Override
        public List<String> install(MemberSettings member, long bumpRevision) throws IOException {
            var state = timeline + " " + position.index() + " " + bumpRevision;
            long salt = UUID.nameUUIDFromBytes(state.getBytes(StandardCharsets.UTF_8))
                    .getLeastSignificantBits();

            return means.tools.restoreAsNewHistory(
                    scratch.file(),
                    member,
                    bumpRevision,
                    salt,
                    new Ancestry(Timeline.Origin.RESTORED, timeline).text());
        }

        @Override
        public void close() throws IOException {
            scratch.close();
        }
    }

    /** Returns the state of a moment; the caller closes it. */
    Replay replay(List<TimelineName> names, Moment moment, Scratch scratch, Progress progress) throws IOException {
        return onAnyRoute(names, moment, progress, route -> {
            scratch.clear();
            scratch.requireRoom(means.room(route));
            long index = lastIndex(route);
            var replay = new Replay(means, route, scratch.file(), progress);
            try {
                replay.openImage();
                replay.applyLog(index);
                return replay;
            } catch (IOException | RuntimeException | Error e) {
                try (replay) {
                    throw e;
                }
            }
        });
    }

    /**
     * Returns the last entry to apply. Only a time needs the last chunk for that; a revision ends the replay itself.
     */
    private long lastIndex(Route route) throws IOException {
        if (route.moment() instanceof Moment.Time) {
            return route.target(means).index();
        }
        return route.moment() instanceof Moment.Index wanted ? wanted.index() : Long.MAX_VALUE;
    }

    private interface Work<T> {
        T on(Route route) throws IOException;
    }

    /** Works on the route to a moment. After a damaged object, it looks for another route. */
    private <T> T onAnyRoute(List<TimelineName> names, Moment moment, Progress progress, Work<T> work)
            throws IOException {
        Planner planner = null;
        var route = route(names, moment);
        while (true) {
            try {
                return work.on(route);
            } catch (DamagedObjectException damage) {
                planner = (planner == null ? whole(names) : planner).without(damage.object());
                var other = planner.find(moment);
                if (other.isEmpty()) {
                    throw new BackupException(damage.getMessage() + ". " + planner.nearest(moment), damage);
                }
                route = other.get();
                progress.skipped(String.valueOf(damage.getMessage()));
            }
        }
    }

    @Override
    public Proof verify(String timeline, Path folder, Progress progress) throws IOException {
        var planner = whole(names(timeline));
        var contents = planner.latest().orElse(planner.timelines().get(0));
        var latest = new Moment.Latest();
        try (var scratch = new Scratch(means.environment.disk(), folder)) {
            var verification = new Verification(means, contents, scratch, progress);
            var proof = verification.run();
            verification.readAll();
            var problems = contents.describe().problems();
            if (!problems.isEmpty()) {
                throw new BackupException(String.join("; ", problems) + ". " + planner.nearest(latest));
            }
            return proof;
        } catch (DamagedObjectException damage) {
            throw new BackupException(
                    damage.getMessage() + ". "
                            + planner.without(damage.object()).nearest(latest),
                    damage);
        }
    }

    @Override
    public void exclude(String image) throws IOException {
        for (var timeline : means.catalog.timelinesAndFolders()) {
            for (var stored : means.catalog.images(timeline)) {
                if (stored.object().equals(image)) {
                    if (stored.isUsable()) {
                        means.catalog.note(image + StoredImage.EXCLUDED, "An operator has excluded this image.");
                    }
                    return;
                }
            }
        }
        throw new BackupException("the backup has no image " + image + "; 'kvorumutl backup list' shows their names");
    }

    @Override
    public void close() {
        means.catalog.close();
    }
}
