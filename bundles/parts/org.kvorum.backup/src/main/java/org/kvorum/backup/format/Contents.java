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
 * The objects of a timeline, and the moments that they reach. Pure.
 *
 * @param images oldest first
 * @param chunks by their last index. They may overlap, because two members may write at the same time
 * @param damaged the chunks that cannot be used
 */
public record Contents(TimelineName name, List<StoredImage> images, List<ChunkName> chunks, List<ChunkName> damaged) {
    public Contents {
        images = List.copyOf(images);
        chunks = List.copyOf(chunks);
        damaged = List.copyOf(damaged);
    }

    /** Returns one sentence for each image that is cut. */
    public List<String> cutImages() {
        return images.stream()
                .filter(StoredImage::isCut)
                .map(image -> "the object " + image.object() + " is damaged or cut")
                .toList();
    }

    /** Returns the images that are whole and lack the mark "do not use", oldest first. */
    public List<StoredImage> usable() {
        return images.stream().filter(StoredImage::isUsable).toList();
    }

    /** Returns the last usable image that has a property. */
    public Optional<StoredImage> newest(Predicate<StoredImage> wanted) {
        return usable().stream().filter(wanted).reduce((older, newer) -> newer);
    }

    /** Returns the last chunk that is not damaged. */
    public Optional<ChunkName> head() {
        return chunks.isEmpty() ? Optional.empty() : Optional.of(chunks.get(chunks.size() - 1));
    }

    /** Returns the last position that any object names, whether it can be reached or not. */
    public Optional<Position> end() {
        return Stream.concat(
                        images.stream().map(StoredImage::at),
                        Stream.concat(head().stream(), damaged.stream()).map(ChunkName::end))
                .max(Comparator.comparingLong(Position::index));
    }

    /** Returns the ends of all chunks, and the positions of the usable images, in no order. */
    public Stream<Position> positions() {
        return Stream.concat(
                Stream.concat(chunks.stream(), damaged.stream()).map(ChunkName::end),
                usable().stream().map(StoredImage::at));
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

    /** Returns the last position that the log reaches from an image. */
    public Position reach(StoredImage image) {
        var chain = chain(image.at().index());
        return chain.isEmpty() ? image.at() : chain.get(chain.size() - 1).end();
    }

    /** Returns the moments that can be reached, oldest first. */
    public List<Timeline.Span> spans() {
        var spans = new ArrayList<Timeline.Span>();
        long reached = -1;
        for (var image : usable()) {
            if (reached < image.at().index()) {
                var end = reach(image);
                spans.add(new Timeline.Span(image.at(), end));
                reached = end.index();
            }
        }
        return spans;
    }

    /** Returns one sentence for each place where entries are missing between two chunks, or after the last image. */
    public List<String> gaps() {
        var gaps = new ArrayList<String>();
        var all = Stream.concat(chunks.stream(), damaged.stream())
                .sorted(Comparator.comparingLong(ChunkName::first))
                .toList();
        if (all.isEmpty()) {
            return gaps;
        }
        long reached = Math.min(
                all.get(0).first() - 1,
                newest(any -> true).map(image -> image.at().index()).orElse(Long.MAX_VALUE));
        for (var chunk : all) {
            if (reached + 1 < chunk.first()) {
                gaps.add("the log entries " + (reached + 1) + " to " + (chunk.first() - 1) + " are missing in "
                        + name.logFolder());
            }
            reached = Math.max(reached, chunk.last().index());
        }
        damaged.forEach(chunk -> gaps.add("the object " + chunk.in(name) + " is damaged or cut"));
        return gaps;
    }

    /** Returns these contents with one more chunk at their end. */
    public Contents with(ChunkName chunk) {
        return new Contents(
                name, images, Stream.concat(chunks.stream(), Stream.of(chunk)).toList(), damaged);
    }

    /** Returns these contents with a newer list of the chunks that end at an index or later. */
    public Contents replacedFrom(long index, Contents listed) {
        Predicate<ChunkName> earlier = chunk -> chunk.last().index() < index;
        return new Contents(
                name,
                listed.images,
                Stream.concat(chunks.stream().filter(earlier), listed.chunks.stream())
                        .toList(),
                Stream.concat(damaged.stream().filter(earlier), listed.damaged.stream())
                        .toList());
    }

    /** Returns these contents after an object was found damaged. */
    public Contents without(String object) {
        var broken = chunks.stream().filter(chunk -> chunk.in(name).equals(object));
        var allBroken = Stream.concat(damaged.stream(), broken).toList();
        var marked = images.stream()
                .map(image -> image.object().equals(object)
                        ? new StoredImage(name, image.name(), image.sizeBytes(), List.of(StoredImage.EXCLUDED))
                        : image);
        return new Contents(
                name,
                marked.toList(),
                chunks.stream().filter(chunk -> !allBroken.contains(chunk)).toList(),
                allBroken);
    }

    /** Returns the timeline as the port describes it. */
    public Timeline describe() {
        var problems = new ArrayList<>(gaps());
        problems.addAll(cutImages());
        if (usable().isEmpty()) {
            problems.add("the timeline has no usable image");
        }
        return new Timeline(
                name.id(),
                name.origin(),
                name.parent(),
                name.clusterId(),
                images.stream().map(StoredImage::describe).toList(),
                spans(),
                problems,
                images.stream().mapToLong(StoredImage::sizeBytes).sum()
                        + chunks.stream().mapToLong(ChunkName::sizeBytes).sum());
    }
}
