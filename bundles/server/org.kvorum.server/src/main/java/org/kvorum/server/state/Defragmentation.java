// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.kvorum.api.storage.Backend;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Defragments a backend and logs how much space that has freed. Thread-safe. */
public record Defragmentation(Backend backend, Path directory, Ticker ticker, AtomicInteger running) {
    private static final Logger LOG = LoggerFactory.getLogger(Defragmentation.class);

    public boolean isRunning() {
        return running.get() > 0;
    }

    public CompletableFuture<Void> run() {
        long begun = ticker.nanos();
        long size = backend.sizeBytes();
        long inUse = backend.sizeInUseBytes();
        LOG.info("starting defragment");
        var defragmented = backend.defragment();
        running.incrementAndGet();
        return defragmented
                .thenRun(() -> {
                    LOG.atInfo()
                            .addKeyValue("path", directory)
                            .addKeyValue("current-db-size-bytes-diff", backend.sizeBytes() - size)
                            .addKeyValue("current-db-size-bytes", backend.sizeBytes())
                            .addKeyValue("current-db-size-in-use-bytes-diff", backend.sizeInUseBytes() - inUse)
                            .addKeyValue("current-db-size-in-use-bytes", backend.sizeInUseBytes())
                            .addKeyValue("took", Duration.ofNanos(ticker.nanos() - begun))
                            .log("finished defragmenting directory");
                    LOG.info("finished defragment");
                })
                .whenComplete((done, failure) -> {
                    running.decrementAndGet();
                    if (failure != null) {
                        var cause = Futures.unwrap(failure);
                        LOG.atWarn()
                                .addKeyValue("error", String.valueOf(cause == null ? failure : cause.getMessage()))
                                .log("failed to defragment");
                    }
                });
    }

    /** Defragments if at least {@code thresholdBytes} are free; 0 disables this. */
    public void runIfWorthwhile(long thresholdBytes) {
        if (thresholdBytes == 0) {
            return;
        }
        if (backend.sizeBytes() - backend.sizeInUseBytes() < thresholdBytes) {
            LOG.atInfo()
                    .addKeyValue("current-db-size-bytes", backend.sizeBytes())
                    .addKeyValue("current-db-size-in-use-bytes", backend.sizeInUseBytes())
                    .addKeyValue("threshold-bytes", thresholdBytes)
                    .log("Skipping defragmentation");
        } else {
            var _ = run();
        }
    }
}
