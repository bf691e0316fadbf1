// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.env.Futures;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.DamagedObjectException;
import org.kvorum.backup.format.Failures;
import org.kvorum.backup.format.StoredImage;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.backup.read.MemberReader;
import org.kvorum.backup.write.Problems.Step;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts images and proofs when they are due, one of each at a time. Log loop; the work runs on other loops. */
final class Upkeep {
    private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);
    private static final Duration RETRY_MAX = Duration.ofHours(1);

    private final Context context;
    private final EventLoop loop;
    private final Imager imager;
    private final MemberReader reader;

    /** Makes the shipper look at the target before it calls {@link #consider} again. */
    private final Runnable changed;

    private boolean imaging;
    private boolean verifying;
    private boolean proofFailed;
    private long imagePauseNanos;

    Upkeep(Context context, EventLoop loop, Imager imager, MemberReader reader, Runnable changed) {
        this.context = context;
        this.loop = loop;
        this.imager = imager;
        this.reader = reader;
        this.changed = changed;
    }

    void consider(Contents recent, long headIndex) {
        recent.cutImages().forEach(context.problems()::gap);
        if (ImagePolicy.hasGap(recent)) {
            recent.gaps().forEach(context.problems()::gap);
        }
        if (ImagePolicy.lacksEnd(recent, headIndex)) {
            context.problems().gap("the chunks up to the log entry " + headIndex + " have disappeared from the target");
        }
        var defect = ImagePolicy.defect(recent, headIndex, context.keys().fingerprint());
        var reason = defect.or(() -> ImagePolicy.reason(recent, context.now(), context.options()))
                .or(() -> Optional.of("the last proof has found damage").filter(any -> proofFailed));
        // An object may arrive although its call has failed, or come from another member.
        if (reason.isEmpty()) {
            context.problems().succeeded(Step.IMAGE);
        }
        if (isProven(recent)) {
            context.problems().succeeded(Step.VERIFY);
        }
        if (reason.isPresent()
                && !imaging
                && context.source().isTrusted()
                && !context.source().isDefragmenting()) {
            takeImage(recent.name(), reason.get());
        } else if (!verifying && defect.isEmpty() && context.options().verifies() && !isProven(recent)) {
            verify(recent.name());
        }
    }

    private void takeImage(TimelineName timeline, String reason) {
        imaging = true;
        var unused = imager.take(timeline, reason)
                .whenCompleteAsync(
                        (done, failure) -> {
                            if (failure == null) {
                                imagePauseNanos = 0;
                                proofFailed = false;
                                context.problems().succeeded(Step.IMAGE);
                            } else {
                                // Each attempt reads the whole database.
                                imagePauseNanos = Math.min(
                                        2 * imagePauseNanos
                                                + context.options()
                                                        .logInterval()
                                                        .toNanos(),
                                        5 * context.options().checkNanos());
                                context.problems().failed(Step.IMAGE, "write a snapshot", Futures.unwrap(failure));
                            }
                            after(Duration.ofNanos(imagePauseNanos), () -> imaging = false);
                        },
                        loop);
    }

    private boolean isProven(Contents recent) {
        return lastProof(recent, context.now())
                .filter(last -> !ImagePolicy.hasPassed(context.options().verifyInterval(), last, context.now()))
                .isPresent();
    }

    /** Returns the time of the last verification, except those by a clock that was ahead. */
    static Optional<Instant> lastProof(Contents recent, Instant now) {
        return recent.usable().stream()
                .flatMap(image -> image.verifications().stream())
                .filter(time -> !ImagePolicy.isFuture(time, now))
                .max(Comparator.naturalOrder());
    }

    private void verify(TimelineName timeline) {
        verifying = true;
        var unused = reader.verify(timeline)
                .thenCompose(proof -> imager.mark(
                                proof.image().name() + StoredImage.verifiedAt(context.now()),
                                "A member has restored this image, and the log up to "
                                        + proof.end().text() + ".")
                        .thenApply(marked -> proof))
                .whenCompleteAsync(
                        (proof, failure) -> {
                            if (failure == null) {
                                context.problems().succeeded(Step.VERIFY);
                                LOG.atInfo()
                                        .addKeyValue("image", proof.image().name())
                                        .addKeyValue("log-entries", proof.entries())
                                        .addKeyValue("revision", proof.end().revision())
                                        .log("verified the backup");
                                after(Duration.ZERO, () -> verifying = false);
                            } else {
                                notProven(Futures.unwrap(failure));
                            }
                        },
                        loop);
    }

    private void notProven(Throwable failure) {
        context.problems().failed(Step.VERIFY, "be verified", failure);
        if (failure instanceof DamagedObjectException damage) {
            proofFailed = true;
            if (damage.isImage()) {
                var unused = imager.mark(damage.object() + StoredImage.EXCLUDED, Failures.text(damage))
                        .exceptionally(refusal -> {
                            context.problems().failed(Step.VERIFY, "mark a damaged image", Futures.unwrap(refusal));
                            return null;
                        });
            }
            changed.run();
        }
        after(Collections.min(List.of(RETRY_MAX, context.options().verifyInterval())), () -> verifying = false);
    }

    private void after(Duration pause, Runnable release) {
        loop.schedule(pause, () -> {
            release.run();
            changed.run();
        });
    }
}
