// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.api.backup.Timeline;

/**
 * Finds the histories of a target that a restore could mistake for the current one. A <i>history</i> is a timeline with
 * those that continue it, and is named by its first timeline. It is <i>superseded</i> if it has not grown since a
 * descendant began, or since a writer found all its entries in its own log. No clock takes part in this. Pure.
 *
 * @param all the timelines, oldest first
 * @param ends the last log index of each timeline that has data
 * @param merged see {@link Catalog#merged}
 */
public record Histories(List<TimelineName> all, Map<TimelineName, Long> ends, Map<String, Long> merged) {
    /** Returns the histories that are not superseded, oldest first. If there are several, an operator must choose. */
    public List<TimelineName> current() {
        return all.stream()
                .map(timeline -> timeline.first(all))
                .distinct()
                // A successor whose objects are lost must not lead back to its parent.
                .filter(first -> 0 <= end(first) || (supersedesItsParent(first) && !wasRetried(first)))
                .filter(first -> !isSuperseded(first))
                .toList();
    }

    /** Returns the timelines of a history and of its ancestors, oldest first. */
    public List<TimelineName> withAncestors(TimelineName first) {
        var firsts = first.lineage(all, _ -> true).stream()
                .map(each -> each.first(all))
                .toList();
        return all.stream().filter(each -> firsts.contains(each.first(all))).toList();
    }

    /** Returns the timelines of a history, oldest first. */
    private List<TimelineName> timelines(TimelineName first) {
        return all.stream().filter(each -> each.first(all).equals(first)).toList();
    }

    private long end(TimelineName first) {
        return timelines(first).stream()
                .mapToLong(each -> ends.getOrDefault(each, -1L))
                .max()
                .orElse(-1);
    }

    private Optional<TimelineName> parentOf(TimelineName first) {
        return all.stream()
                .filter(each ->
                        first.origin() != Timeline.Origin.CONTINUED && each.id().equals(first.parent()))
                .map(parent -> parent.first(all))
                .findFirst();
    }

    private boolean supersedesItsParent(TimelineName first) {
        return parentOf(first)
                .map(this::end)
                .filter(end -> 0 <= end && end <= first.parentEnd())
                .isPresent();
    }

    /** A writer that gets no response for the name of its timeline begins another one. */
    private boolean wasRetried(TimelineName first) {
        return all.stream()
                .anyMatch(later -> first.id().compareTo(later.id()) < 0
                        && later.clusterId() == first.clusterId()
                        && parentOf(later).equals(parentOf(first)));
    }

    private boolean isSuperseded(TimelineName first) {
        long end = end(first);
        return all.stream().anyMatch(child -> parentOf(child).equals(Optional.of(first)) && end <= child.parentEnd())
                || timelines(first).stream().anyMatch(each -> 0 <= end && end <= merged.getOrDefault(each.id(), -1L));
    }
}
