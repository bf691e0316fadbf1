// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.discovery.DiscoveredCluster;
import org.kvorum.api.discovery.Discovery;
import org.kvorum.api.discovery.DiscoveryRequest;
import org.kvorum.api.member.FilterValue;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.server.MemberStarter;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Filter;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;

/** Discovers the founders of the cluster with the configured discovery mode, as soon as its bundle is available. */
final class FoundersSearch implements ServiceTrackerCustomizer<Discovery, Discovery>, AutoCloseable {
    private static final String DEFAULT_MODE = "static";

    private final BundleContext context;
    private final DiscoveryRequest request;
    private final BiConsumer<FoundersSearch, MemberSettings> found;
    private final BiConsumer<FoundersSearch, Throwable> failed;
    private final ServiceTracker<Discovery, Discovery> modes;
    /** All available services of the configured mode. Only one of them is asked at a time. */
    private final Map<ServiceReference<Discovery>, Discovery> present = new ConcurrentHashMap<>();

    private final AtomicReference<@Nullable Question> asked = new AtomicReference<>();
    private volatile boolean closed;

    /** A request to a discovery service. */
    private record Question(ServiceReference<Discovery> mode, CompletableFuture<DiscoveredCluster> answer) {}

    /**
     * Creates a search, which {@link #begin} starts. The consumers are called without holding a lock. A call may still
     * arrive shortly after {@link #close}.
     *
     * @param request the discovery request
     * @param found called once with this search and the settings that contain the discovered founders
     * @param failed called with this search and the reason if the discovery fails
     */
    FoundersSearch(
            BundleContext context,
            DiscoveryRequest request,
            BiConsumer<FoundersSearch, MemberSettings> found,
            BiConsumer<FoundersSearch, Throwable> failed) {
        this.context = context;
        this.request = request;
        this.found = found;
        this.failed = failed;
        this.modes = new ServiceTracker<>(context, filter(context, mode(request.settings())), this);
    }

    /** Returns the name of the configured mode. */
    static String mode(MemberSettings settings) {
        var mode = settings.get(Setting.DISCOVERY_MODE);
        return mode.isEmpty() ? DEFAULT_MODE : mode;
    }

    private static Filter filter(BundleContext context, String mode) {
        try {
            return context.createFilter(String.format(
                    Locale.ROOT,
                    "(&(objectClass=%s)(%s=%s))",
                    Discovery.class.getName(),
                    Discovery.MODE,
                    FilterValue.of(mode)));
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    void begin() {
        modes.open();
    }

    /** Returns whether a discovery service has been asked. */
    boolean hasBegun() {
        return asked.get() != null;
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
        if (closed || asked.get() != null) {
            return;
        }
        var question = new Question(reference, discover(mode));
        if (!asked.compareAndSet(null, question)) {
            question.answer().cancel(false);
            return;
        }
        // Check this after setting `asked`: either removedService() and close() see the question, or we see their
        // change. Do not reorder.
        if (closed || !present.containsKey(reference)) {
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
            found.accept(this, MemberStarter.founding(request.settings(), cluster));
        } else if (failure != null && !(failure instanceof CancellationException)) {
            failed.accept(this, failure);
        }
    }

    @Override
    public void modifiedService(ServiceReference<Discovery> reference, Discovery mode) {}

    /** If the service that was asked disappears, asks another one, or the next one that appears. */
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
        cancel(question);
        present.forEach(this::ask);
    }

    private void cancel(Question question) {
        if (asked.compareAndSet(question, null)) {
            question.answer().cancel(false);
        }
    }

    @Override
    public void close() {
        closed = true;
        modes.close();
        var question = asked.get();
        if (question != null) {
            cancel(question);
        }
    }
}
