// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.storage.ScrubPass;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies all stored data continuously and at a low rate, so that corruption is found in data that is never read. It
 * runs on a loop that may block, and ends at the first corruption.
 */
public final class Scrubber {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

    /** The first requests should have the disk. */
    private static final Duration FIRST_DELAY = Duration.ofSeconds(20);

    private static final long STEP_BYTES = 256 << 10;
    private static final double BYTES_PER_SECOND_MIN = 1 << 20;
    private static final Duration PAUSE_MIN = Duration.ofMillis(10);

    /** A part is read within this fraction of the interval. */
    private static final int INTERVAL_DIVISOR = 4;

    private static final double NANOS_PER_SECOND = 1e9;

    private final EventLoop loop;
    private final Environment environment;
    private final Duration interval;
    private final Consumer<RuntimeException> corrupt;
    private final Metrics.Counter bytes;
    private final Metrics.Counter errors;
    private final Metrics.Counter.CounterSeries passes;
    private final Metrics.Gauge lastPass;

    /**
     * Files that are verified together.
     *
     * @param name the label in the metrics
     */
    public record Part(String name, Source source) {}

    /** Begins passes over a part. */
    @FunctionalInterface
    public interface Source {
        /** Begins a pass; {@code harmless} receives corruption in files that the member does not need. */
        ScrubPass begin(Consumer<CorruptWalException> harmless) throws IOException;
    }

    /**
     * @param interval the time from the start of one pass to the next; zero for no passes
     * @param corrupt receives a {@link CorruptStoreException}, or an exception whose cause is a
     *     {@link CorruptWalException}
     */
    public Scrubber(
            EventLoop loop,
            Environment environment,
            Metrics metrics,
            Duration interval,
            Consumer<RuntimeException> corrupt) {
        this.loop = loop;
        this.environment = environment;
        this.interval = interval;
        this.corrupt = corrupt;
        bytes = metrics.counter("kvorum_scrub_bytes_total", "Total number of bytes verified by the scrub.", "part");
        errors = metrics.counter(
                "kvorum_scrub_errors_total", "Total number of corrupt or unreadable files found by the scrub.", "part");
        passes = metrics.counter("kvorum_scrub_passes_total", "Total number of completed scrub passes.")
                .with();
        lastPass = metrics.gauge(
                "kvorum_scrub_last_pass_timestamp_seconds",
                "Unix time at which the last scrub pass completed; 0 before the first one.");
    }

    /** Schedules the passes; any thread. */
    public void start(List<Part> parts) {
        lastPass.set(0);
        parts.forEach(part -> errors.add(0, part.name()));
        if (interval.compareTo(Duration.ZERO) > 0) {
            loop.schedule(interval.compareTo(FIRST_DELAY) < 0 ? interval : FIRST_DELAY, () -> new Pass(parts).step());
        }
    }

    /** Returns the time to wait after a step of so many bytes, in a part of this size. */
    static Duration pause(long stepBytes, long sizeBytes, Duration interval) {
        double seconds = interval.toMillis() / 1e3 / INTERVAL_DIVISOR;
        double bytesPerSecond = Math.max(BYTES_PER_SECOND_MIN, Math.max(1, sizeBytes) / seconds);
        return Duration.ofNanos(Math.max(PAUSE_MIN.toNanos(), (long) (stepBytes / bytesPerSecond * NANOS_PER_SECOND)));
    }

    /** A pass over all parts. */
    private final class Pass {
        private final List<Part> parts;
        private final long begunNanos = environment.ticker().nanos();
        private int next;
        private @Nullable ScrubPass ofPart;
        private boolean complete = true;

        Pass(List<Part> parts) {
            this.parts = parts;
        }

        void step() {
            if (next == parts.size()) {
                end();
                return;
            }
            var part = parts.get(next);
            try {
                loop.schedule(step(part), this::step);
            } catch (CorruptWalException e) {
                errors.add(1, part.name());
                corrupt.accept(new UncheckedIOException(e.getMessage(), e));
            } catch (CorruptStoreException e) {
                errors.add(1, part.name());
                corrupt.accept(e);
            } catch (IOException | StorageException e) {
                warn(part, e, "the scrub cannot read a file; check the disk");
                complete = false;
                nextPart();
                loop.schedule(PAUSE_MIN, this::step);
            }
        }

        private Duration step(Part part) throws IOException {
            if (ofPart == null) {
                ofPart = part.source()
                        .begin(e ->
                                warn(part, e, "a file that this member no longer needs is corrupt; check the disk"));
            }
            var pass = ofPart;
            long verified = pass.isDone() ? 0 : pass.step(STEP_BYTES);
            bytes.add((double) verified, part.name());
            if (pass.isDone()) {
                nextPart();
            }
            return pause(verified, pass.sizeBytes(), interval);
        }

        private void nextPart() {
            next++;
            ofPart = null;
        }

        private void warn(Part part, Exception cause, String message) {
            errors.add(1, part.name());
            LOG.atWarn().addKeyValue("error", cause).log(message);
        }

        private void end() {
            var took = Duration.ofNanos(environment.ticker().nanos() - begunNanos);
            if (complete) {
                passes.increment();
                lastPass.set((double) environment.clock().instant().getEpochSecond());
                LOG.atDebug().addKeyValue("took", took).log("scrub pass completed");
            }
            loop.schedule(interval.minus(took), () -> new Pass(parts).step());
        }
    }
}
