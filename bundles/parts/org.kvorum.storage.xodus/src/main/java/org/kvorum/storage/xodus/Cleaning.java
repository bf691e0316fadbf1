// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.xodus;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import jetbrains.exodus.ExodusException;
import jetbrains.exodus.core.execution.Job;
import jetbrains.exodus.env.EnvironmentImpl;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the files with garbage, one after the other. The background cleaner of Xodus would be slower, and does not
 * report when it is done. The steps run on that cleaner's thread, which also deletes files and counts their garbage.
 */
final class Cleaning {
    /** Files with less garbage than one part of this many are not rewritten. */
    private static final int WASTE_PARTS = 10;

    private static final long STEP_MILLIS = 100;

    /** Xodus has neither a type of exception nor a public query for a file that awaits its deletion. */
    private static final String CLEANED = "already cleaned";

    private final EnvironmentImpl environment;

    /** Belongs to the running step. */
    private final Queue<Long> files = new ArrayDeque<>();

    private @Nullable CompletableFuture<Void> running;

    /**
     * Suspends the background cleaner.
     *
     * @param counted see {@link #whenCounted}. Otherwise the known amounts of garbage can be outdated or incomplete, so
     *     it is counted first, which reads all records
     */
    Cleaning(EnvironmentImpl environment, boolean counted) {
        this.environment = environment;
        environment.suspendGC();
        if (!counted) {
            // Otherwise the count would wait until ten seconds after the store was opened.
            environment.getEnvironmentConfig().setGcStartIn(0);
            environment.getGC().getUtilizationProfile().computeUtilizationFromScratch();
        }
        running = submit(environment, this::findWastefulFiles, 0);
    }

    /**
     * Call this when the store is opened. Completes after the count of the garbage that Xodus has scheduled then; never
     * if there is none. From then on, each commit updates the amounts.
     */
    static CompletableFuture<Void> whenCounted(EnvironmentImpl environment) {
        var config = environment.getEnvironmentConfig();
        return config.getGcUtilizationFromScratch()
                ? submit(environment, () -> {}, config.getGcStartIn() + 1L)
                : new CompletableFuture<>();
    }

    /**
     * Works for up to a tenth of a second, and returns whether to call it again. That is also so after the last file,
     * because files are deleted only when all earlier views are closed.
     */
    boolean step() {
        if (!environment.isOpen()) {
            throw new ExodusException("the store is closed");
        }
        var step = running;
        if (step == null && files.isEmpty()) {
            environment.getGC().waitForPendingGC();
            return false;
        }
        step = step == null ? submit(environment, this::cleanNextFile, 0) : step;
        running = step;
        try {
            step.get(STEP_MILLIS, TimeUnit.MILLISECONDS);
            running = null;
        } catch (TimeoutException e) {
            // The next call waits again.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ExodusException(e);
        } catch (ExecutionException e) {
            throw ExodusException.toExodusException(e.getCause());
        }
        return true;
    }

    /** Uses the queue of timed jobs, because the count of the garbage is in that one. */
    private static CompletableFuture<Void> submit(EnvironmentImpl environment, Runnable step, long delayMillis) {
        var processor = environment.getGC().getCleanerJobProcessor();
        return CompletableFuture.runAsync(
                step,
                task -> processor.queueIn(
                        new Job() {
                            @Override
                            protected void execute() {
                                task.run();
                            }
                        },
                        delayMillis));
    }

    private void findWastefulFiles() {
        var log = environment.getLog();
        for (long file : log.getAllFileAddresses()) {
            if (file < log.getHighFileAddress()
                    && environment.getGC().getFileFreeBytes(file) > log.getFileLengthBound() / WASTE_PARTS) {
                files.add(file);
            }
        }
    }

    private void cleanNextFile() {
        long file = files.element();
        boolean exists =
                Arrays.stream(environment.getLog().getAllFileAddresses()).anyMatch(each -> each == file);
        try {
            if (exists && !environment.getGC().doCleanFile(file)) {
                // A long write has kept the transaction.
                return;
            }
        } catch (ExodusException e) {
            if (!String.valueOf(e.getMessage()).contains(CLEANED)) {
                throw e;
            }
        }
        files.remove();
    }
}
