// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import java.io.Serial;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.kvorum.api.env.Environment;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.metrics.MetricsExporter;
import org.kvorum.spi.metrics.MetricsSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exports the metrics of one registry to one exporter at intervals, on its own loop. */
final class ExportTask {
    private static final Logger LOG = LoggerFactory.getLogger(ExportTask.class);

    private final String name;
    private final MetricsExporter exporter;
    private final MetricsSource source;
    private final Duration interval;
    private final EventLoop loop;
    private final Set<Class<?>> loggedFailures = new HashSet<>();
    private volatile boolean over;

    /**
     * Creates the task, which {@link #begin()} starts.
     *
     * @param interval zero for an exporter that reads the metrics itself
     */
    ExportTask(
            String name, MetricsExporter exporter, MetricsSource source, Duration interval, Environment environment) {
        this.name = name;
        this.exporter = exporter;
        this.source = source;
        this.interval = interval;
        this.loop = environment.newEventLoop("kvorum-export", this::ended);
    }

    void begin() {
        loop.execute(() -> {
            call(() -> exporter.begin(source));
            scheduleNext();
        });
    }

    /** Stops the exports, without waiting for a running one. */
    void end() {
        over = true;
        loop.execute(() -> {
            call(() -> exporter.end(source));
            // A loop cannot close itself, and an exporter may unregister
            // itself on this loop. The exception ends the loop.
            throw new Ended();
        });
    }

    private void scheduleNext() {
        if (!interval.isZero() && !over) {
            loop.schedule(interval, this::export);
        }
    }

    private void export() {
        if (!over) {
            call(() -> exporter.export(source.snapshot()));
            scheduleNext();
        }
    }

    /** Calls the exporter. Its exceptions must not end the loop. */
    private void call(Runnable exporting) {
        try {
            exporting.run();
        } catch (RuntimeException | Error failure) {
            if (loggedFailures.add(failure.getClass())) {
                LOG.atWarn()
                        .addKeyValue("exporter", name)
                        .setCause(failure)
                        .log("a metrics exporter failed; further failures of this kind are not logged");
            }
        }
    }

    private void ended(Throwable cause) {
        if (!(cause instanceof Ended)) {
            LOG.atError().addKeyValue("exporter", name).setCause(cause).log("a metrics export failed and was stopped");
        }
    }

    private static final class Ended extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        Ended() {
            super("the export is closed", null, false, false);
        }
    }
}
