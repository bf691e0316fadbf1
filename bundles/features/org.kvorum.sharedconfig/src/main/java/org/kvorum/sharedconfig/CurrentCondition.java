// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sharedconfig;

import java.time.Duration;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.client.spi.ClientRuntime;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;

/**
 * The condition {@code kvorum.sharedconfig.NAME}. After a withdrawal, it returns only when keys that were read later
 * are applied. Thread-safe; components are never called with a lock.
 */
final class CurrentCondition {
    /** The import of the package is optional, because Karaf does not export it. */
    private static final String TYPE = "org.osgi.service.condition.Condition";

    private static final String ID = "osgi.condition.id";
    private static final String LEADER = "kvorum.leader.";
    private static final String INACTIVE = "kvorum.inactive";
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(1);

    private final BundleContext context;
    private final Object instance;
    private final String id;
    private final SubscribedKeys keys;
    private final Problems problems;
    private final ClientRuntime runtime;

    /** The leaderships that have begun. Their later events may belong to a withdrawal, which must not wait. */
    private final Set<ServiceReference<?>> leaderships = ConcurrentHashMap.newKeySet();

    /** This object's monitor guards the remaining state. */
    private @Nullable ServiceRegistration<?> registration;

    private final Map<Long, CompletableFuture<Boolean>> confirmations = new HashMap<>();
    private long requiredRead;

    CurrentCondition(BundleContext context, String name, SubscribedKeys keys, Problems problems, ClientRuntime runtime)
            throws InvalidSyntaxException {
        var always = context.getAllServiceReferences(TYPE, "(&(" + ID + "=true)(service.bundleid=0))");
        this.instance = context.getService(Objects.requireNonNull(always, "conditions need OSGi Core 8")[0]);
        this.context = context;
        this.id = "kvorum.sharedconfig." + name;
        this.keys = keys;
        this.problems = problems;
        this.runtime = runtime;
    }

    /** Call this once, after {@link #beforeEvent} has begun to receive events, and before the first read. */
    void findLeaderships() throws InvalidSyntaxException {
        var leading = context.getAllServiceReferences(TYPE, "(" + ID + "=" + LEADER + "*)");
        if (leading != null) {
            leaderships.addAll(List.of(leading));
        }
    }

    /** Records that the components have the keys of a read. Does not wait for those that require the condition. */
    void applied(long read) {
        synchronized (this) {
            confirmations.forEach((needed, confirmation) -> {
                if (needed <= read) {
                    confirmation.complete(true);
                }
            });
            confirmations.values().removeIf(CompletableFuture::isDone);
            if (registration != null || read < requiredRead) {
                return;
            }
        }
        // It gets its ID in a second step, so that it can be withdrawn while an @Activate method blocks.
        var added = context.registerService(TYPE, instance, withId(INACTIVE));
        if (adopt(added, read)) {
            runtime.scheduler().listeners().execute(() -> callComponents(() -> added.setProperties(withId(id))));
        } else {
            added.unregister();
        }
    }

    private synchronized boolean adopt(ServiceRegistration<?> added, long read) {
        registration = read < requiredRead ? null : added;
        return registration != null;
    }

    synchronized boolean isRegistered() {
        return registration != null;
    }

    /** Returns after the components that require the condition are deactivated. */
    void withdraw() {
        ServiceRegistration<?> last;
        synchronized (this) {
            requiredRead = Math.max(requiredRead, keys.refresh());
            last = registration;
            registration = null;
        }
        if (last != null) {
            callComponents(() -> {
                // An event that is still being delivered must no longer match.
                last.setProperties(withId(INACTIVE));
                last.unregister();
            });
        }
    }

    /**
     * Receives each service event before the components do. A framework can win an election before its watch has caught
     * up, so a leadership waits until this condition is either confirmed or withdrawn.
     */
    void beforeEvent(ServiceEvent event) {
        var service = event.getServiceReference();
        if (event.getType() != ServiceEvent.UNREGISTERING
                && service.getProperty(ID) instanceof String other
                && other.startsWith(LEADER)
                && !leaderships.contains(service)) {
            if (!confirm().join()) {
                withdraw();
            }
            leaderships.removeIf(each -> each.getBundle() == null);
            leaderships.add(service);
        }
    }

    private synchronized CompletableFuture<Boolean> confirm() {
        if (registration == null) {
            return CompletableFuture.completedFuture(false);
        }
        var confirmation = confirmations.computeIfAbsent(keys.refresh(), read -> new CompletableFuture<>());
        var _ = runtime.schedule(CONFIRMATION_TIMEOUT, () -> confirmation.complete(false));
        return confirmation;
    }

    private void callComponents(Runnable change) {
        var slow = problems.ifSlow(
                id, "a component that requires this condition blocks in @Activate or @Deactivate; see a thread dump");
        try {
            change.run();
        } catch (IllegalStateException e) {
            // It is already unregistered.
        } finally {
            slow.cancel();
        }
    }

    private static Dictionary<String, String> withId(String value) {
        return FrameworkUtil.asDictionary(Map.of(ID, value));
    }

    void close() {
        synchronized (this) {
            requiredRead = Long.MAX_VALUE;
        }
        withdraw();
    }
}
