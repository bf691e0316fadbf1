// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.api.backup.Timeline.Origin.CONTINUED;
import static org.kvorum.api.backup.Timeline.Origin.NEW;
import static org.kvorum.api.backup.Timeline.Origin.RESTORED;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kvorum.api.backup.Timeline;

final class HistoriesTest {
    private static final TimelineName FIRST = timeline(1, NEW, "", -1);
    private static final TimelineName NEXT = timeline(2, CONTINUED, FIRST.id(), 50);
    private static final TimelineName CHILD = timeline(3, RESTORED, FIRST.id(), 100);

    private static TimelineName timeline(long second, Timeline.Origin origin, String parent, long parentEnd) {
        return new TimelineName(Instant.ofEpochSecond(second), 1, origin, parent, 1, parentEnd);
    }

    private static Histories of(Map<TimelineName, Long> ends, TimelineName... all) {
        return new Histories(List.of(all), ends, Map.of());
    }

    @Test
    void childSupersedesItsParentUntilThatGrows() {
        var recovered = of(Map.of(FIRST, 50L, NEXT, 100L, CHILD, 7L), FIRST, NEXT, CHILD);
        assertThat(recovered.current()).containsExactly(CHILD);
        assertThat(recovered.withAncestors(CHILD)).containsExactly(FIRST, NEXT, CHILD);
        assertThat(of(Map.of(FIRST, 50L, NEXT, 101L, CHILD, 7L), FIRST, NEXT, CHILD)
                        .current())
                .containsExactly(FIRST, CHILD);
    }

    @Test
    void siblingsAndUnrelatedHistoriesOverlap() {
        var sibling = timeline(4, RESTORED, FIRST.id(), 100);
        var unrelated = timeline(5, NEW, "", -1);
        assertThat(of(Map.of(FIRST, 100L, CHILD, 7L, sibling, 7L, unrelated, 7L), FIRST, CHILD, sibling, unrelated)
                        .current())
                .containsExactly(CHILD, sibling, unrelated);
    }

    @Test
    void childWithoutObjectsCountsOnlyWhileItsParentHasNotGrown() {
        assertThat(of(Map.of(FIRST, 100L), FIRST, CHILD).current()).containsExactly(CHILD);
        assertThat(of(Map.of(FIRST, 101L), FIRST, CHILD).current()).containsExactly(FIRST);
    }

    @Test
    void childWithoutObjectsDoesNotCountIfItsClusterHasBegunAnotherOne() {
        var retry = timeline(4, RESTORED, FIRST.id(), 100);
        assertThat(of(Map.of(FIRST, 100L, retry, 7L), FIRST, CHILD, retry).current())
                .containsExactly(retry);
    }

    @Test
    void mergedTimelineIsSupersededUpToItsMark() {
        var twin = timeline(4, NEW, "", -1);
        var all = List.of(FIRST, twin);
        var marks = Map.of(FIRST.id(), 9L);
        assertThat(new Histories(all, Map.of(FIRST, 9L, twin, 20L), marks).current())
                .containsExactly(twin);
        assertThat(new Histories(all, Map.of(FIRST, 10L, twin, 20L), marks).current())
                .containsExactly(FIRST, twin);
    }
}
