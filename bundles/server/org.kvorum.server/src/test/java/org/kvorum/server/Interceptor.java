// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Runs around the calls of a real part. */
@FunctionalInterface
interface Interceptor {
    /** Makes the call of the method with this name, and returns its result. */
    @Nullable
    Object intercept(String method, Callable<@Nullable Object> call) throws Exception;

    /** Returns the part with this interceptor, which also applies to its results of the given types, at any depth. */
    default <T> T around(Class<T> type, Object part, List<Class<?>> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        var result = intercept(method.getName(), () -> method.invoke(part, arguments));
                        return result != null && results.contains(method.getReturnType())
                                ? around(method.getReturnType(), result, results)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
