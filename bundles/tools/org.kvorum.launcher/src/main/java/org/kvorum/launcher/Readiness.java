// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher;

import java.util.concurrent.atomic.AtomicBoolean;
import org.kvorum.api.member.Member;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;

/** Waits for the service that marks that clients are served. */
final class Readiness implements ServiceTrackerCustomizer<Object, Object> {
    /** The class name as text, because the launcher and the bundles may load the class twice. */
    private static final String MARK = "org.kvorum.api.rpc.ClientEndpointReady";

    private final Audience audience;
    private final AtomicBoolean told = new AtomicBoolean();

    private Readiness(Audience audience) {
        this.audience = audience;
    }

    static void watch(BundleContext context, Audience audience) {
        // all services: otherwise the framework hides those whose class is not the launcher's
        new ServiceTracker<>(context, MARK, new Readiness(audience)).open(true);
    }

    /** Waits until a member listens for clients. */
    static void await(BundleContext context, String member) throws InterruptedException {
        try {
            var filter = context.createFilter("(&(objectClass=" + MARK + ")(" + Member.NAME + "=" + member + "))");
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
        if (!told.getAndSet(true)) {
            // do not block the thread that registers the service, because it has to serve clients
            new Thread(audience::ready, "kvorum-ready").start();
        }
        return reference;
    }

    @Override
    public void modifiedService(ServiceReference<Object> reference, Object service) {}

    @Override
    public void removedService(ServiceReference<Object> reference, Object service) {}
}
