// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import org.kvorum.api.backup.Timeline;

/**
 * The name of a timeline. The object itself has only a sentence for humans.
 *
 * @param begun its beginning, later than that of all timelines that its first writer has seen
 * @param parent the id of the timeline that it comes from; empty if none is known
 * @param parentEnd the last log index of the parent's history in the target when this timeline began; -1 if unknown, or
 *     if both have run at the same time. If that history has a later entry now, the two overlap
 */
public record TimelineName(
        Instant begun, long random, Timeline.Origin origin, String parent, long clusterId, long parentEnd) {
    static final String DIRECTORY = "timelines";
    private static final String ENDING = ".txt";

    static Optional<TimelineName> parse(String name) {
        return ObjectNames.parse(name, ENDING, 4, field -> {
            var id = field.get(0);
            int dash = id.indexOf('-');
            return new TimelineName(
                    ObjectNames.time(id.substring(0, Math.max(0, dash))),
                    ObjectNames.hex(id.substring(dash + 1)),
                    Timeline.Origin.valueOf(field.get(1).toUpperCase(Locale.ROOT)),
                    field.get(3),
                    ObjectNames.hex(field.get(2)),
                    field.size() == 4 ? -1 : ObjectNames.number(field.get(4)));
        });
    }

    /**
     * Returns the timeline of a directory whose object in {@link #DIRECTORY} is lost, and with it its parent and
     * cluster.
     */
    static Optional<TimelineName> ofDirectory(String id) {
        return parse(ObjectNames.join(id, "new", 0, "") + ENDING);
    }

    public String id() {
        return ObjectNames.time(begun) + "-" + HexFormat.of().toHexDigits(random);
    }

    /** Returns the whole name of the object. */
    public String object() {
        var fields =
                ObjectNames.join(id(), origin.name().toLowerCase(Locale.ROOT), Long.toHexString(clusterId), parent);
        return DIRECTORY + "/" + fields + (parentEnd < 0 ? "" : "_" + parentEnd) + ENDING;
    }

    String logDirectory() {
        return id() + "/log";
    }

    String snapshotDirectory() {
        return id() + "/snapshots";
    }

    /** Returns the first timeline of this history: the oldest one that this one continues, or else itself. */
    public TimelineName first(List<TimelineName> all) {
        return lineage(all, each -> each.origin == Timeline.Origin.CONTINUED).get(0);
    }

    /**
     * Returns this timeline and its ancestors, oldest first.
     *
     * @param all the timelines of the target, oldest first
     * @param linked whether the parent of a timeline counts
     */
    public List<TimelineName> lineage(List<TimelineName> all, Predicate<TimelineName> linked) {
        var lineage = new ArrayList<>(List.of(this));
        for (int i = all.size() - 1; i >= 0; i--) {
            if (linked.test(lineage.get(0)) && all.get(i).id().equals(lineage.get(0).parent)) {
                lineage.add(0, all.get(i));
            }
        }
        return lineage;
    }
}
