// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.ListenerHook;

/**
 * One registration of a condition. Service events are synchronous, so they are sent on other threads, and no method
 * waits for application code. Thread-safe.
 */
final class ConditionService {
    /** The package is not imported, because Karaf does not export it. */
    static final String TYPE = "org.osgi.service.condition.Condition";

    static final String ID = "osgi.condition.id";

    private final BundleContext context;
    private final Map<String, Object> properties;
    private final String id;
    private final List<Thread> notifiers = new CopyOnWriteArrayList<>();
    private volatile @Nullable ServiceRegistration<?> registration;
    private volatile boolean withdrawn;

    /** Starts to register the condition. */
    ConditionService(BundleContext context, String id, Map<String, Object> more) {
        this.context = context;
        this.id = id;
        this.properties = new HashMap<>(more);
        properties.put(ID, id);
        var factory = factory(context.getService(find("(&(" + ID + "=true)(service.bundleid=0))")
                .findAny()
                .orElseThrow(() -> new IllegalStateException("conditions need a framework of OSGi Core 8"))));
        notifiers.add(Tasks.start(
                id,
                () -> registration = context.registerService(TYPE, factory, FrameworkUtil.asDictionary(properties))));
    }

    /** Only a factory gets the registration before all listeners have returned. */
    private Object factory(Object condition) {
        var factory = new ServiceFactory<Object>() {
            @Override
            public Object getService(Bundle user, ServiceRegistration<Object> own) {
                registration = own;
                return condition;
            }

            @Override
            public void ungetService(Bundle user, ServiceRegistration<Object> own, Object service) {}
        };
        // The framework hides the service unless the class loader of the factory can load its type.
        return Proxy.newProxyInstance(
                condition.getClass().getClassLoader(),
                new Class<?>[] {ServiceFactory.class},
                (proxy, method, arguments) -> method.invoke(factory, arguments));
    }

    private Stream<ServiceReference<?>> find(String filter) {
        try {
            return Stream.ofNullable(context.getAllServiceReferences(TYPE, filter))
                    .flatMap(Arrays::stream);
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("the filter is a constant", e);
        }
    }

    /** Returns the threads that are still announcing the condition. */
    List<Thread> notifiers() {
        notifiers.removeIf(thread -> !thread.isAlive());
        return List.copyOf(notifiers);
    }

    /**
     * Sends another event, which passes a listener that blocks in the first one. Do not call it during a withdrawal.
     */
    void announceAgain() {
        notifiers.add(change(own -> {
            if (!withdrawn) {
                own.setProperties(FrameworkUtil.asDictionary(properties));
            }
        }));
    }

    /**
     * Removes the properties on the returned thread, so that no filter matches any more.
     *
     * @param deferred the listeners that are notified only by a later call, or by {@link #unregister}
     */
    Thread hide(Predicate<ListenerHook.ListenerInfo> deferred) {
        boolean hidden = withdrawn;
        withdrawn = true;
        return change(own -> {
            if (hidden) {
                setProperties(own, properties, listener -> true);
            }
            setProperties(own, Map.of(), deferred);
        });
    }

    private void setProperties(
            ServiceRegistration<?> own, Map<String, Object> next, Predicate<ListenerHook.ListenerInfo> skipped) {
        var reference = own.getReference();
        var sender = Thread.currentThread();
        EventListenerHook hook = (event, listeners) -> {
            if (sender.equals(Thread.currentThread())
                    && event.getServiceReference().equals(reference)) {
                listeners.values().forEach(each -> each.removeIf(skipped));
            }
        };
        var hooked = context.registerService(EventListenerHook.class, hook, null);
        try {
            own.setProperties(FrameworkUtil.asDictionary(next));
        } finally {
            hooked.unregister();
        }
    }

    /** Unregisters the condition on the returned thread. */
    Thread unregister() {
        boolean hidden = withdrawn;
        withdrawn = true;
        return change(own -> {
            if (hidden) {
                setProperties(own, properties, listener -> true);
            }
            if (!notifiers().isEmpty()) {
                // The announcement continues later, and must not match the filters of the remaining listeners then.
                own.setProperties(FrameworkUtil.asDictionary(Map.of()));
            }
            own.unregister();
        });
    }

    private Thread change(Consumer<ServiceRegistration<?>> action) {
        var before = notifiers();
        return Tasks.start(id, () -> {
            try {
                while (registration == null && !before.isEmpty() && !Tasks.join(before.get(0), Duration.ofMillis(1))) {
                    find("(" + ID + "=*)")
                            .filter(each -> id.equals(each.getProperty(ID)))
                            .forEach(context::getService);
                }
                Optional.ofNullable(registration).ifPresent(action);
            } catch (IllegalStateException ignored) {
                // This bundle has stopped, so the framework has unregistered the condition.
            }
        });
    }
}
