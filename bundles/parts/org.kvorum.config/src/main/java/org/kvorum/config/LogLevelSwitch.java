// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Sets the log level, if Kvorum's own SLF4J provider is in use. Other providers have their own configuration. */
final class LogLevelSwitch {
    private LogLevelSwitch() {}

    @SuppressWarnings("unchecked") // that provider takes strings
    static void set(String level) {
        if (LoggerFactory.getILoggerFactory() instanceof Consumer<?> provider) {
            ((Consumer<String>) provider).accept(level);
        }
    }
}
