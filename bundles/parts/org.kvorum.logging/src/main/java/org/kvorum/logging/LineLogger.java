// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;
import org.slf4j.Marker;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LoggingEventAware;
import org.slf4j.spi.LoggingEventBuilder;

/** An SLF4J logger. */
final class LineLogger extends LegacyAbstractLogger implements LoggingEventAware {
    private static final long serialVersionUID = 1L;

    private final transient LineLog log;
    private final transient String caller;
    private transient Threshold threshold;

    /** The level of this logger while these levels are in effect. Immutable, so a race only computes it again. */
    private record Threshold(LoggerLevels levels, LogLevel level) {}

    LineLogger(String name, LineLog log) {
        this.name = name;
        this.log = log;
        this.caller = callerOf(name);
        var levels = log.levels();
        this.threshold = new Threshold(levels, levels.of(name));
    }

    @SuppressWarnings("ReferenceEquality") // each change of the levels creates a new object
    private LogLevel least() {
        var levels = log.levels();
        var known = threshold;
        if (known.levels() != levels) {
            known = new Threshold(levels, levels.of(name));
            threshold = known;
        }
        return known.level();
    }

    /**
     * Returns the last package and the outermost class: {@code server/Applier.java} for
     * {@code org.kvorum.server.Applier}.
     */
    static String callerOf(String name) {
        int dollar = name.indexOf('$');
        var outer = dollar > 0 ? name.substring(0, dollar) : name;
        int type = outer.lastIndexOf('.');
        int parent = type < 0 ? -1 : outer.lastIndexOf('.', type - 1);
        return outer.substring(parent + 1).replace('.', '/') + ".java";
    }

    /** Builds the event at every level, because it may still get the marker of a fatal error. */
    @Override
    public LoggingEventBuilder atError() {
        return makeLoggingEventBuilder(Level.ERROR);
    }

    @Override
    public void log(LoggingEvent event) {
        var level = LogLevel.of(event.getLevel());
        var markers = event.getMarkers();
        if (markers != null && markers.stream().anyMatch(LineLogger::fatal)) {
            level = LogLevel.FATAL;
        } else if (level == LogLevel.ERROR && !isErrorEnabled()) {
            return;
        }
        var pairs = event.getKeyValuePairs();
        var message = text(event.getMessage(), event.getArgumentArray());
        log.log(level, caller, message, withContext(pairs == null ? List.of() : pairs), event.getThrowable());
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            @Nullable String message,
            Object @Nullable [] arguments,
            @Nullable Throwable error) {
        var at = fatal(marker) ? LogLevel.FATAL : LogLevel.of(level);
        log.log(at, caller, text(message, arguments), withContext(List.of()), error);
    }

    /** Adds the fields of the thread's diagnostic context. */
    private static List<KeyValuePair> withContext(List<KeyValuePair> fields) {
        var context = MDC.getCopyOfContextMap();
        if (context == null || context.isEmpty()) {
            return fields;
        }
        var all = new ArrayList<>(fields);
        context.forEach((key, value) -> all.add(new KeyValuePair(key, value)));
        return all;
    }

    private static String text(@Nullable String message, Object @Nullable [] arguments) {
        if (message == null) {
            return "";
        }
        return arguments == null || arguments.length == 0
                ? message
                : MessageFormatter.basicArrayFormat(message, arguments);
    }

    private static boolean fatal(@Nullable Marker marker) {
        return marker != null && marker.getName().equals(LogLevel.FATAL_MARKER);
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    public boolean isTraceEnabled() {
        return false;
    }

    @Override
    public boolean isDebugEnabled() {
        return least() == LogLevel.DEBUG;
    }

    @Override
    public boolean isInfoEnabled() {
        return least().compareTo(LogLevel.INFO) <= 0;
    }

    @Override
    public boolean isWarnEnabled() {
        return least().compareTo(LogLevel.WARN) <= 0;
    }

    @Override
    public boolean isErrorEnabled() {
        return least().compareTo(LogLevel.ERROR) <= 0;
    }
}
