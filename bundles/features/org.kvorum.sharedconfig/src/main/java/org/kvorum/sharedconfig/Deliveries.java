// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sharedconfig;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.cm.ManagedService;

/**
 * Tracks which changes Configuration Admin has delivered. It has one queue for listeners, such as the Service Component
 * Runtime, and one for managed services. When a marker has passed a queue, so have all earlier changes. Thread-safe.
 */
final class Deliveries {
    private static final String MARKER = SharedConfigurations.PID + ".marker";

    /** Stands for the unknown changes before this object was created. */
    private static final String ALL = "all PIDs";

    private final BundleContext context;
    private final ConfigurationAdmin admin;
    private final Problems problems;
    private final Runnable onDelivery;
    private final AtomicLong changes = new AtomicLong();
    private final Backlog listeners = new Backlog("@Activate, @Modified or @Deactivate method");
    private final Backlog managedServices = new Backlog("ManagedService");

    Deliveries(BundleContext context, ConfigurationAdmin admin, Problems problems, Runnable onDelivery) {
        this.context = context;
        this.admin = admin;
        this.problems = problems;
        this.onDelivery = onDelivery;
    }

    void changed(String pid) {
        long change = changes.incrementAndGet();
        listeners.pending.put(pid, change);
        managedServices.pending.put(pid, change);
    }

    /** Returns whether the Service Component Runtime has processed all changes of a PID. */
    boolean reachedComponents(String pid) {
        return !listeners.pending.containsKey(pid) && !listeners.pending.containsKey(ALL);
    }

    boolean isComplete() {
        return listeners.pending.isEmpty() && managedServices.pending.isEmpty();
    }

    /** Sends a marker through each queue that has changes and no marker. Only one thread at a time may call this. */
    void sendMarkers() throws IOException {
        if (listeners.needsMarker()) {
            // Without properties, it is neither stored nor listed. But its deletion is an event.
            var marker = admin.createFactoryConfiguration(MARKER, "?");
            var pid = marker.getPid();
            var arrived = listeners.newMarker();
            ConfigurationListener listener = event -> {
                if (event.getPid().equals(pid)) {
                    arrived.complete(true);
                }
            };
            unregisterAfter(arrived, context.registerService(ConfigurationListener.class, listener, null));
            try {
                marker.delete();
            } catch (IOException | RuntimeException e) {
                arrived.complete(false);
                throw e;
            }
        }
        if (managedServices.needsMarker()) {
            var arrived = managedServices.newMarker();
            ManagedService service = _ -> arrived.complete(true);
            var properties = FrameworkUtil.asDictionary(Map.of(Constants.SERVICE_PID, MARKER + ".service"));
            unregisterAfter(arrived, context.registerService(ManagedService.class, service, properties));
        }
    }

    private static void unregisterAfter(CompletableFuture<?> arrived, ServiceRegistration<?> registration) {
        var _ = arrived.thenRun(registration::unregister);
    }

    void close() {
        listeners.marker.complete(false);
        managedServices.marker.complete(false);
    }

    private final class Backlog {
        private final String receiver;
        private final Map<String, Long> pending = new ConcurrentHashMap<>(Map.of(ALL, 0L));
        private volatile CompletableFuture<Boolean> marker = CompletableFuture.completedFuture(true);

        Backlog(String receiver) {
            this.receiver = receiver;
        }

        boolean needsMarker() {
            return marker.isDone() && !pending.isEmpty();
        }

        CompletableFuture<Boolean> newMarker() {
            var covered = new TreeMap<>(pending);
            var slow = problems.ifSlow(
                    String.join(", ", covered.keySet()),
                    "Configuration Admin cannot deliver this change or later ones, because some " + receiver
                            + " does not return; a thread dump shows which");
            marker = new CompletableFuture<>();
            var _ = marker.thenAccept(arrived -> {
                slow.cancel();
                if (arrived) {
                    covered.forEach(pending::remove);
                    onDelivery.run();
                }
            });
            return marker;
        }
    }
}
