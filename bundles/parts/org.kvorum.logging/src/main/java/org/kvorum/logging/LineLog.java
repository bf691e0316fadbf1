// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/** Writes lines to the outputs. Only the write itself is synchronized, so that lines are not mixed. */
final class LineLog {
    private volatile LogLevel level;
    private final LineFormat format;
    private final List<LogOutput> outputs;
    private final InstantSource clock;
    private final Sampler sampler = new Sampler();

    LineLog(LogLevel level, LineFormat format, List<LogOutput> outputs, InstantSource clock) {
        this.level = level;
        this.format = format;
        this.outputs = List.copyOf(outputs);
        this.clock = clock;
    }

    LogLevel level() {
        return level;
    }

    void level(LogLevel least) {
        level = least;
    }

    void log(LogLevel at, String caller, String message, List<KeyValuePair> fields, @Nullable Throwable error) {
        long now = micros(clock.instant());
        if (at.compareTo(LogLevel.ERROR) <= 0 && !sampler.passes(at, message, now)) {
            return;
        }
        write(at, format.line(new LogEvent(at, now, caller, message, fields, error), level == LogLevel.DEBUG));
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
