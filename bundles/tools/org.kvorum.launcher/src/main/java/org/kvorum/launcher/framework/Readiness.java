// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.util.concurrent.atomic.AtomicBoolean;
import org.kvorum.api.member.KvorumMember;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;

/** Waits for the service that marks that clients are served. */
public final class Readiness extends ServiceTracker<Object, Object> {
    /** The class name as text, because the launcher and the bundles may load the class twice. */
    private static final String MARK = "org.kvorum.api.rpc.ClientEndpointReady";

    private final Runnable action;
    private final AtomicBoolean notified = new AtomicBoolean();

    private Readiness(BundleContext context, Runnable action) {
        super(context, MARK, null);
        this.action = action;
    }

    /** Runs an action once, on its own thread, when the first member listens for clients. */
    static void watch(BundleContext context, Runnable action) {
        // all services: otherwise the framework hides those whose class is not the launcher's
        new Readiness(context, action).open(true);
    }

    /** Waits until a member listens for clients. */
    public static void await(BundleContext context, String member) throws InterruptedException {
        try {
            var filter =
                    context.createFilter("(&(objectClass=" + MARK + ")(" + KvorumMember.NAME + "=" + member + "))");
            var tracker = new ServiceTracker<>(context, filter, null);
            tracker.open();
            tracker.waitForService(0);
            tracker.close();
        } catch (InvalidSyntaxException e) {
            throw new IllegalArgumentException("not a simple name: " + member, e);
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
