// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.KvorumMember;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Filter;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;

/**
 * Tracks the services of a type that belong to a member, and reports the newest one whenever it changes or is modified.
 */
public final class MemberServiceTracker<T> extends ServiceTracker<T, T> {
    private final Consumer<@Nullable T> changed;

    /** The last one is in use. Guarded by itself. */
    private final List<T> services = new ArrayList<>();

    /** Creates the tracker; {@code changed} gets {@code null} when the last service has gone. */
    public MemberServiceTracker(BundleContext context, Class<T> type, String member, Consumer<@Nullable T> changed) {
        super(context, filter(context, type, KvorumMember.NAME, member), null);
        this.changed = changed;
    }

    /** Returns the filter for the services of a type that have a property with this value. */
    public static Filter filter(BundleContext context, Class<?> type, String property, String name) {
        try {
            return context.createFilter(
                    "(&(objectClass=" + type.getName() + ")(" + property + "=" + FilterValue.of(name) + "))");
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public @Nullable T addingService(ServiceReference<T> reference) {
        var service = context.getService(reference);
        // The framework returns null if it could not create the component.
        if (service != null) {
            synchronized (services) {
                services.add(service);
                changed.accept(service);
            }
        }
        return service;
    }

    @Override
    public void modifiedService(ServiceReference<T> reference, T service) {
        synchronized (services) {
            if (services.lastIndexOf(service) == services.size() - 1) {
                changed.accept(service);
            }
        }
    }

    @Override
    public void removedService(ServiceReference<T> reference, T service) {
        synchronized (services) {
            boolean inUse = services.lastIndexOf(service) == services.size() - 1;
            services.remove(service);
            if (inUse) {
                changed.accept(services.isEmpty() ? null : services.getLast());
            }
        }
        context.ungetService(reference);
    }
}
