// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.kvorum.settings.Setting;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.kvorum.support.MemberServiceTracker;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;

/**
 * Passes one request to the configured discovery mode, as soon as its bundle is available. Cancelling the response
 * stops the search.
 */
final class TrackedDiscovery extends ServiceTracker<Discovery, Discovery> {
    private static final String DEFAULT_MODE = "static";

    private final DiscoveryRequest request;
    private final CompletableFuture<DiscoveredCluster> result = new CompletableFuture<>();

    /** All available services of the configured mode. Only one of them is queried at a time. */
    private final Map<ServiceReference<Discovery>, Discovery> present = new ConcurrentHashMap<>();

    private final AtomicReference<@Nullable Query> pending = new AtomicReference<>();

    /** A request to a discovery service. */
    private record Query(ServiceReference<Discovery> mode, CompletableFuture<DiscoveredCluster> response) {}

    TrackedDiscovery(BundleContext context, DiscoveryRequest request) {
        super(
                context,
                MemberServiceTracker.filter(
                        context, Discovery.class, Discovery.MODE, mode(request.flag(Setting.DISCOVERY_MODE.flag()))),
                null);
        this.request = request;
    }

    /** Returns the name of the configured mode. */
    static String mode(String mode) {
        return mode.isEmpty() ? DEFAULT_MODE : mode;
    }

    /** Begins the search; see {@link Discovery#discover}. */
    CompletableFuture<DiscoveredCluster> begin() {
        open();
        var _ = result.whenComplete((cluster, failure) -> close());
        return result;
    }

    /** Returns whether a discovery service is being queried, or has responded. */
    boolean hasBegun() {
        return pending.get() != null || result.isDone();
    }

    @Override
    public @Nullable Discovery addingService(ServiceReference<Discovery> reference) {
        var mode = context.getService(reference);
        // The framework returns null if it could not create the component.
        if (mode != null) {
            present.put(reference, mode);
            send(reference, mode);
        }
        return mode;
    }

    private void send(ServiceReference<Discovery> reference, Discovery mode) {
        if (result.isDone() || pending.get() != null) {
            return;
        }
        var query = new Query(reference, discover(mode));
        if (!pending.compareAndSet(null, query)) {
            query.response().cancel(false);
            return;
        }
        // Check this after setting `pending`: either removedService() sees the query, or we see its change. Do not
        // reorder.
        if (result.isDone() || !present.containsKey(reference)) {
            queryAnother(query);
        } else {
            var _ = query.response().whenComplete(this::completed);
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

    private void completed(@Nullable DiscoveredCluster cluster, @Nullable Throwable failure) {
        if (cluster != null) {
            result.complete(cluster);
        } else if (failure != null && !(failure instanceof CancellationException)) {
            result.completeExceptionally(failure);
        }
    }

    /** If the service that was queried disappears, queries another one, or the next one that appears. */
    @Override
    public void removedService(ServiceReference<Discovery> reference, Discovery mode) {
        present.remove(reference);
        var query = pending.get();
        if (query != null && query.mode().equals(reference)) {
            queryAnother(query);
        }
        context.ungetService(reference);
    }

    private void queryAnother(Query query) {
        if (pending.compareAndSet(query, null)) {
            query.response().cancel(false);
        }
        present.forEach(this::send);
    }
}
