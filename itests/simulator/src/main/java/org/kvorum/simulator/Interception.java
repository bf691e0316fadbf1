// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.storage.DatabaseEngine;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.api.storage.DatabaseView;

/** Replaces calls between a member and one of its parts. */
final class Interception {
    private Interception() {}

    /** The original call. */
    @FunctionalInterface
    interface Call {
        /** Executes it with these arguments. */
        @Nullable
        Object with(@Nullable Object... arguments) throws Throwable;
    }

    /** The replacement for the call. */
    @FunctionalInterface
    interface Instead {
        @Nullable
        Object happens(String method, @Nullable Object[] arguments, Call call) throws Throwable;
    }

    /** Returns a part that calls the replacement. */
    static <T> T wrap(Class<T> port, T part, Instead instead) {
        Class<?> type = port;
        for (var internal : List.of(DatabaseEngine.class, DatabaseStore.class, DatabaseView.class)) {
            if (internal.isInstance(part)) {
                type = internal;
            }
        }
        return port.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new Handler(part, instead)));
    }

    /** Returns the object behind all wrappers. */
    static Object unwrap(Object wrapped) {
        return Proxy.isProxyClass(wrapped.getClass()) && Proxy.getInvocationHandler(wrapped) instanceof Handler handler
                ? unwrap(handler.part())
                : wrapped;
    }

    private record Handler(Object part, Instead instead) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] given)
                throws Throwable {
            var arguments = given == null ? new Object[0] : given;
            return instead.happens(
                    method.getName(), arguments, (changed) -> Interception.invoke(method, part, changed));
        }
    }

    private static @Nullable Object invoke(Method method, Object part, @Nullable Object... arguments) throws Throwable {
        try {
            return method.invoke(part, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    /** Replaces the calls to each extension that a factory opens. */
    static MemberExtensionFactory extensions(MemberExtensionFactory factory, Instead instead) {
        return wrap(MemberExtensionFactory.class, factory, (method, arguments, call) -> {
            var result = call.with(arguments);
            return result instanceof MemberExtension extension
                    ? wrap(MemberExtension.class, extension, instead)
                    : result;
        });
    }
}
