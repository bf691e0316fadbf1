// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.util.Locale;
import org.slf4j.event.Level;

/** etcd's log levels. Lines with the last two are never dropped, because the process exits after them. */
enum LogLevel {
    DEBUG,
    INFO,
    WARN,
    ERROR,
    PANIC,
    FATAL;

    /** The marker of an error after which the process exits. */
    static final String FATAL_MARKER = "fatal";

    private final String word = name().toLowerCase(Locale.ROOT);

    String word() {
        return word;
    }

    /** Returns the level with this name in {@code --log-level}; {@code info} if it is unknown. */
    static LogLevel named(String word) {
        for (var level : values()) {
            if (level.word.equals(word)) {
                return level;
            }
        }
        return word.equals("dpanic") ? PANIC : INFO;
    }

    static LogLevel of(Level level) {
        return switch (level) {
            case TRACE, DEBUG -> DEBUG;
            case INFO -> INFO;
            case WARN -> WARN;
            case ERROR -> ERROR;
        };
    }
}
