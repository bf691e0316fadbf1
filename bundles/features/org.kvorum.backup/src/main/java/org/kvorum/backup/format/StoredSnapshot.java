// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;

/**
 * A snapshot in a target, with its marks. A mark is an object whose name begins with that of the snapshot.
 *
 * @param marks the endings of these objects
 */
public record StoredSnapshot(TimelineName timeline, SnapshotName name, long sizeBytes, List<String> marks) {
    /** The mark "do not use". */
    public static final String EXCLUDED = ".do-not-use";

    private static final String SIZE = ".size_";
    private static final String VERIFIED = ".verified_";

    /** Finds the mark at the end of a name. */
    static final Pattern MARK = Pattern.compile("\\.(do-not-use|size_\\d+|verified_\\d{8}T\\d{6}\\.\\d{3}Z)$");

    public StoredSnapshot {
        marks = List.copyOf(marks);
    }

    /** Returns the mark for a verification. */
    public static String verifiedAt(Instant time) {
        return VERIFIED + ObjectNames.time(time);
    }

    /** Returns the mark with the size of the object, which is not known when its name is chosen. */
    public static String sizeOf(long bytes) {
        return SIZE + bytes;
    }

    /** Returns whether the object has another size than it was written with. */
    public boolean isTruncated() {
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
        return !marks.contains(EXCLUDED) && !isTruncated();
    }

    /** Returns the time of the last verification. */
    public Optional<Instant> verified() {
        return verifications().stream().max(Comparator.naturalOrder());
    }

    /** Returns the times of all verifications. */
    public List<Instant> verifications() {
        return marks.stream()
                .filter(mark -> mark.startsWith(VERIFIED))
                .flatMap(mark -> ObjectNames.parse(mark, "", 2, field -> ObjectNames.time(field.get(1))).stream())
                .toList();
    }

    /** Returns the snapshot as the API describes it. */
    public Timeline.Snapshot describe() {
        return new Timeline.Snapshot(object(), at(), sizeBytes, verified(), isUsable());
    }
}
