// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.io.IOException;
import java.util.stream.Stream;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.SmallFiles;
import org.kvorum.api.member.MemberSettings;

/**
 * The file {@code member/kvorum/timeline}: where a new timeline of this member would come from. It only names the
 * parent. Whether a member may continue a timeline is decided by its log.
 *
 * @param origin {@code RESTORED} after a restore, {@code CONTINUED} once the member has a timeline
 * @param parent the id of that timeline
 */
public record Ancestry(Timeline.Origin origin, String parent) {
    /** The ancestry of a member that has had no backup. */
    public static final Ancestry NONE = new Ancestry(Timeline.Origin.NEW, "");

    private static final String FILE = "timeline";

    /** Reads the file; {@link #NONE} if it is missing or has another form. */
    public static Ancestry read(Disk disk, MemberSettings member) throws IOException {
        var file = member.ownDirectory().resolve(FILE);
        var text = disk.exists(file) ? SmallFiles.read(disk, file).strip() : "";
        return Stream.of(Timeline.Origin.RESTORED, Timeline.Origin.CONTINUED)
                .filter(origin -> text.startsWith(origin + " "))
                .map(origin -> new Ancestry(origin, text.substring(origin.name().length() + 1)))
                .findFirst()
                .orElse(NONE);
    }

    public void write(Disk disk, MemberSettings member) throws IOException {
        disk.createDirectories(member.ownDirectory());
        SmallFiles.replace(disk, member.ownDirectory().resolve(FILE), origin + " " + parent + "\n");
    }
}
