// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/** Writes lines to the outputs. Only the write itself is synchronized, so that lines are not mixed. */
final class LineLog {
    private volatile LoggerLevels levels;
    private final LineFormat format;
    private final List<LogOutput> outputs;
    private final InstantSource clock;
    private final Sampler sampler = new Sampler();
    private final MemberNames names = new MemberNames();
    private final RepeatedWarnings repeated;

    LineLog(LogLevel level, LineFormat format, List<LogOutput> outputs, InstantSource clock) {
        this(
                level,
                format,
                outputs,
                clock,
                task -> CompletableFuture.delayedExecutor(
                                RepeatedWarnings.INTERVAL.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(task));
    }

    LineLog(LogLevel level, LineFormat format, List<LogOutput> outputs, InstantSource clock, Executor afterInterval) {
        this.repeated = new RepeatedWarnings(afterInterval, this::write);
        this.levels = new LoggerLevels(level, Map.of());
        this.format = format;
        this.outputs = List.copyOf(outputs);
        this.clock = clock;
    }

    LoggerLevels levels() {
        return levels;
    }

    void levels(LoggerLevels next) {
        levels = next;
    }

    void log(LogLevel at, String caller, String message, List<KeyValuePair> fields, @Nullable Throwable error) {
        long now = micros(clock.instant());
        var event = new LogEvent(at, now, caller, message, names.addTo(fields), error);
        // for debugging, every warning is written
        if ((levels.root() == LogLevel.DEBUG || repeated.passes(event))
                && (at.compareTo(LogLevel.ERROR) > 0 || sampler.passes(at, message, now))) {
            write(event);
        }
    }

    MemberNames names() {
        return names;
    }

    private void write(LogEvent event) {
        write(event.level(), format.line(event, levels.root() == LogLevel.DEBUG));
    }

    private synchronized void write(LogLevel at, byte[] line) {
        for (var output : outputs) {
            try {
                output.write(at, line);
            } catch (IOException e) {
                // There is no place to report this; the next output may still work.
            }
        }
    }

    private static long micros(Instant instant) {
        return instant.getEpochSecond() * 1_000_000 + instant.getNano() / 1_000;
    }
}
