// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.discovery.DiscoveredCluster;
import org.kvorum.api.discovery.Discovery;
import org.kvorum.api.discovery.DiscoveryRequest;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;

/**
 * Passes one request to the configured discovery mode, as soon as its bundle is available. Cancelling the response
 * stops the search.
 */
final class TrackedDiscovery implements ServiceTrackerCustomizer<Discovery, Discovery> {
    private static final String DEFAULT_MODE = "static";

    private final BundleContext context;
    private final DiscoveryRequest request;
    private final CompletableFuture<DiscoveredCluster> result = new CompletableFuture<>();
    private final ServiceTracker<Discovery, Discovery> modes;
    /** All available services of the configured mode. Only one of them is queried at a time. */
    private final Map<ServiceReference<Discovery>, Discovery> present = new ConcurrentHashMap<>();

    private final AtomicReference<@Nullable Question> asked = new AtomicReference<>();

    /** A request to a discovery service. */
    private record Question(ServiceReference<Discovery> mode, CompletableFuture<DiscoveredCluster> answer) {}

    TrackedDiscovery(BundleContext context, DiscoveryRequest request) {
        this.context = context;
        this.request = request;
        var filter = MemberServiceWatcher.filter(context, Discovery.class, Discovery.MODE, mode(request.settings()));
        this.modes = new ServiceTracker<>(context, filter, this);
    }

    /** Returns the name of the configured mode. */
    static String mode(MemberSettings settings) {
        var mode = settings.get(Setting.DISCOVERY_MODE);
        return mode.isEmpty() ? DEFAULT_MODE : mode;
    }

    /** Begins the search; see {@link Discovery#discover}. */
    CompletableFuture<DiscoveredCluster> begin() {
        modes.open();
        var unused = result.whenComplete((cluster, failure) -> modes.close());
        return result;
    }

    /** Returns whether a discovery service is being queried, or has responded. */
    boolean hasBegun() {
        return asked.get() != null || result.isDone();
    }

    @Override
    public @Nullable Discovery addingService(ServiceReference<Discovery> reference) {
        var mode = context.getService(reference);
        // The framework returns null if it could not create the component.
        if (mode != null) {
            present.put(reference, mode);
            ask(reference, mode);
        }
        return mode;
    }

    private void ask(ServiceReference<Discovery> reference, Discovery mode) {
        if (result.isDone() || asked.get() != null) {
            return;
        }
        var question = new Question(reference, discover(mode));
        if (!asked.compareAndSet(null, question)) {
            question.answer().cancel(false);
            return;
        }
        // Check this after setting `asked`: either removedService() sees the query, or we see its change. Do not
        // reorder.
        if (result.isDone() || !present.containsKey(reference)) {
            askAnother(question);
        } else {
            var unused = question.answer().whenComplete(this::answered);
        }
    }

    /** A mode may be a plugin and throw anything. */
    private CompletableFuture<DiscoveredCluster> discover(Discovery mode) {
        try {
            return mode.discover(request);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void answered(@Nullable DiscoveredCluster cluster, @Nullable Throwable failure) {
        if (cluster != null) {
            result.complete(cluster);
        } else if (failure != null && !(failure instanceof CancellationException)) {
            result.completeExceptionally(failure);
        }
    }

    @Override
    public void modifiedService(ServiceReference<Discovery> reference, Discovery mode) {}

    /** If the service that was queried disappears, queries another one, or the next one that appears. */
    @Override
    public void removedService(ServiceReference<Discovery> reference, Discovery mode) {
        present.remove(reference);
        var question = asked.get();
        if (question != null && question.mode().equals(reference)) {
            askAnother(question);
        }
        context.ungetService(reference);
    }

    private void askAnother(Question question) {
        if (asked.compareAndSet(question, null)) {
            question.answer().cancel(false);
        }
        present.forEach(this::ask);
    }
}
