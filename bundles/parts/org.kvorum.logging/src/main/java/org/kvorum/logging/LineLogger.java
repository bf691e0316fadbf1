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

/** An SLF4J logger. Libraries log only warnings and errors, unless the level is higher. */
final class LineLogger extends LegacyAbstractLogger implements LoggingEventAware {
    private static final long serialVersionUID = 1L;

    /**
     * Netty logs an error here if a connection ends after its event loop. That can happen whenever a process shuts
     * down, and has no effect.
     */
    private static final String AFTER_THE_END = "io.netty.util.concurrent.DefaultPromise.rejectedExecution";

    private final transient LineLog log;
    private final transient String caller;
    private final boolean own;
    private final boolean quiet;

    LineLogger(String name, LineLog log) {
        this.name = name;
        this.log = log;
        this.caller = callerOf(name);
        this.own = name.startsWith("org.kvorum.");
        this.quiet = name.equals(AFTER_THE_END);
    }

    private LogLevel least() {
        if (quiet) {
            return LogLevel.FATAL;
        }
        var level = log.level();
        return own || level.compareTo(LogLevel.WARN) > 0 ? level : LogLevel.WARN;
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

    @Override
    public void log(LoggingEvent event) {
        var level = LogLevel.of(event.getLevel());
        var markers = event.getMarkers();
        if (markers != null && markers.stream().anyMatch(LineLogger::fatal)) {
            level = LogLevel.FATAL;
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
