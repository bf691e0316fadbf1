// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The levels of all loggers.
 *
 * @param root the level of {@code --log-level}
 * @param overrides the levels of {@code --logger-levels}, by the name of a logger or of its package
 */
record LoggerLevels(LogLevel root, Map<String, LogLevel> overrides) {
    /**
     * The libraries of the distribution. Their informational lines are of no use to an operator, and their debug lines
     * may have credentials and data.
     */
    private static final Set<String> LIBRARIES = Set.of(
            "io.netty",
            "jetbrains.exodus",
            "org.apache.felix",
            "org.apache.hc",
            "org.jline",
            "org.xbill",
            "software.amazon");

    /** Netty logs an error here if a connection ends after its event loop, which can happen at any shutdown. */
    private static final String AFTER_SHUTDOWN = "io.netty.util.concurrent.DefaultPromise.rejectedExecution";

    /** Reads a text such as {@code info,com.example=debug}. */
    static LoggerLevels parse(String text) {
        var parts = text.split(",", -1);
        var overrides = new HashMap<String, LogLevel>();
        for (var part : parts) {
            int equals = part.indexOf('=');
            if (equals > 0) {
                overrides.put(part.substring(0, equals), LogLevel.named(part.substring(equals + 1)));
            }
        }
        return new LoggerLevels(LogLevel.named(parts[0]), overrides);
    }

    /** Returns the lowest level that a logger writes. The longest matching name decides. */
    LogLevel of(String logger) {
        if (logger.equals(AFTER_SHUTDOWN)) {
            return LogLevel.FATAL;
        }
        var byDefault = root;
        for (int end = logger.length(); end > 0; end = logger.lastIndexOf('.', end - 1)) {
            var name = logger.substring(0, end);
            var level = overrides.get(name);
            if (level != null) {
                return level;
            }
            if (LIBRARIES.contains(name) && root.compareTo(LogLevel.WARN) < 0) {
                byDefault = LogLevel.WARN;
            }
        }
        return byDefault;
    }
}
