// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.HeldLock;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.spi.ClientRuntime;

/** The application's work during one leadership. It is stopped when the leadership is lost. Thread-safe. */
final class Term {
    /** How long the notice waits for work that was interrupted. */
    private static final Duration INTERRUPT_GRACE = Duration.ofMillis(100);

    private final ClientRuntime runtime;
    private final HeldLock leadership;
    private final Candidacy.Job work;
    private final @Nullable Runnable deposed;

    /** Completes with whether the work has begun. */
    private final CompletableFuture<Boolean> returned = new CompletableFuture<>();

    private final CompletableFuture<Boolean> over = new CompletableFuture<>();
    private volatile boolean failed;

    /** Changes of these are guarded by this. */
    private volatile boolean stopping;

    private boolean begun;
    private @Nullable Thread worker;

    /**
     * Creates a term that is not started yet.
     *
     * @param deposed stops what the work has started; {@code null} for a job, whose term ends when it returns
     */
    Term(ClientRuntime runtime, HeldLock leadership, Candidacy.Job work, @Nullable Runnable deposed) {
        this.runtime = runtime;
        this.leadership = leadership;
        this.work = work;
        this.deposed = deposed;
    }

    void start() {
        var _ = leadership.lost().thenRun(() -> {
            var _ = stop();
        });
        (deposed == null ? runtime.scheduler().jobs() : runtime.scheduler().listeners()).execute(this::run);
    }

    boolean isLeading() {
        return !stopping && leadership.isHeld();
    }

    /** Completes when no code of the application runs any more, with whether the work has ended by itself. */
    CompletableFuture<Boolean> over() {
        return over;
    }

    private void run() {
        synchronized (this) {
            if (stopping) {
                return;
            }
            begun = true;
            worker = Thread.currentThread();
        }
        Throwable failure = null;
        try {
            work.run(leadership);
        } catch (Exception | Error e) {
            failure = e;
        }
        boolean wasStopped;
        synchronized (this) {
            worker = null;
            wasStopped = stopping;
            // The thread may belong to a pool.
            var _ = Thread.interrupted();
        }
        if (failure != null && !(wasStopped && isInterrupt(failure))) {
            log(failure);
        }
        failed = !wasStopped && (failure != null || deposed == null);
        returned.complete(true);
        if (failed) {
            var _ = stop();
        }
    }

    private static boolean isInterrupt(Throwable failure) {
        return failure instanceof InterruptedException
                || failure.getCause() instanceof InterruptedException
                || Errors.is(failure, ErrorCode.REQUEST_CANCELED);
    }

    /** Interrupts the work, and notifies the listener. Does not block. Returns {@link #over()}. */
    CompletableFuture<Boolean> stop() {
        synchronized (this) {
            if (stopping) {
                return over;
            }
            stopping = true;
            if (!begun) {
                returned.complete(false);
            }
        }
        var notices = new SerialExecutor(runtime.scheduler().urgent());
        // An interrupt closes a channel that the thread waits for, which may block.
        notices.execute(this::interrupt);
        var overdue = runtime.schedule(
                INTERRUPT_GRACE,
                () -> notices.execute(() -> {
                    if (!returned.isDone()) {
                        depose();
                    }
                }));
        var _ = returned.thenAcceptAsync(
                worked -> {
                    overdue.cancel();
                    if (worked) {
                        depose();
                    }
                    over.complete(failed);
                },
                notices);
        return over;
    }

    private synchronized void interrupt() {
        if (worker != null) {
            worker.interrupt();
        }
    }

    private void depose() {
        try {
            if (deposed != null) {
                deposed.run();
            }
        } catch (RuntimeException | Error e) {
            log(e);
        }
    }

    private void log(Throwable failure) {
        Errors.log("the work of the leader " + leadership.key().toStringUtf8() + " failed", failure);
    }
}
