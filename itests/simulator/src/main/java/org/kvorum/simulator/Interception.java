// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.extension.MemberExtensionFactory;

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
        return port.cast(
                Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[] {port}, (proxy, method, given) -> {
                    var arguments = given == null ? new Object[0] : given;
                    return instead.happens(method.getName(), arguments, (changed) -> invoke(method, part, changed));
                }));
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
