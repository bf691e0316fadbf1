// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/**
 * One registration of a condition. Service events run application code, so it has a thread of its own. That thread also
 * unregisters it, so no component gets the two events in the wrong order. Thread-safe; never blocks.
 */
final class ConditionService {
    /** The import of the package is optional, because Karaf does not export it. */
    private static final String TYPE = "org.osgi.service.condition.Condition";

    private final CompletableFuture<Boolean> ending = new CompletableFuture<>();
    private final CompletableFuture<?> unregistered;
    private volatile boolean registered;

    /** Starts to register the condition. Calls {@code returned} after the listeners of each event. */
    ConditionService(BundleContext context, String id, Map<String, ?> more, Runnable returned) {
        var properties = new HashMap<String, Object>(more);
        properties.put("osgi.condition.id", id);
        unregistered = Tasks.start(id, () -> {
            var always = context.getAllServiceReferences(TYPE, "(&(osgi.condition.id=true)(service.bundleid=0))");
            var instance = context.getService(Objects.requireNonNull(always, "conditions need OSGi Core 8")[0]);
            var registration = context.registerService(TYPE, instance, FrameworkUtil.asDictionary(properties));
            registered = true;
            returned.run();
            ending.join();
            registration.unregister();
        });
        var _ = unregistered.thenRun(returned);
    }

    /** Returns whether the registration, or the unregistration after a call of {@link #unregister}, is unfinished. */
    boolean isBusy() {
        return !unregistered.isDone() && (!registered || ending.isDone());
    }

    /** Completes when all listeners have returned. May be called repeatedly. */
    CompletableFuture<?> unregister() {
        ending.complete(true);
        return unregistered;
    }
}
