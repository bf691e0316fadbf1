// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;

/**
 * Creates the loggers. It is also a consumer that changes the log levels, see {@link LoggerLevels#parse}, and one that
 * takes the ID and the name of a member. SLF4J gives other code access only to the logger factory, so the methods must
 * be here.
 */
final class LineLoggers implements ILoggerFactory, Consumer<String>, BiConsumer<String, String> {
    private final Map<String, Logger> loggers = new ConcurrentHashMap<>();
    private final LineLog log;

    LineLoggers(LineLog log) {
        this.log = log;
    }

    @Override
    public Logger getLogger(String name) {
        return loggers.computeIfAbsent(name, key -> new LineLogger(key, log));
    }

    @Override
    public void accept(String level) {
        log.levels(LoggerLevels.parse(level));
    }

    @Override
    public void accept(String id, String name) {
        log.names().put(id, name);
    }
}
