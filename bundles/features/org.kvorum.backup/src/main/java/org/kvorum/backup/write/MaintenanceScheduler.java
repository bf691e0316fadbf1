// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.kvorum.backup.format.Contents;
import org.kvorum.backup.format.CorruptObjectException;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.backup.read.MemberReader;
import org.kvorum.backup.write.ProblemReporter.Step;
import org.kvorum.concurrent.Backoff;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.text.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts snapshots and verifications when they are due, one of each at a time. Log loop; the work runs on other loops.
 */
final class MaintenanceScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceScheduler.class);
    private static final Duration RETRY_MAX = Duration.ofHours(1);

    private final BackupContext context;
    private final EventLoop loop;
    private final SnapshotWriter snapshotWriter;
    private final MemberReader reader;

    /** Makes the shipper poll the target before it calls {@link #consider} again. */
    private final Runnable changed;

    private boolean snapshotting;
    private boolean verifying;
    private boolean verificationFailed;
    private int snapshotFailures;

    MaintenanceScheduler(
            BackupContext context,
            EventLoop loop,
            SnapshotWriter snapshotWriter,
            MemberReader reader,
            Runnable changed) {
        this.context = context;
        this.loop = loop;
        this.snapshotWriter = snapshotWriter;
        this.reader = reader;
        this.changed = changed;
    }

    void consider(Contents recent, long headIndex) {
        recent.truncatedSnapshots().forEach(context.problems()::gap);
        if (SnapshotPolicy.hasGap(recent)) {
            recent.gaps().forEach(context.problems()::gap);
        }
        if (SnapshotPolicy.lacksEnd(recent, headIndex)) {
            context.problems().gap("the chunks up to log entry " + headIndex + " are missing from the backup target");
        }
        var defect = SnapshotPolicy.defect(recent, headIndex, context.keys().fingerprint());
        var reason = defect.or(() -> SnapshotPolicy.reason(recent, context.now(), context.options()))
                .or(() -> Optional.of("the last verification found corruption").filter(_ -> verificationFailed));
        // An object may arrive although its call has failed, or come from another member.
        if (reason.isEmpty()) {
            context.problems().succeeded(Step.SNAPSHOT);
        }
        if (isVerified(recent)) {
            context.problems().succeeded(Step.VERIFY);
        }
        if (reason.isPresent()
                && !snapshotting
                && context.source().isTrusted()
                && !context.source().isDefragmenting()) {
            takeSnapshot(recent.name(), reason.get());
        } else if (!verifying && defect.isEmpty() && context.options().verifies() && !isVerified(recent)) {
            verify(recent.name());
        }
    }

    private void takeSnapshot(TimelineName timeline, String reason) {
        snapshotting = true;
        var _ = snapshotWriter
                .take(timeline, reason)
                .whenCompleteAsync(
                        (done, failure) -> {
                            var delay = Duration.ZERO;
                            if (failure == null) {
                                snapshotFailures = 0;
                                verificationFailed = false;
                                context.problems().succeeded(Step.SNAPSHOT);
                            } else {
                                // Each attempt reads the whole database.
                                var max = Duration.ofNanos(5 * context.options().checkNanos());
                                delay = new Backoff(context.options().logInterval(), max).delay(snapshotFailures++);
                                context.problems()
                                        .failed(
                                                Step.SNAPSHOT,
                                                "write a snapshot to the backup",
                                                Futures.unwrap(failure));
                            }
                            after(delay, () -> snapshotting = false);
                        },
                        loop);
    }

    private boolean isVerified(Contents recent) {
        return lastVerification(recent, context.now())
                .filter(last -> !SnapshotPolicy.hasPassed(context.options().verifyInterval(), last, context.now()))
                .isPresent();
    }

    /** Returns the time of the last verification, except those by a clock that was ahead. */
    static Optional<Instant> lastVerification(Contents recent, Instant now) {
        return recent.usable().stream()
                .flatMap(snapshot -> snapshot.verifications().stream())
                .filter(time -> !SnapshotPolicy.isFuture(time, now))
                .max(Comparator.naturalOrder());
    }

    private void verify(TimelineName timeline) {
        verifying = true;
        var _ = reader.verify(timeline)
                .thenCompose(verification -> snapshotWriter
                        .mark(
                                verification.snapshot().name() + StoredSnapshot.verifiedAt(context.now()),
                                "Verified by a test restore of this snapshot and the log up to "
                                        + verification.end().text() + ".")
                        .thenApply(marked -> verification))
                .whenCompleteAsync(
                        (verification, failure) -> {
                            if (failure == null) {
                                context.problems().succeeded(Step.VERIFY);
                                LOG.atInfo()
                                        .addKeyValue(
                                                "snapshot",
                                                verification.snapshot().name())
                                        .addKeyValue("log-entries", verification.entries())
                                        .addKeyValue(
                                                "revision", verification.end().revision())
                                        .log("verified the backup");
                                after(Duration.ZERO, () -> verifying = false);
                            } else {
                                notVerified(Futures.unwrap(failure));
                            }
                        },
                        loop);
    }

    private void notVerified(Throwable failure) {
        context.problems().failed(Step.VERIFY, "verify the backup", failure);
        if (failure instanceof CorruptObjectException corruption) {
            verificationFailed = true;
            if (corruption.isCorruptSnapshot()) {
                var _ = snapshotWriter
                        .mark(corruption.object() + StoredSnapshot.EXCLUDED, ErrorText.of(corruption))
                        .exceptionally(refusal -> {
                            context.problems()
                                    .failed(
                                            Step.VERIFY,
                                            "exclude a corrupt snapshot from the backup",
                                            Futures.unwrap(refusal));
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
