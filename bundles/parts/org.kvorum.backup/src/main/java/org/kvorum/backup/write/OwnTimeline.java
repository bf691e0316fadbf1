// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.member.Setting;
import org.kvorum.backup.format.Ancestry;
import org.kvorum.backup.format.Anchor;
import org.kvorum.backup.format.Catalog;
import org.kvorum.backup.format.Chunk;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.LogRecord;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.backup.write.Matching.Match;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the timeline of this member's history in the target, follows its end, and begins a new one. Log loop. */
final class OwnTimeline {
    private static final Logger LOG = LoggerFactory.getLogger(OwnTimeline.class);

    /** Older timelines than these have ended long ago. */
    private static final int CANDIDATES_MAX = 4;

    private final Context context;
    private final Catalog catalog;
    private final Matching matching;

    /** The timelines of other histories, by id. */
    private final Set<String> foreign = new HashSet<>();

    /** The last index of each other timeline at the last look, by id. */
    private final Map<String, Long> ends = new HashMap<>();

    private final Set<Long> writers = new HashSet<>();
    private List<TimelineName> all = List.of();
    private @Nullable Ancestry ancestry;

    /** The images, and the chunks since the newest usable one; {@code null} without a timeline. */
    private volatile @Nullable Contents recent;

    /** The last entry of the timeline. While it has none, only the index is known. */
    private Anchor head = new Anchor(0, 0, 0);

    /** The index of the head at the last look. */
    private long lookedIndex;

    private Match headMatch = Match.GONE;
    private boolean behind;

    OwnTimeline(Context context, Catalog catalog) {
        this.context = context;
        this.catalog = catalog;
        this.matching = new Matching(context.member(), context.backlog());
    }

    /** Returns what is known of the timeline; any thread. */
    Optional<Contents> recent() {
        return Optional.ofNullable(recent);
    }

    Anchor head() {
        return head;
    }

    /** Returns whether this member must apply more entries before it can tell which timeline is its own. */
    boolean isBehind() {
        return behind;
    }

    /** Returns whether the entries of this member continue the timeline. */
    boolean canContinue() {
        return recent != null && headMatch == Match.SAME && context.backlog().firstIndex() <= head.index() + 1;
    }

    /**
     * Looks at the target.
     *
     * @param thorough whether to list all chunks since the last image again, to find a gap
     * @return the other members whose chunks are new
     */
    Set<Long> look(boolean thorough) throws IOException {
        writers.clear();
        behind = false;
        all = catalog.timelines();
        if (ancestry == null) {
            ancestry = readAncestry();
        }
        var known = recent;
        if (known != null && !all.contains(known.name())) {
            context.problems().gap("the timeline " + known.name().id() + " has disappeared from the target");
            leave();
        }
        boolean adopted = adoptNewer();
        known = recent;
        if (known != null) {
            follow(known, thorough || adopted);
        }
        writers.remove(context.member().memberId());
        return Set.copyOf(writers);
    }

    private Ancestry readAncestry() throws IOException {
        var read = Ancestry.read(context.environment().disk(), context.settings());
        if (context.settings().get(Setting.FORCE_NEW_CLUSTER)) {
            // The log may still match, but the lost members could come back and continue it in another way.
            all.forEach(timeline -> foreign.add(timeline.id()));
        } else if (read.origin() == Timeline.Origin.RESTORED) {
            foreign.add(read.parent());
        }
        return read;
    }

    /** Changes to the newest timeline of this history. So two members that have begun one each come together again. */
    private boolean adoptNewer() throws IOException {
        var current = recent().map(contents -> contents.name().id()).orElse("");
        var candidates = all.stream()
                .filter(timeline -> timeline.clusterId() == context.member().clusterId())
                .filter(timeline -> !foreign.contains(timeline.id()) && current.compareTo(timeline.id()) < 0)
                .sorted(Comparator.comparing(TimelineName::id).reversed())
                .limit(CANDIDATES_MAX)
                .toList();
        for (var candidate : candidates) {
            var last = catalog.head(candidate).orElse(null);
            if (last == null) {
                continue;
            }
            var match = match(candidate, last.last());
            var before = ends.put(candidate.id(), last.last().index());
            if (match != Match.DIFFERENT
                    && (before == null || before < last.last().index())) {
                writers.add(last.writer());
            }
            if (match == Match.SAME && last.last().requestId() != 0) {
                enter(candidate, last.last(), "continuing the backup");
                return true;
            }
        }
        return false;
    }

    private Match match(TimelineName timeline, Anchor last) {
        var match = matching.of(timeline, last);
        behind |= match == Match.AHEAD;
        if (match == Match.DIFFERENT) {
            foreign.add(timeline.id());
        }
        return match;
    }

    private void follow(Contents known, boolean thorough) throws IOException {
        var timeline = known.name();
        var images = catalog.images(timeline);
        long imageIndex = new Contents(timeline, images, List.of(), List.of())
                .newest(any -> true)
                .map(image -> image.at().index())
                .orElse(head.index());
        boolean whole = thorough || !images.equals(known.images());
        long from = Math.min(whole ? imageIndex : Long.MAX_VALUE, lookedIndex);
        var listed = catalog.contents(timeline, images, from);
        // The chunks of a second writer may end before the head.
        for (var chunk : listed.chunks()) {
            if (lookedIndex < chunk.last().index() && !known.chunks().contains(chunk)) {
                writers.add(chunk.writer());
                if (head.index() < chunk.last().index()) {
                    head = chunk.last();
                    headMatch = Match.GONE;
                } else {
                    match(timeline, chunk.last());
                }
            }
        }
        if (headMatch != Match.SAME) {
            headMatch = match(timeline, head);
        }
        lookedIndex = head.index();
        recent = whole ? listed : known.replacedFrom(from, listed);
        if (foreign.contains(timeline.id())) {
            LOG.atWarn()
                    .addKeyValue("timeline", timeline.id())
                    .log("another history writes to this timeline, such as a copy of this cluster; leaving it");
            writers.clear();
            leave();
        } else {
            context.backlog().saved(head.index());
        }
    }

    private void leave() {
        recent = null;
        context.backlog().saved(0);
    }

    /** Begins a timeline with an entry of the backlog that is not empty. Its first image must have all before. */
    void begin(long firstIndex) throws IOException {
        var from = Objects.requireNonNull(ancestry);
        var parent = all.stream().anyMatch(timeline -> timeline.id().equals(from.parent())) ? from.parent() : "";
        var origin = parent.isEmpty() ? Timeline.Origin.NEW : from.origin();
        if (origin == Timeline.Origin.CONTINUED && foreign.contains(parent)) {
            origin = Timeline.Origin.FORKED;
        }
        var begun = context.now();
        // The order of timelines must not depend on a clock that is behind.
        for (var older : all) {
            var end = older.id().equals(parent) || older.equals(all.get(all.size() - 1))
                    ? catalog.head(older).map(last -> last.end().time()).orElse(older.begun())
                    : older.begun();
            begun = Collections.max(List.of(begun, older.begun().plusMillis(1), end.plusMillis(1)));
        }
        var timeline = new TimelineName(
                begun,
                context.environment().random().nextLong(),
                origin,
                parent,
                context.member().clusterId());
        catalog.note(timeline.object(), "A backup of Kvorum. To read it: kvorumutl backup list");
        if (origin == Timeline.Origin.CONTINUED) {
            context.problems().gap("this member no longer has the entries after the end of the timeline " + parent);
        }
        enter(timeline, new Anchor(firstIndex - 1, 0, 0), "beginning a new timeline of the backup");
    }

    private void enter(TimelineName timeline, Anchor last, String message) throws IOException {
        LOG.atInfo()
                .addKeyValue("target", catalog.url())
                .addKeyValue("timeline", timeline.id())
                .addKeyValue("origin", timeline.origin())
                .addKeyValue("parent", timeline.parent())
                .log(message);
        recent = new Contents(timeline, List.of(), List.of(), List.of());
        head = last;
        lookedIndex = last.index();
        headMatch = Match.SAME;
        context.backlog().saved(last.index());
        var next = new Ancestry(Timeline.Origin.CONTINUED, timeline.id());
        if (!next.equals(ancestry)) {
            ancestry = next;
            next.write(context.environment().disk(), context.settings());
        }
    }

    /** Writes entries that follow the head. */
    void append(List<LogRecord> records) throws IOException {
        var known = recent().orElseThrow();
        var chunk = new Chunk(head, records)
                .write(catalog, known.name(), context.keys(), context.member().memberId());
        recent = known.with(chunk);
        head = chunk.last();
        context.backlog().saved(head.index());
        context.written().add((double) chunk.sizeBytes(), "log");
    }
}
