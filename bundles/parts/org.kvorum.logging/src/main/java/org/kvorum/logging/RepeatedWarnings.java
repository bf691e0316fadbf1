// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * Summarizes repeated warnings. The first one is written unchanged. Its repetitions are counted, and once per
 * {@link #INTERVAL} the last one is written with their number in the field {@code repeated}. Thread-safe.
 */
final class RepeatedWarnings {
    static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final long INTERVAL_MICROS = INTERVAL.toMillis() * 1000;
    private static final int WARNINGS_MAX = 256;

    /** The fields that differ between repetitions, besides durations. */
    private static final Set<String> VARYING = Set.of("start time", "sent-request-id");

    private final Executor afterInterval;
    private final Consumer<LogEvent> output;
    private final Map<List<String>, Repetitions> warnings = new LinkedHashMap<>();

    /** Loaded at the first warning, and not at every start. */
    private static final class Patterns {
        static final Pattern DURATION = Pattern.compile("-?([\\d.]+(h|ms|m|s|µs|ns)){1,3}");

        /** The source port of a connection, as in {@code 10.0.0.1:41234->10.0.0.2:2380}. */
        static final Pattern SOURCE_PORT = Pattern.compile(":\\d+(?=->)");
    }

    /** The repetitions of a warning since its last line. */
    private static final class Repetitions {
        final String caller;
        long writtenMicros;
        long count;

        @Nullable
        LogEvent last;

        Repetitions(LogEvent first) {
            caller = first.caller();
            writtenMicros = first.epochMicros();
        }
    }

    /**
     * Creates the filter.
     *
     * @param afterInterval runs each task after {@link #INTERVAL}
     * @param output writes a summary
     */
    RepeatedWarnings(Executor afterInterval, Consumer<LogEvent> output) {
        this.afterInterval = afterInterval;
        this.output = output;
    }

    /** Returns whether a line must be written now. May first write summaries that must precede it. */
    synchronized boolean passes(LogEvent event) {
        if (event.level() != LogLevel.WARN) {
            if (!warnings.isEmpty()) {
                end(event);
            }
            return true;
        }
        var identity = identity(event);
        var known = warnings.get(identity);
        if (known == null
                || (known.count == 0 && Math.abs(event.epochMicros() - known.writtenMicros) >= INTERVAL_MICROS)) {
            warnings.put(identity, new Repetitions(event));
            if (warnings.size() > WARNINGS_MAX) {
                summarize(warnings.remove(warnings.keySet().iterator().next()));
            }
            return true;
        }
        known.last = event;
        if (known.count++ == 0) {
            afterInterval.execute(() -> summarize(known));
        }
        return false;
    }

    /**
     * An informational line can report a recovery, such as "peer became active", so the next warning of its source is a
     * first one again. A fatal line must be the last of the process.
     */
    private void end(LogEvent event) {
        for (var each = warnings.values().iterator(); each.hasNext(); ) {
            var warning = each.next();
            if (event.level() == LogLevel.FATAL
                    || (event.level() == LogLevel.INFO && warning.caller.equals(event.caller()))) {
                summarize(warning);
                each.remove();
            }
        }
    }

    private synchronized void summarize(@Nullable Repetitions warning) {
        var last = warning == null ? null : warning.last;
        if (warning == null || last == null) {
            return;
        }
        var fields = new ArrayList<>(last.fields());
        fields.add(new KeyValuePair("repeated", warning.count));
        output.accept(
                new LogEvent(last.level(), last.epochMicros(), last.caller(), last.message(), fields, last.error()));
        warning.writtenMicros = last.epochMicros();
        warning.count = 0;
        warning.last = null;
    }

    /** A warning about another member, address or error is not a repetition. */
    private static List<String> identity(LogEvent event) {
        var identity = new ArrayList<>(List.of(event.caller(), event.message(), String.valueOf(event.error())));
        for (var field : event.fields()) {
            var text = String.valueOf(field.value);
            if (field.key.equals("remote-addr")) {
                identity.add(text.substring(0, text.lastIndexOf(':') + 1));
            } else if (!(field.value instanceof Duration)
                    && !VARYING.contains(field.key)
                    && !Patterns.DURATION.matcher(text).matches()) {
                identity.add(Patterns.SOURCE_PORT.matcher(text).replaceAll(""));
            }
        }
        return identity;
    }
}
