// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logservice;

import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import org.osgi.service.log.FormatterLogger;
import org.osgi.service.log.LogService;
import org.osgi.service.log.Logger;
import org.osgi.service.log.LoggerFactory;

/**
 * The Log Service of one bundle. It writes synchronously to the SLF4J logger with the same name, so that one set of
 * levels applies to both. Thread-safe.
 */
@Component(
        service = {LogService.class, LoggerFactory.class},
        scope = ServiceScope.BUNDLE)
@SuppressWarnings("deprecation") // the methods of version 1.3, which many bundles still call
public final class Slf4jLogService implements LogService {
    private final Bundle user;

    /** Called by the framework for each bundle that gets the service. */
    @Activate
    public Slf4jLogService(ComponentContext context) {
        this.user = context.getUsingBundle();
    }

    @Override
    public Logger getLogger(String name) {
        return getLogger(name, Logger.class);
    }

    @Override
    public Logger getLogger(Class<?> type) {
        return getLogger(type.getName());
    }

    @Override
    public <L extends Logger> L getLogger(String name, Class<L> loggerType) {
        return getLogger(user, name, loggerType);
    }

    @Override
    public <L extends Logger> L getLogger(Class<?> type, Class<L> loggerType) {
        return getLogger(type.getName(), loggerType);
    }

    @Override
    public <L extends Logger> L getLogger(Bundle bundle, @Nullable String given, Class<L> loggerType) {
        if (loggerType != Logger.class && loggerType != FormatterLogger.class) {
            throw new IllegalArgumentException("unsupported logger type " + loggerType.getName());
        }
        // The component runtime has no name for an invalid component.
        var name = given == null ? Logger.ROOT_LOGGER_NAME : given;
        var target = name.equals(Logger.ROOT_LOGGER_NAME) ? String.valueOf(bundle.getSymbolicName()) : name;
        // The component runtime traces each component under the component's name.
        boolean errorsOnly = String.valueOf(user.getSymbolicName()).startsWith("org.apache.felix.");
        var handler = new LoggerHandler(
                name, org.slf4j.LoggerFactory.getLogger(target), loggerType == FormatterLogger.class, errorsOnly);
        return loggerType.cast(
                Proxy.newProxyInstance(loggerType.getClassLoader(), new Class<?>[] {loggerType}, handler));
    }

    @Override
    public void log(int level, @Nullable String message) {
        log(level, message, null);
    }

    @Override
    public void log(int level, @Nullable String message, @Nullable Throwable error) {
        log(null, level, message, error);
    }

    @Override
    public void log(@Nullable ServiceReference<?> service, int level, @Nullable String message) {
        log(service, level, message, null);
    }

    @Override
    public void log(
            @Nullable ServiceReference<?> service, int level, @Nullable String message, @Nullable Throwable error) {
        var logger = getLogger(Logger.ROOT_LOGGER_NAME);
        switch (level) {
            case LOG_ERROR -> logger.error("{}", message, service, error);
            case LOG_WARNING -> logger.warn("{}", message, service, error);
            case LOG_INFO -> logger.info("{}", message, service, error);
            default -> logger.debug("{}", message, service, error);
        }
    }
}
