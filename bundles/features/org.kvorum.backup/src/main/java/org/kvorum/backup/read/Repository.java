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
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.env.Environment;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.backup.format.Ancestry;
import org.kvorum.backup.format.Catalog;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.CorruptObjectException;
import org.kvorum.backup.format.EncryptionKeys;
import org.kvorum.backup.format.Histories;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.backup.format.UnreadableObjectException;
import org.kvorum.settings.MemberSettings;

/** A backup that is opened for reading. See {@link BackupRepository}. */
public record Repository(Means means) implements BackupRepository {
    /**
     * All that a restore works with.
     *
     * @param besideMember whether a running member shares the disk, which must then keep free space for itself
     */
    public record Means(
            Catalog catalog, EncryptionKeys keys, Environment environment, OfflineTools tools, boolean besideMember) {
        long room(RestorePlan route) {
            return besideMember
                    ? 2 * route.plainBytes()
                    : route.snapshot().name().plainBytes();
        }

        Planner planner(List<Contents> timelines) {
            return new Planner(timelines, !besideMember);
        }
    }

    @Override
    public List<Timeline> timelines() throws IOException {
        var all = means.catalog.timelinesAndDirectories(true);
        return whole(all).timelines().stream().map(each -> each.describe(all)).toList();
    }

    /** Lists all objects of the timelines. A day of writes has a hundred thousand. */
    private Planner whole(List<TimelineName> names) throws IOException {
        var all = new ArrayList<Contents>();
        for (var name : names) {
            means.catalog.requireKnownLayout(name);
            all.add(means.catalog.contents(name));
        }
        return means.planner(all);
    }

    /** Lists only the chunks since the base snapshot of a recovery target. That is enough unless something is wrong. */
    private Planner near(List<TimelineName> names, RecoveryTarget recoveryTarget) throws IOException {
        var all = new ArrayList<Contents>();
        for (var name : names) {
            means.catalog.requireKnownLayout(name);
            var snapshots = means.catalog.snapshots(name);
            all.add(means.catalog.contents(name, snapshots, Planner.firstIndex(snapshots, recoveryTarget)));
        }
        return means.planner(all);
    }

    private RestorePlan route(List<TimelineName> names, RecoveryTarget recoveryTarget) throws IOException {
        var route = near(names, recoveryTarget).find(recoveryTarget);
        return route.isPresent() ? route.get() : whole(names).route(recoveryTarget);
    }

    /** Returns a timeline with those that it continues; if the id is empty, the current history with its ancestors. */
    private List<TimelineName> names(List<TimelineName> all, String timeline) throws IOException {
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
        for (var each : near(all, new RecoveryTarget.Latest()).timelines()) {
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
                "the backup has overlapping timelines, for example after a restore drill, or because two"
                        + " clusters used the same target. Choose one: " + String.join(", or ", described));
    }

    @Override
    public Plan plan(RecoveryTarget recoveryTarget, String timeline) throws IOException {
        var all = means.catalog.timelinesAndDirectories(true);
        var names = names(all, timeline);
        long lastRevision = near(all, new RecoveryTarget.Latest()).timelines().stream()
                .mapToLong(Planner::lastRevision)
                .max()
                .orElse(0);
        return onAnyRoute(names, recoveryTarget, Progress.NONE, route -> {
            route.testKeys(means);
            var target = route.target(means);
            var contents = route.contents();
            return new Plan(
                    recoveryTarget instanceof RecoveryTarget.Revision
                            ? recoveryTarget
                            : new RecoveryTarget.Index(target.index()),
                    contents.name().id(),
                    contents.name().clusterId(),
                    contents.snapshots().stream()
                            .map(snapshot -> snapshot.name().writer())
                            .collect(Collectors.toSet()),
                    route.snapshot().describe(),
                    route.chunks().size(),
                    target,
                    lastRevision,
                    route.sizeBytes());
        });
    }

    @Override
    public Prepared prepare(Plan plan, Path dataDirectory, Progress progress) throws IOException {
        var scratch = new TemporaryDatabase(means.environment.disk(), dataDirectory);
        try (var replay = replay(
                names(means.catalog.timelinesAndDirectories(true), plan.timeline()),
                plan.recoveryTarget(),
                scratch,
                progress)) {
            return new Restored(means, plan.timeline(), scratch, replay.position());
        } catch (IOException | RuntimeException | Error e) {
            try (scratch) {
                throw e;
            }
        }
    }

    private record Restored(Means means, String timeline, TemporaryDatabase scratch, Position position)
            implements Prepared {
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
                    new Ancestry(Timeline.Origin.RESTORED, timeline, means.catalog.url(), "").text());
        }

        @Override
        public void close() throws IOException {
            scratch.close();
        }
    }

    /** Returns the state of a point in time; the caller closes it. */
    RestoreReplay replay(
            List<TimelineName> names, RecoveryTarget recoveryTarget, TemporaryDatabase scratch, Progress progress)
            throws IOException {
        return onAnyRoute(names, recoveryTarget, progress, route -> {
            scratch.clear();
            scratch.requireSpace(means.room(route));
            long index = lastIndex(route);
            var replay = new RestoreReplay(means, route, scratch.file(), progress);
            try {
                replay.openSnapshot();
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
    private long lastIndex(RestorePlan route) throws IOException {
        return switch (route.recoveryTarget()) {
            case RecoveryTarget.Time _ -> route.target(means).index();
            case RecoveryTarget.Index(var index) -> index;
            case RecoveryTarget.Revision _, RecoveryTarget.Latest _ -> Long.MAX_VALUE;
        };
    }

    private interface Work<T> {
        T on(RestorePlan route) throws IOException;
    }

    /** Runs an action on the plan for a recovery target. If an object is unreadable, it retries with another plan. */
    private <T> T onAnyRoute(List<TimelineName> names, RecoveryTarget recoveryTarget, Progress progress, Work<T> work)
            throws IOException {
        Planner planner = null;
        UnreadableObjectException first = null;
        var route = route(names, recoveryTarget);
        while (true) {
            try {
                return work.on(route);
            } catch (UnreadableObjectException corruption) {
                first = first == null ? corruption : first;
                planner = (planner == null ? whole(names) : planner).without(corruption.object());
                var other = planner.find(recoveryTarget);
                if (other.isEmpty()) {
                    // A wrong key says nothing about the recovery window.
                    throw first instanceof CorruptObjectException || corruption instanceof CorruptObjectException
                            ? new BackupException(
                                    first.getMessage()
                                            + (first.object().equals(corruption.object())
                                                    ? ""
                                                    : "; " + corruption.getMessage())
                                            + ". " + planner.nearest(recoveryTarget),
                                    corruption)
                            : new BackupException(String.valueOf(first.getMessage()), first);
                }
                route = other.get();
                progress.skipped(String.valueOf(corruption.getMessage()));
            }
        }
    }

    @Override
    public Verification verify(String timeline, Path directory, Progress progress) throws IOException {
        var planner = whole(names(means.catalog.timelinesAndDirectories(true), timeline));
        var contents = planner.latest().orElse(planner.timelines().get(0));
        var latest = new RecoveryTarget.Latest();
        try (var scratch = new TemporaryDatabase(means.environment.disk(), directory)) {
            var verification = new BackupVerifier(means, contents, scratch, progress);
            var verifier = verification.run();
            verification.readAll();
            var problems = contents.problems();
            if (!problems.isEmpty()) {
                throw new BackupException(String.join("; ", problems) + ". " + planner.nearest(latest));
            }
            return verifier;
        } catch (CorruptObjectException corruption) {
            throw new BackupException(
                    corruption.getMessage() + ". "
                            + planner.without(corruption.object()).nearest(latest),
                    corruption);
        } catch (UnreadableObjectException e) {
            throw new BackupException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public void exclude(String snapshot) throws IOException {
        for (var timeline : means.catalog.timelinesAndDirectories(true)) {
            for (var stored : means.catalog.snapshots(timeline)) {
                if (stored.object().equals(snapshot)) {
                    if (stored.isUsable()) {
                        means.catalog.note(
                                snapshot + StoredSnapshot.EXCLUDED, "An operator has excluded this snapshot.");
                    }
                    return;
                }
            }
        }
        throw new BackupException(
                "the backup has no snapshot " + snapshot + "; 'kvorumutl backup list' shows their names");
    }

    @Override
    public void close() {
        means.catalog.close();
    }
}
