// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.condition.Condition;

/** A condition that can be registered and withdrawn. Both return after the components have reacted. Thread-safe. */
final class ConditionService {
    private final BundleContext context;
    private final String id;
    private @Nullable ServiceRegistration<Condition> registration;
    private boolean closed;

    ConditionService(BundleContext context, String id) {
        this.context = context;
        this.id = id;
    }

    /** Registers the condition, unless it is registered or closed. Returns whether it did. */
    synchronized boolean register(Map<String, Object> properties) {
        if (closed || registration != null) {
            return false;
        }
        var all = new HashMap<>(properties);
        all.put(Condition.CONDITION_ID, id);
        registration = context.registerService(Condition.class, Condition.INSTANCE, FrameworkUtil.asDictionary(all));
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

    /** Withdraws the condition for good. */
    synchronized void close() {
        closed = true;
        withdraw();
    }
}
