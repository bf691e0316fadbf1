// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline.Origin;
import org.kvorum.backup.format.Ancestry;
import org.kvorum.backup.format.Anchor;
import org.kvorum.backup.format.BackupEntry;
import org.kvorum.backup.format.Catalog;
import org.kvorum.backup.format.Chunk;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.backup.write.LogMatcher.Match;
import org.kvorum.command.Envelope;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.settings.Setting;
import org.kvorum.support.Fork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the timeline of this member's history in the target, follows its end, and begins a new one. Log loop. */
final class OwnTimeline {
    private static final Logger LOG = LoggerFactory.getLogger(OwnTimeline.class);
    private static final long FIRST_ENTRIES_BYTES = 64 << 10;

    /** An odd number, so that different entries give different products. */
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    private final BackupContext context;
    private final Catalog catalog;
    private final TimelineTracker tracker;

    private List<TimelineName> all = List.of();
    private @Nullable Ancestry ancestry;

    /**
     * Where {@code --force-new-cluster} has left the old log, if the member had no timeline since then at its start.
     */
    private @Nullable Fork fork;

    /** The snapshots, and the chunks since the newest usable one; {@code null} without a timeline. */
    private volatile @Nullable Contents recent;

    /** The last entry of the timeline. While it has none, only the index is known. */
    private Anchor head = new Anchor(0, 0, 0);

    /** The index of the head at the last poll. */
    private long lookedIndex;

    private Match headMatch = Match.GONE;

    /** See {@link Lineage#displaced}. */
    private boolean displaced;

    /** Whether the timeline with lost entries has chunks, although a rule has deleted its name. */
    private boolean lossIsUnnamed;

    /**
     * The result of a poll.
     *
     * @param writers the other members whose chunks are new
     * @param behind whether this member must apply more entries before it can determine which timeline is its own
     * @param rivals see {@link Lineage#rivals}
     * @param seemsReplaced see {@link Lineage#seemsReplaced}
     */
    record Poll(
            Set<Long> writers,
            boolean behind,
            Lineage.Verdict verdict,
            List<Lineage.Other> rivals,
            boolean seemsReplaced) {}

    OwnTimeline(BackupContext context, Catalog catalog) {
        this.context = context;
        this.catalog = catalog;
        this.tracker = new TimelineTracker(context, catalog, this::wasLostByFork);
    }

    private boolean wasLostByFork(Anchor entry) {
        return fork != null && entry.term() != 0 && fork.lacks(entry.index(), entry.term());
    }

    /** Returns what is known of the timeline; any thread. */
    Optional<Contents> recent() {
        return Optional.ofNullable(recent);
    }

    Anchor head() {
        return head;
    }

    /** Returns whether the entries of this member continue the timeline. */
    boolean canContinue() {
        return recent != null && headMatch == Match.SAME && context.backlog().firstIndex() <= head.index() + 1;
    }

    /** Returns the durable state; the first call reads it. */
    Ancestry ancestry() throws IOException {
        if (ancestry == null) {
            var read = Ancestry.read(context.environment().disk(), context.settings());
            fork = Fork.read(context.environment().disk(), context.settings().ownDirectory())
                    .orElse(null);
            if (fork != null && read.origin() != Origin.RESTORED) {
                read = new Ancestry(
                        Origin.FORKED, read.parent(), read.target(), read.object(), read.overlaps(), read.lost());
                save(read);
            }
            ancestry = read;
        }
        return ancestry;
    }

    /**
     * Polls the target.
     *
     * @param thorough whether to list all chunks since the last snapshot again, to find a gap
     * @param wary whether to poll the timelines of other histories too
     */
    Poll poll(boolean thorough, boolean wary) throws IOException {
        var from = ancestry();
        var before = all;
        all = catalog.timelines();
        var deleted = from.timeline().filter(this::wasDeleted);
        if (deleted.isPresent() && catalog.isDirectory() && catalog.renew(deleted.get())) {
            LOG.atWarn().addKeyValue("object", from.object()).log("recreated a deleted file of the backup");
            all = catalog.timelines();
        }
        if (from.origin() == Origin.RESTORED) {
            all.stream().filter(each -> each.id().equals(from.parent())).forEach(tracker::markForeign);
        }
        var known = recent;
        if (known != null && !all.contains(known.name())) {
            // A directory may be mounted again.
            if (!catalog.isDirectory()) {
                context.problems().gap("timeline " + known.name().id() + " is missing from the backup target");
            }
            leave();
        }
        var writers = new HashSet<Long>();
        boolean adopted = pollOthers(thorough || wary, writers);
        known = recent;
        if (known != null) {
            follow(known, thorough || adopted, writers);
            if (recent == null) {
                pollOthers(true, writers);
            }
        }
        writers.remove(context.member().memberId());
        var others = tracker.others();
        var lineage = new Lineage(
                all, others, ancestry(), catalog.url(), context.member().clusterId(), displaced);
        var own = recent().map(Contents::name);
        long end = head.term() == 0 ? -1 : head.index();
        var verdict = own.map(name -> lineage.judge(name, end)).orElseGet(lineage::judge);
        if (own.isEmpty() && verdict instanceof Lineage.Blocked blocked && blocked.state() == ShipperState.PAUSED) {
            // When the original fails later, a restore test must not look like its recovery.
            save(new Ancestry(from.origin(), from.parent(), from.target(), from.object(), true, from.lost()));
        }
        noteLoss(own.flatMap(lineage::lost).orElse(from.lost()));
        if (thorough || !all.equals(before)) {
            var lost = ancestry().lost();
            lossIsUnnamed = all.stream().noneMatch(each -> each.id().equals(lost)) && catalog.hasChunks(lost);
        }
        var rivals = own.map(name -> lineage.rivals(name, Map.of())).orElse(List.of());
        return new Poll(
                Set.copyOf(writers),
                (own.isPresent() && headMatch == Match.AHEAD)
                        || others.stream().anyMatch(other -> other.match() == Match.AHEAD),
                verdict,
                rivals.isEmpty() ? rivals : lineage.rivals(own.orElseThrow(), catalog.merged()),
                own.filter(name -> lineage.seemsReplaced(name, end)).isPresent());
    }

    /** The retention deletes only the name of a timeline that has a successor. */
    private boolean wasDeleted(TimelineName own) {
        return own.clusterId() == context.member().clusterId()
                && all.stream()
                        .noneMatch(each ->
                                each.clusterId() == own.clusterId() && own.id().compareTo(each.id()) <= 0);
    }

    /** The evidence must outlive the log entries that have shown it. */
    private void noteLoss(String timeline) throws IOException {
        var from = ancestry();
        if (!timeline.equals(from.lost())) {
            save(new Ancestry(from.origin(), from.parent(), from.target(), from.object(), from.overlaps(), timeline));
            loss().ifPresent(LOG::warn);
        }
    }

    /** Returns the problem that the target has entries which this cluster has lost. */
    Optional<String> loss() throws IOException {
        return Optional.of(ancestry().lost())
                .filter(id -> lossIsUnnamed
                        || tracker.others().stream()
                                .anyMatch(each -> each.name().id().equals(id)))
                .map(id -> "the backup has log entries that this cluster lacks: its disks were rolled back, or a copy"
                        + " of it has written there. To recover them, use 'kvorumutl restore --timeline " + id + "'. To"
                        + " accept the loss, wait for the next snapshot, and move the directory of that timeline out of"
                        + " the backup; it also has the earlier recovery window");
    }

    /**
     * Changes to the newest timeline of this history, so that two members that have each begun one converge. Returns
     * whether it has changed.
     */
    private boolean pollOthers(boolean everyOne, Set<Long> writers) throws IOException {
        var own = recent().map(Contents::name);
        // A directory that this member creates would later tell --restore-if-empty that there is no other backup.
        var candidates = own.isPresent()
                ? outside(own.get())
                : catalog.timelinesAndDirectories(context.settings().get(Setting.RESTORE_IF_EMPTY));
        tracker.retain(candidates);
        boolean forced = ancestry().origin() == Origin.FORKED;
        var ahead = tracker.others().stream()
                .filter(other -> other.match() == Match.AHEAD)
                .map(Lineage.Other::name)
                .toList();
        for (int i = candidates.size() - 1; i >= 0; i--) {
            var candidate = candidates.get(i);
            boolean newer = own.map(TimelineName::id).orElse("").compareTo(candidate.id()) < 0;
            if (!everyOne
                    && own.isPresent()
                    && !ahead.contains(candidate)
                    && (!newer || (tracker.isForeign(candidate) && tracker.hasSeen(candidate)))) {
                continue;
            }
            var last = tracker.poll(candidate, writers)
                    .filter(seen -> seen.match() == Match.SAME && (!forced || hasJoinedSinceTheFork(seen.writer())))
                    .flatMap(TimelineTracker.Seen::head)
                    .filter(entry -> entry.requestId() != 0);
            if (last.isPresent() && newer && all.contains(candidate) && !hasForkedFrom(candidate)) {
                enter(candidate, last.get(), "resuming the backup");
                return true;
            }
        }
        return false;
    }

    /** Such a timeline can match the log while the fork does not: during a WAL replay, or before its first chunk. */
    private boolean hasForkedFrom(TimelineName timeline) throws IOException {
        return ancestry()
                .timeline()
                .filter(all::contains)
                .map(recorded -> recorded.first(all))
                .filter(fork -> timeline.id().compareTo(fork.id()) < 0)
                .filter(fork -> fork.lineage(all, _ -> true).contains(timeline.first(all)))
                .isPresent();
    }

    /** {@code --force-new-cluster} has removed all other members, so each one that is listed now was added later. */
    private boolean hasJoinedSinceTheFork(long memberId) {
        var member = context.member();
        return member.joined().isDone()
                && memberId != member.memberId()
                && member.cluster().members().stream().anyMatch(each -> each.id() == memberId);
    }

    /** Returns the timelines except one and those that it continues. */
    private List<TimelineName> outside(TimelineName own) {
        var history = own.lineage(all, each -> each.origin() == Origin.CONTINUED);
        return all.stream().filter(each -> !history.contains(each)).toList();
    }

    private void follow(Contents known, boolean thorough, Set<Long> writers) throws IOException {
        var timeline = known.name();
        var snapshots = catalog.snapshots(timeline);
        long snapshotIndex = new Contents(timeline, snapshots, List.of(), List.of())
                .newest(_ -> true)
                .map(snapshot -> snapshot.at().index())
                .orElse(head.index());
        boolean whole = thorough || !snapshots.equals(known.snapshots());
        long from = Math.min(whole ? snapshotIndex : Long.MAX_VALUE, lookedIndex);
        var listed = catalog.contents(timeline, snapshots, from);
        // The chunks of a second writer may end before the head.
        for (var chunk : listed.chunks()) {
            if (lookedIndex < chunk.last().index() && !known.chunks().contains(chunk)) {
                writers.add(chunk.writer());
                if (head.index() < chunk.last().index()) {
                    head = chunk.last();
                    headMatch = Match.GONE;
                } else {
                    tracker.match(timeline, chunk.last());
                }
            }
        }
        if (headMatch != Match.SAME) {
            headMatch = tracker.match(timeline, head);
        }
        lookedIndex = head.index();
        recent = whole ? listed : known.replacedFrom(from, listed);
        if (tracker.isForeign(timeline)) {
            LOG.atWarn()
                    .addKeyValue("timeline", timeline.id())
                    .log("another cluster, such as a copy of this one, is writing to this timeline; leaving the"
                            + " timeline");
            writers.clear();
            displaced = true;
            leave();
        } else {
            context.backlog().saved(head.index());
        }
    }

    private void leave() {
        recent = null;
        context.backlog().saved(0);
    }

    /**
     * Returns the first request of a cluster that was just bootstrapped or restored. All its members derive the name of
     * the timeline from it, and begin with it. So they begin the same timeline, however many of them try at the same
     * time.
     */
    private Optional<Entry> firstRequest() throws IOException {
        var origin = ancestry().origin();
        long first = context.backlog().firstIndex();
        // The log of a restored cluster begins after one entry for each member.
        if ((origin != Origin.NEW && origin != Origin.RESTORED)
                || context.member().cluster().members().size() + 1 < first) {
            return Optional.empty();
        }
        return context.backlog().from(first, FIRST_ENTRIES_BYTES).stream()
                .map(BackupEntry::entry)
                .filter(entry ->
                        entry.type() == EntryType.NORMAL && Anchor.of(entry).requestId() != 0)
                .findFirst();
    }

    /**
     * Begins a timeline, at the latest with an entry of the backlog that is not empty. Its first snapshot must have
     * that.
     */
    void begin(Lineage.Admitted as, long latestIndex) throws IOException {
        var request = firstRequest();
        long random = request.map(
                        entry -> Anchor.of(entry).requestId() * SPREAD + Envelope.proposedMillis(entry.data()))
                .orElseGet(context.environment().random()::nextLong);
        var time = request.map(entry -> Envelope.proposedMillis(entry.data()))
                .filter(millis -> 0 < millis)
                .map(Instant::ofEpochMilli)
                .orElseGet(context::now);
        long parentEnd = ancestry().overlaps() ? -1 : as.parentEnd();
        var timeline = all.stream()
                .filter(each -> each.random() == random)
                .findFirst()
                .orElseGet(() -> new TimelineName(
                        afterAll(time),
                        random,
                        as.origin(),
                        as.parent(),
                        context.member().clusterId(),
                        parentEnd));
        catalog.begin(timeline);
        if (as.origin() == Origin.CONTINUED) {
            context.problems()
                    .gap("this member no longer has the Raft log entries that follow timeline " + as.parent());
        }
        long firstIndex = Math.min(latestIndex, request.map(Entry::index).orElse(latestIndex));
        enter(timeline, new Anchor(firstIndex - 1, 0, 0), "starting a new backup timeline");
    }

    /** The order of timelines must not depend on a clock that is behind. */
    private Instant afterAll(Instant time) {
        var ends = Stream.concat(
                tracker.others().stream().map(Lineage.Other::endTime),
                recent().flatMap(Contents::end).map(Position::time).stream());
        return Stream.concat(all.stream().map(TimelineName::begun), ends)
                .map(earlier -> earlier.plusMillis(1))
                .reduce(time, (one, other) -> Collections.max(List.of(one, other)));
    }

    private void enter(TimelineName timeline, Anchor last, String message) throws IOException {
        // The member's ancestry must be durable before the timeline has its data.
        save(new Ancestry(
                Origin.CONTINUED,
                timeline.id(),
                catalog.url(),
                timeline.object(),
                false,
                ancestry().lost()));
        if (fork != null) {
            Fork.delete(context.environment().disk(), context.settings().ownDirectory());
        }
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
        tracker.retain(outside(timeline));
    }

    private void save(Ancestry next) throws IOException {
        if (!next.equals(ancestry)) {
            next.write(context.environment().disk(), context.settings());
            ancestry = next;
        }
    }

    /** Writes entries that follow the head. */
    void append(List<BackupEntry> records) throws IOException {
        var known = recent().orElseThrow();
        if (catalog.isDirectory()) {
            catalog.requireTimeline(known.name().id());
        }
        var chunk = new Chunk(head, records)
                .write(catalog, known.name(), context.keys(), context.member().memberId());
        recent = known.with(chunk);
        head = chunk.last();
        context.backlog().saved(head.index());
        context.written().add((double) chunk.sizeBytes(), "log");
    }
}
