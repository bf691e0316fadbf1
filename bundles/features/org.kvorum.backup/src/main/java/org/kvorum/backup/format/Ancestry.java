// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.env.Disk;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.settings.MemberSettings;
import org.kvorum.support.SmallFiles;

/**
 * The file {@code member/kvorum/timeline}: where a new timeline of this member would come from. It shows that the
 * member descends from that timeline. Whether it may continue the timeline is decided by its log.
 *
 * @param origin {@code RESTORED} after a restore, {@code FORKED} after {@code --force-new-cluster}, {@code CONTINUED}
 *     once the member has a timeline
 * @param parent the id of that timeline
 * @param target the URL at which the member has seen that timeline; empty if it has not
 * @param object the name of that timeline in the target, with its own origin and parent; empty if it is not known
 * @param overlaps whether this member has run while the older history was still being written, as a restore test does
 * @param lost the id of a timeline with entries that this cluster has lost; empty if none is known
 */
public record Ancestry(
        Timeline.Origin origin, String parent, String target, String object, boolean overlaps, String lost) {
    /** The ancestry of a member that has had no backup. */
    public static final Ancestry NONE = new Ancestry(Timeline.Origin.NEW, "");

    private static final String OVERLAPS = "overlaps";

    public Ancestry(Timeline.Origin origin, String parent) {
        this(origin, parent, "", "");
    }

    public Ancestry(Timeline.Origin origin, String parent, String target, String object) {
        this(origin, parent, target, object, false, "");
    }

    /**
     * Reads the file; {@link #NONE} if it is missing or corrupt. That proves nothing, so the member must then show by
     * its log that a timeline is its own.
     */
    public static Ancestry read(Disk disk, MemberSettings member) throws IOException {
        var file = member.ownDirectory().resolve(OfflineTools.TIMELINE_FILE);
        if (disk.sizeBytes(file).isEmpty()) {
            return NONE;
        }
        var lines = (SmallFiles.read(disk, file) + "\n".repeat(5)).lines().toList();
        return Stream.of(Timeline.Origin.RESTORED, Timeline.Origin.FORKED, Timeline.Origin.CONTINUED)
                .filter(origin -> lines.get(0).startsWith(origin + " "))
                .map(origin -> new Ancestry(
                        origin,
                        lines.get(0).substring(origin.name().length() + 1),
                        lines.get(1),
                        lines.get(2),
                        lines.get(3).equals(OVERLAPS),
                        lines.get(4)))
                .findFirst()
                .orElse(NONE);
    }

    /** Returns the timeline that {@link #object} names. */
    public Optional<TimelineName> timeline() {
        return TimelineName.parse(object.substring(object.indexOf('/') + 1));
    }

    /** Returns the content of the file. */
    public String text() {
        var rest = (overlaps ? OVERLAPS : "") + (lost.isEmpty() ? "" : "\n" + lost);
        return String.join("\n", origin + " " + parent, target, object, rest.isEmpty() ? "" : rest + "\n");
    }

    /** Writes the file durably. */
    public void write(Disk disk, MemberSettings member) throws IOException {
        var directory = member.ownDirectory();
        disk.createDirectories(directory);

        SmallFiles.replace(disk, directory.resolve(OfflineTools.TIMELINE_FILE), text());
        disk.syncDirectory(directory);
        disk.syncDirectory(Objects.requireNonNull(directory.getParent()));
    }
}
