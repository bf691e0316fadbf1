// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.util.concurrent.atomic.AtomicBoolean;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.support.FilterValue;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Filter;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;

/** Waits for the service that marks that clients are served. */
public final class Readiness extends ServiceTracker<Object, Object> {
    /** The class name as text, because the launcher and the bundles may load the class twice. */
    private static final String MARK = "org.kvorum.api.rpc.ClientEndpointReady";

    private final Runnable action;
    private final AtomicBoolean notified = new AtomicBoolean();

    private Readiness(BundleContext context, String member, Runnable action) {
        super(context, filter(context, member), null);
        this.action = action;
    }

    /** Runs an action once, on its own thread, when the member listens for clients. */
    static void watch(BundleContext context, String member, Runnable action) {
        // all services: otherwise the framework hides those whose class is not the launcher's
        new Readiness(context, member, action).open(true);
    }

    /** Waits until a member listens for clients. */
    public static void await(BundleContext context, String member) throws InterruptedException {
        var tracker = new ServiceTracker<>(context, filter(context, member), null);
        tracker.open();
        tracker.waitForService(0);
        tracker.close();
    }

    private static Filter filter(BundleContext context, String member) {
        try {
            return context.createFilter(
                    "(&(objectClass=" + MARK + ")(" + KvorumMember.NAME + "=" + FilterValue.of(member) + "))");
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("the name is escaped", e);
        }
    }

    @Override
    public Object addingService(ServiceReference<Object> reference) {
        if (!notified.getAndSet(true)) {
            // do not block the thread that registers the service, because it has to serve clients
            new Thread(action, "kvorum-ready").start();
        }
        return reference;
    }

    @Override
    public void removedService(ServiceReference<Object> reference, Object service) {}
}
