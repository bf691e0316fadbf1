// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.util.concurrent.atomic.AtomicBoolean;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.launch.Framework;

/**
 * Stops a framework: first leadership is transferred, then the bundles stop. A slow machine gets all the time that it
 * needs, as long as there is progress.
 */
final class GracefulShutdown {
    private static final int ELECTION_TIMEOUTS = 3;
    private static final long TIMEOUT_MILLIS_MIN = 3_000;

    private GracefulShutdown() {}

    /** Returns how long a stop may make no progress. */
    static long timeoutMillis(long electionTimeoutMillis) {
        return Math.max(ELECTION_TIMEOUTS * electionTimeoutMillis, TIMEOUT_MILLIS_MIN);
    }

    /**
     * Returns whether the framework has stopped; {@code false} if no bundle and no service has changed for
     * {@code timeoutMillis}.
     */
    static boolean run(Framework framework, long timeoutMillis) throws BundleException, InterruptedException {
        var progress = new AtomicBoolean();
        var context = framework.getBundleContext();
        if (context != null) {
            context.addBundleListener((SynchronousBundleListener) event -> progress.set(true));
            context.addServiceListener((AllServiceListener) event -> progress.set(true));
            transferLeadership(context);
        }
        framework.stop();
        while (framework.waitForStop(timeoutMillis).getType() == FrameworkEvent.WAIT_TIMEDOUT) {
            if (!progress.getAndSet(false)) {
                return false;
            }
        }
        return true;
    }

    /** Runs the services that must not wait for the bundles to stop. They limit their own time. */
    private static void transferLeadership(BundleContext context) {
        try {
            for (var reference : context.getServiceReferences(Runnable.class, "(kvorum.before.exit=true)")) {
                var step = context.getService(reference);
                if (step != null) {
                    step.run();
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("the filter is a constant", e);
        }
    }
}
