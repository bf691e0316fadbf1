// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.extension.RequiredExtension;
import org.kvorum.settings.MemberSettings;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds the extension factories to the parts of a member. They come and go with their bundles. Thread-safe. */
final class ExtensionParts implements PartSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExtensionParts.class);

    private final PartSource others;
    private final MemberSettings settings;
    private final Runnable changed;
    private final Consumer<String> removed;
    private final Factories tracker;

    // A tracker shows a service only after its callback, in which the member may already start.
    private final List<MemberExtensionFactory> factories = new CopyOnWriteArrayList<>();

    /**
     * Creates the parts without tracking yet.
     *
     * @param changed called after a factory was registered or modified
     * @param removed called with the name of a factory in use that is unregistered; it must stop the member
     */
    ExtensionParts(
            BundleContext context,
            PartSource others,
            MemberSettings settings,
            Runnable changed,
            Consumer<String> removed) {
        this.others = others;
        this.settings = settings;
        this.changed = changed;
        this.removed = removed;
        this.tracker = new Factories(context);
    }

    void open() {
        tracker.open();
    }

    /** Returns whether the member has all its extensions, and they are ready. */
    boolean isComplete() {
        var now = factories();
        return RequiredExtension.missing(settings, now).isEmpty()
                && now.stream().noneMatch(this::isWaiting);
    }

    private boolean isWaiting(MemberExtensionFactory factory) {
        return factory.isEnabled(settings) && !factory.isReady(settings);
    }

    /** Logs what the member waits for. */
    void warnOfMissing() {
        var now = factories();
        for (var missing : RequiredExtension.missing(settings, now)) {
            LOG.warn("waiting for the bundle {}, which {} needs", missing.bundle(), missing.user());
        }
        now.stream().filter(this::isWaiting).forEach(factory -> factory.warnOfMissing(settings));
    }

    /** Returns the first factory of each name. Two versions of a bundle may be installed. */
    private List<MemberExtensionFactory> factories() {
        var byName = new LinkedHashMap<String, MemberExtensionFactory>();
        factories.forEach(factory -> byName.putIfAbsent(factory.name(), factory));
        return List.copyOf(byName.values());
    }

    @Override
    public <T> T part(Class<T> type) {
        return parts(type).stream().findFirst().orElseGet(() -> others.part(type));
    }

    @Override
    public <T> List<T> parts(Class<T> type) {
        return MemberExtensionFactory.class.isAssignableFrom(type)
                ? factories().stream().filter(type::isInstance).map(type::cast).toList()
                : others.parts(type);
    }

    @Override
    public void close() {
        tracker.close();
    }

    private final class Factories extends ServiceTracker<MemberExtensionFactory, MemberExtensionFactory> {
        Factories(BundleContext bundle) {
            super(bundle, MemberExtensionFactory.class, null);
        }

        @Override
        public @Nullable MemberExtensionFactory addingService(ServiceReference<MemberExtensionFactory> reference) {
            var factory = context.getService(reference);
            // The framework returns null if it could not create the component.
            if (factory != null) {
                factories.add(factory);
                changed.run();
            }
            return factory;
        }

        @Override
        public void modifiedService(
                ServiceReference<MemberExtensionFactory> reference, MemberExtensionFactory factory) {
            changed.run();
        }

        @Override
        public void removedService(ServiceReference<MemberExtensionFactory> reference, MemberExtensionFactory factory) {
            boolean inUse = factories().contains(factory) && factory.isEnabled(settings);
            factories.remove(factory);
            if (inUse) {
                removed.accept(factory.name());
            }
            context.ungetService(reference);
        }
    }
}
