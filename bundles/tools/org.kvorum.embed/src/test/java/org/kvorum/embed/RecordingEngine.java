// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;

/** The {@code memory} engine, with a record of the threads that have called it. */
public final class RecordingEngine implements StorageEngine {
    /** The first method that each thread has called. */
    static final Map<Thread, String> CALLERS = new ConcurrentHashMap<>();

    @Override
    public String name() {
        return "recording";
    }

    @Override
    public boolean durable() {
        return false;
    }

    @Override
    public Store open(StoreOptions options) {
        var memory = ServiceLoader.load(StorageEngine.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(engine -> engine.name().equals("memory"))
                .findFirst()
                .orElseThrow();
        return recorded(StorageEngine.class, memory).open(options);
    }

    private static <T> T recorded(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    CALLERS.putIfAbsent(Thread.currentThread(), type.getSimpleName() + "." + method.getName());
                    try {
                        var result = method.invoke(target, arguments);
                        var returned = method.getReturnType();
                        return returned.isInterface()
                                        && returned.getPackageName().equals(type.getPackageName())
                                ? recorded(returned, result)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
