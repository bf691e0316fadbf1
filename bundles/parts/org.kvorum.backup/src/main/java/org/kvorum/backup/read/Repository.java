// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
        return new Planner(all, !means.besideMember);
    }

    /** Lists only the chunks since the image for a moment. That is enough unless something is wrong. */
    private Planner near(List<TimelineName> names, Moment moment) throws IOException {
        var all = new ArrayList<Contents>();
        for (var name : names) {
            var images = means.catalog.images(name);
            all.add(means.catalog.contents(name, images, Planner.firstIndex(images, moment)));
        }
        return new Planner(all, !means.besideMember);
    }

    private Route route(List<TimelineName> names, Moment moment) throws IOException {
        var route = near(names, moment).find(moment);
        return route.isPresent() ? route.get() : whole(names).route(moment);
    }

    /** Returns one timeline, or all if the id is empty. */
    private List<TimelineName> names(String timeline) throws IOException {
        var all = means.catalog.timelinesAndFolders();
        if (all.isEmpty()) {
            throw new BackupException("there is no backup at " + means.catalog.url() + ": it has no timelines");
        }
        var chosen = all.stream()
                .filter(name -> timeline.isEmpty() || name.id().equals(timeline))
                .toList();
        if (chosen.isEmpty()) {
            throw new BackupException("the backup has no timeline " + timeline + "; it has "
                    + String.join(", ", all.stream().map(TimelineName::id).toList()));
        }
        return chosen;
    }

    @Override
    public Plan plan(Moment moment, String timeline) throws IOException {
        var route = route(names(timeline), moment);
        var all = near(names(""), new Moment.Latest());
        var name = route.contents().name();
        var notes = new ArrayList<String>();
        if (moment instanceof Moment.Time time && route.end().time().isBefore(time.time())) {
            notes.add("The backup has nothing after " + route.end().text() + ".");
        }
        var lineage = name.lineage(all.timelines().stream().map(Contents::name).toList(), any -> true);
        all.timelines().stream()
                .filter(other -> timeline.isEmpty()
                        && !lineage.contains(other.name())
                        && other.end().isPresent())
                .max(Comparator.comparingLong(Planner::lastRevision))
                .ifPresent(other -> notes.add("The target also has another history, up to "
                        + other.end().orElseThrow().text() + ". If that is the right one, add --timeline "
                        + other.name().id() + "."));
        long lastRevision =
                all.timelines().stream().mapToLong(Planner::lastRevision).max().orElse(0);
        return new Plan(
                moment,
                name.id(),
                route.image().describe(),
                route.chunks().size(),
                route.end(),
                lastRevision,
                route.sizeBytes(),
                notes);
    }

    @Override
    public Position restore(Plan plan, MemberSettings member, long bumpRevision, Progress progress) throws IOException {
        var disk = means.environment.disk();
        try (var scratch = new Scratch(disk, member.dataDirectory())) {
            Position position;
            try (var replay = replay(names(plan.timeline()), plan.moment(), scratch, progress)) {
                position = replay.position();
            }
            means.tools.restore(scratch.file(), member, bumpRevision);
            new Ancestry(Timeline.Origin.RESTORED, plan.timeline()).write(disk, member);
            return position;
        }
    }

    /** Returns the state of a moment; the caller closes it. After a damaged object, it looks for a way around it. */
    Replay replay(List<TimelineName> names, Moment moment, Scratch scratch, Progress progress) throws IOException {
        Planner planner = null;
        var route = route(names, moment);
        while (true) {
            means.environment.disk().delete(scratch.file());
            scratch.requireRoom(means.room(route));
            var replay = new Replay(means, route, scratch.file(), progress);
            try {
                return follow(replay);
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

    private static Replay follow(Replay replay) throws IOException {
        try {
            replay.openImage();
            replay.applyLog(Long.MAX_VALUE);
            return replay;
        } catch (IOException | RuntimeException | Error e) {
            try (replay) {
                throw e;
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
