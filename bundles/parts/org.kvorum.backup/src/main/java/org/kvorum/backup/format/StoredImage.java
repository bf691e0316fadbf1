// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;

/**
 * An image in a target, with its marks. A mark is an object whose name begins with that of the image.
 *
 * @param marks the endings of these objects
 */
public record StoredImage(TimelineName timeline, ImageName name, long sizeBytes, List<String> marks) {
    /** The mark "do not use". */
    public static final String EXCLUDED = ".do-not-use";

    private static final String SIZE = ".size_";
    private static final String VERIFIED = ".verified_";

    public StoredImage {
        marks = List.copyOf(marks);
    }

    /** Returns the mark for a proof. */
    public static String verifiedAt(Instant time) {
        return VERIFIED + Names.time(time);
    }

    /** Returns the mark with the size of the object, which is not known when its name is chosen. */
    public static String sizeOf(long bytes) {
        return SIZE + bytes;
    }

    /** Returns whether the object has another size than it was written with. */
    public boolean isCut() {
        return marks.stream().anyMatch(mark -> mark.startsWith(SIZE) && !mark.equals(sizeOf(sizeBytes)));
    }

    /** Returns the whole name of the object. */
    public String object() {
        return name.in(timeline);
    }

    public Position at() {
        return name.at();
    }

    public boolean isUsable() {
        return !marks.contains(EXCLUDED) && !isCut();
    }

    /** Returns the time of the last proof. */
    public Optional<Instant> verified() {
        return verifications().stream().max(Comparator.naturalOrder());
    }

    /** Returns the times of all verifications. */
    public List<Instant> verifications() {
        return marks.stream()
                .filter(mark -> mark.startsWith(VERIFIED))
                .flatMap(mark -> Names.parse(mark, "", 2, field -> Names.time(field.get(1))).stream())
                .toList();
    }

    /** Returns the image as the port describes it. */
    public Timeline.Image describe() {
        return new Timeline.Image(object(), at(), sizeBytes, verified(), isUsable());
    }
}
