// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;

/**
 * The objects of a timeline, and their recovery windows. Pure.
 *
 * @param snapshots oldest first
 * @param chunks by their last index. They may overlap, because two members may write at the same time
 * @param corrupt the chunks that cannot be used
 */
public record Contents(
        TimelineName name, List<StoredSnapshot> snapshots, List<ChunkName> chunks, List<ChunkName> corrupt) {
    public Contents {
        snapshots = List.copyOf(snapshots);
        chunks = List.copyOf(chunks);
        corrupt = List.copyOf(corrupt);
    }

    /** Returns one sentence for each snapshot that is truncated. */
    public List<String> truncatedSnapshots() {
        return snapshots.stream()
                .filter(StoredSnapshot::isTruncated)
                .map(snapshot -> "the object " + snapshot.object() + " is corrupt or truncated")
                .toList();
    }

    /** Returns the snapshots that are intact and lack the mark "do not use", oldest first. */
    public List<StoredSnapshot> usable() {
        return snapshots.stream().filter(StoredSnapshot::isUsable).toList();
    }

    /** Returns the last usable snapshot that has a property. */
    public Optional<StoredSnapshot> newest(Predicate<StoredSnapshot> wanted) {
        return usable().stream().filter(wanted).reduce((older, newer) -> newer);
    }

    /** Returns the last chunk that is not corrupt. */
    public Optional<ChunkName> head() {
        return chunks.isEmpty() ? Optional.empty() : Optional.of(chunks.getLast());
    }

    /** Returns the last position that any object names, whether it is recoverable or not. */
    public Optional<Position> end() {
        return Stream.concat(
                        snapshots.stream().map(StoredSnapshot::at),
                        Stream.concat(head().stream(), corrupt.stream()).map(ChunkName::end))
                .max(Comparator.comparingLong(Position::index));
    }

    /** Returns the ends of all chunks, and the positions of the usable snapshots, in no order. */
    public Stream<Position> positions() {
        return Stream.concat(
                Stream.concat(chunks.stream(), corrupt.stream()).map(ChunkName::end),
                usable().stream().map(StoredSnapshot::at));
    }

    /** Returns the chunks that continue the log after an index, as far as there is no gap. */
    public List<ChunkName> chain(long afterIndex) {
        var chain = new ArrayList<ChunkName>();
        long reached = afterIndex;
        for (var chunk : chunks) {
            if (chunk.first() <= reached + 1 && reached < chunk.last().index()) {
                chain.add(chunk);
                reached = chunk.last().index();
            }
        }
        return chain;
    }

    /** Returns the last position that the log reaches from a snapshot. */
    public Position reach(StoredSnapshot snapshot) {
        var chain = chain(snapshot.at().index());
        return chain.isEmpty() ? snapshot.at() : chain.getLast().end();
    }

    /** Returns the recovery windows, oldest first. */
    public List<Timeline.Span> spans() {
        var spans = new ArrayList<Timeline.Span>();
        long reached = -1;
        for (var snapshot : usable()) {
            if (reached < snapshot.at().index()) {
                var end = reach(snapshot);
                spans.add(new Timeline.Span(snapshot.at(), end));
                reached = end.index();
            }
        }
        return spans;
    }

    /** Returns one sentence for each gap where entries are missing between two chunks, or after the last snapshot. */
    public List<String> gaps() {
        var gaps = new ArrayList<String>();
        var all = Stream.concat(chunks.stream(), corrupt.stream())
                .sorted(Comparator.comparingLong(ChunkName::first))
                .toList();
        if (all.isEmpty()) {
            return gaps;
        }
        long reached = Math.min(
                all.get(0).first() - 1,
                newest(_ -> true).map(snapshot -> snapshot.at().index()).orElse(Long.MAX_VALUE));
        for (var chunk : all) {
            if (reached + 1 < chunk.first()) {
                gaps.add("the log entries " + (reached + 1) + " to " + (chunk.first() - 1) + " are missing in "
                        + name.logDirectory());
            }
            reached = Math.max(reached, chunk.last().index());
        }
        corrupt.forEach(chunk -> gaps.add("the object " + chunk.in(name) + " is corrupt or truncated"));
        return gaps;
    }

    /** Returns these contents with one more chunk at their end. */
    public Contents with(ChunkName chunk) {
        return new Contents(
                name,
                snapshots,
                Stream.concat(chunks.stream(), Stream.of(chunk)).toList(),
                corrupt);
    }

    /** Returns these contents with a newer list of the chunks that end at an index or later. */
    public Contents replacedFrom(long index, Contents listed) {
        Predicate<ChunkName> earlier = chunk -> chunk.last().index() < index;
        return new Contents(
                name,
                listed.snapshots,
                Stream.concat(chunks.stream().filter(earlier), listed.chunks.stream())
                        .toList(),
                Stream.concat(corrupt.stream().filter(earlier), listed.corrupt.stream())
                        .toList());
    }

    /** Returns these contents after an object was found corrupt. */
    public Contents without(String object) {
        var broken = chunks.stream().filter(chunk -> chunk.in(name).equals(object));
        var allBroken = Stream.concat(corrupt.stream(), broken).toList();
        var marked = snapshots.stream()
                .map(snapshot -> snapshot.object().equals(object)
                        ? new StoredSnapshot(
                                name, snapshot.name(), snapshot.sizeBytes(), List.of(StoredSnapshot.EXCLUDED))
                        : snapshot);
        return new Contents(
                name,
                marked.toList(),
                chunks.stream().filter(chunk -> !allBroken.contains(chunk)).toList(),
                allBroken);
    }

    /** Returns one sentence for each corrupt or missing object that a restore may need. */
    public List<String> problems() {
        var problems = new ArrayList<>(gaps());
        problems.addAll(truncatedSnapshots());
        if (usable().isEmpty()) {
            problems.add("the timeline has no usable snapshot");
        }
        return problems;
    }

    public long sizeBytes() {
        return snapshots.stream().mapToLong(StoredSnapshot::sizeBytes).sum()
                + chunks.stream().mapToLong(ChunkName::sizeBytes).sum();
    }

    /** Returns the timeline as the API describes it, among all timelines of the target. */
    public Timeline describe(List<TimelineName> all) {
        // If its cluster has a later timeline, this one may have expired, or have been left before its first snapshot.
        boolean last = all.stream()
                .noneMatch(other ->
                        other.clusterId() == name.clusterId() && name.id().compareTo(other.id()) < 0);
        var problems = new ArrayList<>(last || !snapshots.isEmpty() ? problems() : gaps());
        if (last && chunks.isEmpty() && corrupt.isEmpty()) {
            problems.add("all log chunks are missing in " + name.logDirectory());
        }
        return new Timeline(
                name.id(),
                name.origin(),
                name.parent(),
                name.clusterId(),
                snapshots.stream().map(StoredSnapshot::describe).toList(),
                spans(),
                problems,
                sizeBytes());
    }
}
