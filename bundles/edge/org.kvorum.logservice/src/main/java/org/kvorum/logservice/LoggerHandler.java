// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logservice;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IllegalFormatException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.ServiceReference;
import org.osgi.service.log.LoggerConsumer;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;

/**
 * Implements the overloaded methods of an OSGi logger, which differ only in the level and the number of arguments.
 *
 * @param printf whether messages have the format of {@link java.util.Formatter}, instead of placeholders
 * @param errorsOnly whether lower levels are dropped
 */
record LoggerHandler(String name, Logger target, boolean printf, boolean errorsOnly) implements InvocationHandler {
    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object[] arguments) throws Exception {
        var called = method.getName();
        if (method.getDeclaringClass() == Object.class) {
            return called.equals("equals") ? proxy == arguments[0] : method.invoke(this);
        }
        if (called.equals("getName")) {
            return name;
        }
        boolean query = called.startsWith("is");
        var level = level(query ? called.substring("is".length(), called.indexOf("Enabled")) : called);
        boolean enabled = target.isEnabledForLevel(level) && (!errorsOnly || level == Level.ERROR);
        if (query) {
            return enabled;
        }
        if (enabled && arguments[0] instanceof LoggerConsumer<?> consumer) {
            consumer.accept((org.osgi.service.log.Logger) proxy);
        } else if (enabled) {
            var values = method.isVarArgs() && arguments[1] instanceof Object[] all
                    ? all
                    : Arrays.copyOfRange(arguments, 1, arguments.length);
            log(level, String.valueOf(arguments[0]), new ArrayList<>(Arrays.asList(values)));
        }
        return null;
    }

    private Level level(String word) {
        if (!word.equals("audit")) {
            return Level.valueOf(word.toUpperCase(Locale.ROOT));
        }
        // An audit message must be written at any level.
        return target.isInfoEnabled() ? Level.INFO : target.isWarnEnabled() ? Level.WARN : Level.ERROR;
    }

    /** The last two values may be an exception and a service, in any order. They are not part of the message. */
    private void log(Level level, String format, List<@Nullable Object> values) {
        var event = target.atLevel(level);
        for (int i = values.size() - 1, first = Math.max(0, i - 1); i >= first; i--) {
            if (values.get(i) instanceof Throwable error) {
                event = event.setCause(
                        error instanceof InvocationTargetException && error.getCause() != null
                                ? error.getCause()
                                : error);
                values.remove(i);
            } else if (values.get(i) instanceof ServiceReference<?> service) {
                event = event.addKeyValue("service", service.toString());
                values.remove(i);
            }
        }
        event.log(printf ? printf(format, values) : MessageFormatter.basicArrayFormat(format, values.toArray()));
    }

    @SuppressWarnings("AnnotateFormatMethod") // the caller's format is not a constant
    private static String printf(String format, List<@Nullable Object> values) {
        try {
            return String.format(Locale.ROOT, format, values.toArray());
        } catch (IllegalFormatException e) {
            return format + " " + values;
        }
    }
}
