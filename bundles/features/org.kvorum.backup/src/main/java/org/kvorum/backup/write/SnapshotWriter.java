// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.kvorum.backup.format.Catalog;
import org.kvorum.backup.format.SnapshotCodec;
import org.kvorum.backup.format.SnapshotName;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.backup.write.ProblemReporter.Step;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.text.ErrorText;
import org.kvorum.text.GoDuration;
import org.kvorum.text.HumanSize;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes snapshots and marks, and deletes what the retention no longer needs, on its own loop. Thread-safe. */
final class SnapshotWriter {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWriter.class);

    /** A defragmentation waits for a view only a little longer. */
    private static final Duration EARLY_KEPT = Duration.ofSeconds(20);

    private final BackupContext context;
    private final Catalog catalog;
    private final EventLoop loop;

    /** Never calls the target, so it can release a read view while the other loops hang. */
    private final EventLoop guard;

    /** The capture that waits for the loop, or is being written. */
    private final AtomicReference<@Nullable Capture> open = new AtomicReference<>();

    /** The state before the first write of a client. The method that removes it must close it. */
    private final AtomicReference<@Nullable Capture> early = new AtomicReference<>();

    private volatile boolean closed;
    private boolean mayDelete = true;
    private Cancellable retry = () -> {};

    SnapshotWriter(BackupContext context, Catalog catalog, EventLoop loop, EventLoop guard) {
        this.context = context;
        this.catalog = catalog;
        this.loop = loop;
        this.guard = guard;
    }

    /**
     * Keeps the present state for the first snapshot of a timeline. The target may need seconds for its first response,
     * and the writes meanwhile could otherwise not be restored one by one.
     */
    void captureEarly() {
        early.set(new Capture(context, guard));
        guard.schedule(EARLY_KEPT, this::dropEarly);
        if (closed) {
            dropEarly();
        }
    }

    /** Returns the last index of the early state; 0 if there is none. */
    long earlyIndex() {
        return Optional.ofNullable(early.get())
                .flatMap(Capture::state)
                .map(state -> state.at().index())
                .orElse(0L);
    }

    void dropEarly() {
        release(early);
    }

    /** Writes a snapshot, and then applies the retention. One call at a time. */
    CompletableFuture<Void> take(TimelineName timeline, String reason) {
        var capture = Objects.requireNonNullElseGet(early.getAndSet(null), () -> new Capture(context, guard));
        open.set(capture);
        return capture.ready()
                .whenComplete((ready, failure) -> {
                    if (failure != null) {
                        release(open);
                    }
                })
                .thenCompose(ready -> onLoop(() -> {
                    try {
                        catalog.requireTimeline(timeline.id());
                        write(timeline, capture, reason);
                    } finally {
                        release(open);
                    }
                    loop.execute(() -> retain(timeline));
                }));
    }

    private void write(TimelineName timeline, Capture snapshot, String reason) throws IOException {
        long start = context.nanos();
        var state = snapshot.requireState();
        var name = new SnapshotName(
                state.at(),
                context.now(),
                snapshot.hash(),
                snapshot.sizeBytes(),
                context.initialId(),
                context.keys().encrypts(),
                context.keys().fingerprint());
        long size = SnapshotCodec.write(catalog, name.in(timeline), snapshot, context.keys());
        if (catalog.isDirectory()) {
            catalog.requireTimeline(timeline.id());
        }
        catalog.note(
                name.in(timeline) + StoredSnapshot.sizeOf(size),
                "Size of the latest snapshot in the backup, in bytes.");
        context.written().add((double) size, "snapshot");
        LOG.atInfo()
                .addKeyValue("snapshot", name.in(timeline))
                .addKeyValue("revision", state.at().revision())
                .addKeyValue("size", HumanSize.of(size))
                .addKeyValue("took", GoDuration.format(Duration.ofNanos(context.nanos() - start)))
                .addKeyValue("reason", reason)
                .log("saved a snapshot to the backup");
    }

    CompletableFuture<Void> mark(String object, String sentence) {
        return onLoop(() -> {
            catalog.requireTimeline(object);
            catalog.note(object, sentence);
        });
    }

    private void retain(TimelineName timeline) {
        retry.cancel();
        try {
            new Retention(context, catalog).apply(timeline);
            mayDelete = true;
            context.problems().succeeded(Step.RETENTION);
        } catch (AccessDeniedException e) {
            if (mayDelete) {
                LOG.atInfo()
                        .addKeyValue("reason", ErrorText.of(e))
                        .log("no permission to delete expired backup objects; keeping them");
            }
            mayDelete = false;
            context.problems().succeeded(Step.RETENTION);
        } catch (IOException | RuntimeException | LinkageError e) {
            catalog.reset();
            if (!closed) {
                context.problems().failed(Step.RETENTION, "delete expired objects from the backup", e);
                retry = loop.schedule(Duration.ofNanos(5 * context.options().checkNanos()), () -> retain(timeline));
            }
        }
    }

    private interface Job {
        void run() throws IOException;
    }

    private CompletableFuture<Void> onLoop(Job job) {
        var done = new CompletableFuture<Void>();
        loop.execute(() -> {
            try {
                job.run();
                done.complete(null);
            } catch (IOException | RuntimeException | LinkageError e) {
                catalog.reset();
                if (!closed) {
                    done.completeExceptionally(e);
                }
            }
        });
        return done;
    }

    private static void release(AtomicReference<@Nullable Capture> place) {
        var capture = place.getAndSet(null);
        if (capture != null) {
            capture.close();
        }
    }

    /** Aborts the running work. Does not wait. */
    void abort() {
        closed = true;
        catalog.close();
    }

    /** Waits for the loop, but not for a target that hangs; after {@link #abort}. */
    void close(Duration timeout) {
        loop.close(timeout);
        release(open);
        dropEarly();
    }
}
