// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.backup.store.BackupTarget;
import org.kvorum.text.Url;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds to the parts of a member those of its backup, which come and go with their bundles: the factory, and the
 * targets. Tracks nothing without {@code --backup-to}. Thread-safe.
 */
final class BackupParts implements PartSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupParts.class);

    private final BundleContext context;
    private final PartSource others;

    /** Empty if the member has no backup. */
    private final String scheme;

    private final Runnable added;
    private final Runnable factoryRemoved;

    // A tracker shows a service only after its callback, in which the member may already start.
    private final List<BackupFactory> factories = new CopyOnWriteArrayList<>();
    private final List<TrackedTarget> targets = new CopyOnWriteArrayList<>();
    private final List<ServiceTracker<?, ?>> trackers = new CopyOnWriteArrayList<>();

    /**
     * Creates the parts without tracking yet.
     *
     * @param url the value of {@code --backup-to}
     * @param added called after a factory or a target has come
     * @param factoryRemoved called when the factory in use goes; it must stop the member
     */
    BackupParts(BundleContext context, PartSource others, String url, Runnable added, Runnable factoryRemoved) {
        this.context = context;
        this.others = others;
        this.scheme = url.isEmpty() ? "" : Url.parse(url).scheme();
        this.added = added;
        this.factoryRemoved = factoryRemoved;
    }

    void open() {
        if (!scheme.isEmpty()) {
            trackers.add(new Factories(context));
            trackers.add(new Targets(context));
            trackers.forEach(ServiceTracker::open);
        }
    }

    /** Returns whether the member can start, as far as its backup is concerned. */
    boolean isComplete() {
        return scheme.isEmpty() || (!factories.isEmpty() && schemes().contains(scheme));
    }

    private List<String> schemes() {
        return targets.stream().map(TrackedTarget::scheme).sorted().toList();
    }

    /** Logs what the member waits for. */
    void warnOfMissing() {
        LOG.atWarn()
                .addKeyValue("backup-scheme", scheme)
                .addKeyValue("installed-backup-schemes", schemes())
                .log(
                        factories.isEmpty()
                                ? "waiting for the bundle org.kvorum.backup, which --backup-to requires"
                                : "waiting for a bundle that provides the target type of --backup-to");
    }

    @Override
    public <T> T part(Class<T> port) {
        return parts(port).stream().findFirst().orElseGet(() -> others.part(port));
    }

    @Override
    public <T> List<T> parts(Class<T> port) {
        List<?> found =
                port == BackupFactory.class ? factories : port == BackupTarget.class ? targets : others.parts(port);
        return found.stream().map(port::cast).toList();
    }

    @Override
    public void close() {
        trackers.forEach(ServiceTracker::close);
    }

    private final class Factories extends ServiceTracker<BackupFactory, BackupFactory> {
        Factories(BundleContext bundle) {
            super(bundle, BackupFactory.class, null);
        }

        @Override
        public @Nullable BackupFactory addingService(ServiceReference<BackupFactory> reference) {
            var factory = context.getService(reference);
            // The framework returns null if it could not create the component.
            if (factory != null) {
                factories.add(factory);
                added.run();
            }
            return factory;
        }

        @Override
        public void removedService(ServiceReference<BackupFactory> reference, BackupFactory factory) {
            boolean inUse = factories.indexOf(factory) == 0;
            factories.remove(factory);
            if (inUse) {
                factoryRemoved.run();
            }
            context.ungetService(reference);
        }
    }

    private final class Targets extends ServiceTracker<BackupTarget, TrackedTarget> {
        Targets(BundleContext bundle) {
            super(bundle, BackupTarget.class, null);
        }

        @Override
        public TrackedTarget addingService(ServiceReference<BackupTarget> reference) {
            var target = new TrackedTarget(context, reference);
            targets.add(target);
            added.run();
            return target;
        }

        @Override
        public void removedService(ServiceReference<BackupTarget> reference, TrackedTarget target) {
            targets.remove(target);
            target.close();
        }
    }
}
