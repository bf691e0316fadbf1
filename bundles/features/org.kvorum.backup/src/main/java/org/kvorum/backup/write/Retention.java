// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.kvorum.api.backup.Timeline;
import org.kvorum.backup.format.Catalog;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.backup.format.TimelineName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes what {@link RetentionPolicy} finds obsolete, and reports the gaps in the log that stays. Blocks. */
record Retention(BackupContext context, Catalog catalog) {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    /** Works on a timeline and on those that it continues. The backups from before a restore or a fork stay. */
    void apply(TimelineName timeline) throws IOException {
        var grace = RetentionPolicy.grace(context.options());
        if (!context.clock()
                .isSteady(
                        grace, Collections.max(List.of(grace, context.options().logRetention())))) {
            return;
        }
        catalog.requireTimeline(timeline.id());
        var all = catalog.timelines();
        var lineage = history(timeline, all);
        var snapshots = new ArrayList<StoredSnapshot>();
        for (var each : lineage) {
            catalog.requireKnownLayout(each);
            snapshots.addAll(catalog.snapshots(each));
        }
        var policy = new RetentionPolicy(snapshots, context.now(), context.options());
        var base = policy.base().orElse(null);
        long baseIndex =
                base != null && base.timeline().equals(timeline) ? base.at().index() : 0;
        // A log that is kept forever is too long to list after each snapshot.
        var log = context.options().logRetention().isZero()
                ? new Contents(timeline, List.of(), List.of(), List.of())
                : catalog.contents(timeline, List.of(), baseIndex);
        log.gaps().forEach(context.problems()::gap);
        var obsolete = policy.obsolete((from, to) -> from.timeline().equals(timeline)
                && to.at().index() <= log.reach(from).index()
                && from.at().index() < to.at().index());
        for (var snapshot : obsolete) {
            catalog.delete(snapshot.object());
            for (var mark : snapshot.marks()) {
                catalog.delete(snapshot.object() + mark);
            }
        }
        snapshots.removeAll(obsolete);
        int chunks = base == null ? 0 : deleteLog(lineage, base, snapshots, all.size() == lineage.size());
        if (chunks > 0 || !obsolete.isEmpty()) {
            LOG.atInfo()
                    .addKeyValue("snapshots", obsolete.size())
                    .addKeyValue("chunks", chunks)
                    .log("deleted expired backup objects");
        }
    }

    /** Returns a timeline and those that it continues. One that has continued to grow belongs to another cluster. */
    private List<TimelineName> history(TimelineName timeline, List<TimelineName> all) throws IOException {
        var lineage = timeline.lineage(all, each -> each.origin() == Timeline.Origin.CONTINUED);
        for (int i = lineage.size() - 1; i > 0; i--) {
            var child = lineage.get(i);
            if (catalog.head(lineage.get(i - 1))
                    .filter(last -> child.parentEnd() < last.end().index()
                            && SnapshotPolicy.isFuture(last.end().time(), child.begun()))
                    .isPresent()) {
                return lineage.subList(i, lineage.size());
            }
        }
        return lineage;
    }

    /** Beside other histories, the names of empty timelines stay: they show which history is the older one. */
    private int deleteLog(List<TimelineName> lineage, StoredSnapshot base, List<StoredSnapshot> kept, boolean alone)
            throws IOException {
        int count = 0;
        for (var older : lineage.subList(0, lineage.indexOf(base.timeline()))) {
            count += catalog.deleteChunks(older, Long.MAX_VALUE);
            if (alone && lineage.indexOf(older) < lineage.indexOf(kept.get(0).timeline())) {
                catalog.delete(older.object());
            }
        }
        return count + catalog.deleteChunks(base.timeline(), base.at().index());
    }
}
