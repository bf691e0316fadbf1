// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * The logger of these tests. Handlers of connections log unexpected exceptions instead of throwing them, so it keeps
 * those for the thread.
 */
public final class LoggedFailures implements SLF4JServiceProvider {
    private static final ThreadLocal<@Nullable Throwable> LAST = new ThreadLocal<>();

    /** Fails if this thread has logged a warning or an error with an exception since the last call. */
    static void check() {
        var failure = LAST.get();
        if (failure != null) {
            LAST.remove();
            throw new AssertionError("an exception was logged", failure);
        }
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> new Keeper();
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return new BasicMarkerFactory();
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0";
    }

    @Override
    public void initialize() {}

    private static final class Keeper extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1;

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return false;
        }

        @Override
        public boolean isWarnEnabled() {
            return true;
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return "";
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level, Marker marker, String message, Object[] arguments, @Nullable Throwable failure) {
            if (failure != null) {
                LAST.set(failure);
            }
        }
    }
}
