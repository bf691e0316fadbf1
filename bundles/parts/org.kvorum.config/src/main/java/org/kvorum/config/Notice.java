// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.Map;

/**
 * A log message about the settings. It is logged later, because the log does not exist yet while the settings are read.
 *
 * @param level its severity
 * @param message constant text
 * @param fields the variable parts: strings, numbers, booleans and lists of strings
 */
public record Notice(Level level, String message, Map<String, Object> fields) {
    /** The severity of a notice. */
    public enum Level {
        /** Information. */
        INFO,
        /** The setting may be a mistake. */
        WARN,
        /** The process cannot start. */
        FATAL
    }

    static Notice info(String message, Map<String, Object> fields) {
        return new Notice(Level.INFO, message, fields);
    }

    static Notice warn(String message, Map<String, Object> fields) {
        return new Notice(Level.WARN, message, fields);
    }

    static Notice fatal(String message, Map<String, Object> fields) {
        return new Notice(Level.FATAL, message, fields);
    }
}
