// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.kvorum.api.backup.Moment;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.ImageName;
import org.kvorum.backup.format.StoredImage;
import org.kvorum.backup.format.TimelineName;

final class PlannerTest {
    private static Contents timelineWithImageAt(long revision) {
        var time = Instant.EPOCH.plusSeconds(revision);
        var name = new TimelineName(time, 1, Timeline.Origin.NEW, "", 1);
        var image = new ImageName(new Position(revision, revision, time), time, OptionalInt.empty(), 1, 1, false);
        return new Contents(name, List.of(new StoredImage(name, image, 1, List.of())), List.of(), List.of());
    }

    @Test
    void theAdviceNamesATimelineOnlyToCommandsThatTakeOne() {
        var timelines = List.of(timelineWithImageAt(5), timelineWithImageAt(9));
        var moment = new Moment.Revision(2);

        assertThat(new Planner(timelines, true).nearest(moment)).contains("(--to 1970-01-01T00:00:05Z --timeline ");
        assertThat(new Planner(timelines, false).without("other").nearest(moment))
                .endsWith("(--to 1970-01-01T00:00:05Z)");
    }
}
