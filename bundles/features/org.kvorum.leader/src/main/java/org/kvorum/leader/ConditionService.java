// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceRegistration;

/** A condition that can be registered and withdrawn. Both return after the components have reacted. Thread-safe. */
final class ConditionService {
    /** The package is not imported, because Karaf does not export it. */
    private static final String TYPE = "org.osgi.service.condition.Condition";

    private static final String ID = "osgi.condition.id";

    private final BundleContext context;
    private final Object instance;
    private final String id;
    private volatile @Nullable ServiceRegistration<?> registration;
    private boolean closed;

    ConditionService(BundleContext context, String id) {
        this.context = context;
        this.id = id;
        this.instance = trueCondition(context);
    }

    /** Returns the object of the condition that every framework registers. */
    private static Object trueCondition(BundleContext context) {
        try {
            var found = context.getAllServiceReferences(TYPE, "(&(" + ID + "=true)(service.bundleid=0))");
            return context.getService(Objects.requireNonNull(found, "conditions need a framework of OSGi Core 8")[0]);
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("the filter is a constant", e);
        }
    }

    /** Registers the condition, unless it is registered or closed. Returns whether it did. */
    synchronized boolean register(Map<String, Object> properties) {
        if (closed || registration != null) {
            return false;
        }
        var all = new HashMap<>(properties);
        all.put(ID, id);
        registration = context.registerService(TYPE, instance, FrameworkUtil.asDictionary(all));
        return true;
    }

    /** Returns whether the condition was registered. */
    synchronized boolean withdraw() {
        var last = registration;
        registration = null;
        if (last != null) {
            last.unregister();
        }
        return last != null;
    }

    /** Does not wait for a component that is being activated or deactivated. */
    boolean isRegistered() {
        return registration != null;
    }

    /** Withdraws the condition permanently. */
    synchronized void close() {
        closed = true;
        withdraw();
    }
}
