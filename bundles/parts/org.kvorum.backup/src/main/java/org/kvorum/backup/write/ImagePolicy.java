// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.kvorum.backup.format.ChunkName;
import org.kvorum.backup.format.Contents;
import org.kvorum.text.GoDuration;
import org.kvorum.text.HumanSize;

/** Decides when a new image is due. Pure. */
final class ImagePolicy {
    /** An idle cluster renews its image, because a lock or a rule of the store may let the old one expire. */
    private static final Duration RENEWAL = Duration.ofDays(7);

    private ImagePolicy() {}

    /**
     * Returns the reason for a new image; empty if none is due.
     *
     * @param recent the images of the timeline, and the chunks since the newest usable one
     */
    static Optional<String> reason(Contents recent, Instant now, BackupOptions options) {
        var image = recent.newest(any -> true).orElse(null);
        if (image == null) {
            return Optional.of("the timeline has no usable image");
        }
        if (hasGap(recent)) {
            return Optional.of("the log since the last image has a gap");
        }
        var chain = recent.chain(image.at().index());
        long logBytes = chain.stream().mapToLong(ChunkName::plainBytes).sum();
        if (Math.max(options.imageLogBytes(), image.name().plainBytes()) <= logBytes) {
            return Optional.of("the log since the last image has " + HumanSize.of(logBytes));
        }
        var wait =
                chain.isEmpty() ? Collections.max(List.of(RENEWAL, options.imageInterval())) : options.imageInterval();
        return hasPassed(wait, image.name().made(), now)
                ? Optional.of("the last image is older than " + GoDuration.format(wait))
                : Optional.empty();
    }

    /** Returns whether the newest image does not lead to the end of the timeline. */
    static boolean hasGap(Contents recent) {
        return recent.newest(any -> true)
                .filter(image ->
                        recent.reach(image).index() < recent.end().orElseThrow().index())
                .isPresent();
    }

    /** Returns whether two times are that far apart, in any order: a clock that was wrong must not stop the work. */
    static boolean hasPassed(Duration wait, Instant since, Instant now) {
        return wait.toMillis() <= Math.abs(now.toEpochMilli() - since.toEpochMilli());
    }
}
