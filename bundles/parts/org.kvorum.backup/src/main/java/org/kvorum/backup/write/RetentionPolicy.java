// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.kvorum.backup.format.StoredImage;

/**
 * Decides which objects are no longer needed. Pure.
 *
 * <p>The <i>base</i> is the image from which the oldest kept moment is reached; the log after it stays. The policy
 * decides as it would have done one grace time ago, so that a restore which has begun meanwhile finds its objects.
 */
final class RetentionPolicy {
    private static final Duration GRACE = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration WEEK = Duration.ofDays(7);

    private final List<StoredImage> images;
    private final BackupOptions options;
    private final Map<StoredImage, Instant> made;
    private final Instant asOf;

    /** The usable images that are older than the grace time. */
    private final List<StoredImage> settled;

    /** Takes the images of a timeline and of those that it continues, oldest first. */
    RetentionPolicy(List<StoredImage> images, Instant now, BackupOptions options) {
        this.images = images;
        this.options = options;
        this.made = times(images, now);
        this.asOf = now.minus(grace(options));
        this.settled = images.stream()
                .takeWhile(image -> !made(image).isAfter(asOf))
                .filter(StoredImage::isUsable)
                .toList();
    }

    static Duration grace(BackupOptions options) {
        var window = options.logRetention();
        return window.isZero() ? GRACE : Collections.min(List.of(GRACE, window));
    }

    /** An image whose time is in the future, or before that of an earlier image, is as young as the next one. */
    private static Map<StoredImage, Instant> times(List<StoredImage> images, Instant now) {
        var times = new HashMap<StoredImage, Instant>();
        var doubtful = new ArrayList<StoredImage>();
        var last = Instant.MIN;
        for (var image : images) {
            var time = image.name().made();
            doubtful.add(image);
            if (!time.isAfter(now) && !time.isBefore(last)) {
                doubtful.forEach(each -> times.put(each, time));
                doubtful.clear();
                last = time;
            }
        }
        doubtful.forEach(each -> times.put(each, now));
        return times;
    }

    private Instant made(StoredImage image) {
        return Objects.requireNonNull(made.get(image));
    }

    /** Returns the base; empty if all objects are needed. With proofs, it is never newer than the last proven image. */
    Optional<StoredImage> base() {
        if (options.logRetention().isZero()) {
            return Optional.empty();
        }
        int proven = options.verifies() ? lastVerified().map(images::indexOf).orElse(-1) : images.size();
        var windowStart = asOf.minus(options.logRetention());
        return settled.stream()
                .takeWhile(
                        image -> images.indexOf(image) <= proven && !made(image).isAfter(windowStart))
                .reduce((older, newer) -> newer);
    }

    private Optional<StoredImage> lastVerified() {
        return images.stream()
                .filter(image -> image.isUsable() && image.verified().isPresent())
                .reduce((older, newer) -> newer);
    }

    /**
     * Returns the images to delete.
     *
     * @param linked whether the log leads from the first image to the second one
     */
    List<StoredImage> obsolete(BiPredicate<StoredImage, StoredImage> linked) {
        int base = base().map(images::indexOf).orElse(-1);
        var needed = new HashSet<>(
                settled.subList((int) Math.max(0, settled.size() - options.imagesKept()), settled.size()));
        base().ifPresent(needed::add);
        lastVerified().ifPresent(needed::add);
        var obsolete = new ArrayList<StoredImage>();
        StoredImage kept = null;
        for (int i = 0; i < images.size(); i++) {
            var image = images.get(i);
            boolean goes;
            if (!image.isUsable()) {
                goes = i < base;
            } else if (needed.contains(image) || !settled.contains(image)) {
                goes = false;
            } else if (i < base) {
                goes = isTooOld(image) || sharePeriod(kept, image, isOlder(image, WEEK) ? WEEK : DAY);
            } else {
                // Under much load, there are many images in one interval. The log replaces them.
                goes = kept != null && sharePeriod(kept, image, options.imageInterval()) && linked.test(kept, image);
            }
            if (goes) {
                obsolete.add(image);
            } else if (image.isUsable()) {
                kept = image;
            }
        }
        return obsolete;
    }

    private boolean isTooOld(StoredImage image) {
        return !options.imageRetention().isZero() && isOlder(image, options.imageRetention());
    }

    private boolean isOlder(StoredImage image, Duration age) {
        return made(image).isBefore(asOf.minus(age));
    }

    private boolean sharePeriod(@Nullable StoredImage first, StoredImage second, Duration period) {
        return first != null
                && made(first).toEpochMilli() / period.toMillis()
                        == made(second).toEpochMilli() / period.toMillis();
    }
}
