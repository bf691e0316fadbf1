// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.member.StartException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Tracer;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Uninterruptible;
import org.kvorum.server.MemberStart;
import org.kvorum.server.RunningMember;
import org.kvorum.server.cluster.RemovedException;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.state.EngineRecord;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.DiscoveryException;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.support.MemberServiceTracker;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * Runs one member in the OSGi framework. Starts it when its storage engine and its extensions are available, and for
 * the first start its discovery mode. Registers it as a service when it is ready.
 *
 * <p>The framework calls this class on threads of any bundle, so the data is used only through {@link Uninterruptible}.
 */
final class MemberRun implements AutoCloseable, ServiceTrackerCustomizer<StorageEngine, StorageEngine> {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRun.class);
    /** Marks the log line as the reason why the process exits. */
    private static final Marker FATAL = MarkerFactory.getMarker("fatal");

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int FAILED = 1;

    private final BundleContext context;
    private final ExtensionParts parts;
    private final IntConsumer exit;
    private final Disk disk;
    private final ServiceTracker<StorageEngine, StorageEngine> engines;

    /** The tracker shows an engine only after its callback, in which the member may already start. */
    private final List<StorageEngine> installed = new CopyOnWriteArrayList<>();

    private final MetricsRelay metrics = new MetricsRelay();
    private final MemberServiceTracker<Metrics> registries;
    private final MemberServiceTracker<Tracer> tracers;
    private volatile @Nullable Tracer tracer;
    private final EventLoop watchdog;

    /**
     * Held while the member stops, so that a concurrent second call also returns only after the stop. Always acquired
     * before {@link #lock}.
     */
    private final Object stopping = new Object();

    private final Object lock = new Object();
    private volatile MemberSettings config;
    private volatile @Nullable TrackedDiscovery search;
    /** The engine of the last start. */
    private String inUse = "";

    private @Nullable MemberStart started;
    private @Nullable ServiceRegistration<KvorumMember> registration;

    private volatile boolean removed;

    /**
     * Whether {@link #close} was called. If not, a removed engine is the reason why the member stops, and is logged.
     */
    private volatile boolean closing;

    /** Whether the data directory cannot be read. This is reported once, not for each engine. */
    private boolean refused;

    private MemberRun(BundleContext context, PartSource parts, MemberSettings config, IntConsumer exit) {
        this.context = context;
        this.parts = new ExtensionParts(context, parts, config, this::offerEngines, this::extensionRemoved);
        this.config = config;
        this.exit = exit;
        this.disk = parts.part(Environment.class).disk();
        this.watchdog = parts.part(Environment.class).newEventLoop("kvorum-start", this::broken);
        this.engines = new ServiceTracker<>(context, StorageEngine.class, this);
        this.registries = new MemberServiceTracker<>(context, Metrics.class, name(), metrics::setTarget);
        this.tracers = new MemberServiceTracker<>(context, Tracer.class, name(), now -> tracer = now);
    }

    /**
     * Starts to wait for the storage engine.
     *
     * @param exit called with an exit status if the member fails or is removed from its cluster
     */
    static MemberRun begin(BundleContext context, PartSource parts, MemberSettings config, IntConsumer exit) {
        var run = new MemberRun(context, parts, config, exit);
        new ContainerCaches(context::getProperty).warn(config);
        run.registries.open();
        run.tracers.open();
        run.parts.open();
        run.engines.open();
        run.watchdog.schedule(TIMEOUT, run::reportMissing);
        return run;
    }

    private String name() {
        return config.get(Setting.NAME);
    }

    /** Transfers the leadership, because the process is about to exit. Blocks. */
    void stepDown() {
        running().ifPresent(RunningMember::stepDown);
    }

    private Optional<RunningMember> running() {
        synchronized (lock) {
            return started == null ? Optional.empty() : started.running();
        }
    }

    /** Applies new settings to the running member. */
    void reconfigure(MemberSettings next) {
        synchronized (lock) {
            config = next;
            if (started != null) {
                started.reconfigure(next);
            }
        }
    }

    @Override
    public @Nullable StorageEngine addingService(ServiceReference<StorageEngine> reference) {
        var engine = context.getService(reference);
        // The framework returns null if it could not create the component.
        if (engine != null) {
            installed.add(engine);
            offer(engine);
        }
        return engine;
    }

    private void offer(StorageEngine engine) {
        synchronized (lock) {
            if (started == null && !refused && !closing && parts.isComplete() && isWanted(engine)) {
                inUse = engine.name();
                var complete = MemberParts.of(parts, engine, this::engines, metrics, () -> tracer);
                follow(Uninterruptible.call(() -> MemberStart.begin(complete, config, this::discover, this::broken)));
            }
        }
    }

    /** Registers the member when it is ready. Called under {@code lock}. */
    private void follow(MemberStart start) {
        started = start;
        var _ = start.ready().whenComplete((member, failure) -> {
            if (failure == null) {
                watchdog.execute(() -> register(start, member));
            } else {
                notStarted(Futures.unwrap(failure));
            }
        });
    }

    /** Starts the member again, for its recovery, unless it was stopped meanwhile. */
    private void restart() {
        synchronized (stopping) {
            MemberStart old;
            synchronized (lock) {
                old = started;
            }
            if (old != null) {
                stop();
                synchronized (lock) {
                    if (started == null && !closing) {
                        follow(Uninterruptible.call(old::restart));
                    }
                }
            }
        }
    }

    /** Returns whether this engine holds the data, or is configured for a first start. */
    private boolean isWanted(StorageEngine engine) {
        try {
            return Uninterruptible.call(() -> EngineRecord.engineOf(disk, config))
                    .equals(engine.name());
        } catch (StartException e) {
            refused = true;
            failed(e);
            return false;
        }
    }

    private List<StorageEngine> engines() {
        return List.copyOf(installed);
    }

    private String engineInUse() {
        synchronized (lock) {
            return running()
                    .map(member ->
                            Uninterruptible.call(member.maintenance()::storage).engine())
                    .orElse(inUse);
        }
    }

    @Override
    public void modifiedService(ServiceReference<StorageEngine> reference, StorageEngine engine) {}

    @Override
    public void removedService(ServiceReference<StorageEngine> reference, StorageEngine engine) {
        installed.remove(engine);
        if (engine.name().equals(engineInUse())) {
            if (stop() && !isEnding()) {
                LOG.atWarn()
                        .addKeyValue("storage-engine", engine.name())
                        .log("the member stopped because the bundle of its storage engine stopped; it restarts when the"
                                + " bundle is active again");
            }
            // Another version of the engine may have been installed before this one was removed.
            offerEngines();
        }
        context.ungetService(reference);
    }

    private void offerEngines() {
        engines().forEach(this::offer);
    }

    /** A framework that stops may stop the bundle of a part before this one. */
    private boolean isEnding() {
        return closing || isStopping(context);
    }

    /** Returns whether the whole framework stops. */
    static boolean isStopping(BundleContext context) {
        var framework = context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION);
        return framework != null && framework.getState() == Bundle.STOPPING;
    }

    private void extensionRemoved(String name) {
        if (stop() && !isEnding()) {
            LOG.atWarn()
                    .addKeyValue("extension", name)
                    .log(
                            "the bundle of an extension has stopped, and so has the member; it starts again when the bundle is back");
        }
        offerEngines();
    }

    private CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request) {
        var searching = new TrackedDiscovery(context, request);
        search = searching;
        return searching.begin();
    }

    private void notStarted(Throwable reason) {
        if (reason instanceof StartException
                || reason instanceof StorageException
                || reason instanceof DiscoveryException) {
            failed(reason);
        } else if (!(reason instanceof CancellationException)) {
            // A storage engine may be a plugin and throw anything, for example because a class is missing.
            broken(reason);
        }
    }

    private void failed(Throwable reason) {
        // the two lines of etcd for any failed start, also without discovery
        LOG.atError().addKeyValue("error", reason.getMessage()).log("bootstrap failed");
        LOG.atError().addMarker(FATAL).addKeyValue("error", reason.getMessage()).log("discovery failed");
        exit.accept(FAILED);
    }

    /** Call without {@code lock}: a service listener may block on a thread that waits for it (deadlock). */
    private void register(MemberStart running, KvorumMember member) {
        if (!isStarted(running)) {
            return;
        }
        var registered = context.registerService(
                KvorumMember.class, member, FrameworkUtil.asDictionary(Map.of(KvorumMember.NAME, name())));
        synchronized (lock) {
            if (running.equals(started)) {
                registration = registered;
                return;
            }
        }
        // The member has stopped in the meantime.
        registered.unregister();
    }

    private boolean isStarted(MemberStart running) {
        synchronized (lock) {
            return running.equals(started);
        }
    }

    private void reportMissing() {
        var names = installed.stream().map(StorageEngine::name).sorted().toList();
        synchronized (lock) {
            var searching = search;
            if (searching != null && !searching.hasBegun()) {
                LOG.atWarn()
                        .addKeyValue("discovery-mode", TrackedDiscovery.mode(config.get(Setting.DISCOVERY_MODE)))
                        .log("waiting for a bundle that provides the discovery mode");
            } else if (started == null && !closing && !parts.isComplete()) {
                parts.warnOfMissing();
            } else if (started == null && !closing) {
                EngineRecord.warnOfMissing(disk, config, names);
            }
        }
    }

    private void broken(Throwable cause) {
        if (cause instanceof RestartException) {
            watchdog.execute(this::restart);
            return;
        }
        if (cause instanceof RemovedException) {
            removed = true;
            logRemoval();
            exit.accept(0);
            return;
        }
        var event = LOG.atError().addMarker(FATAL).setCause(cause);
        var hint = OutOfMemoryHints.hint(cause);
        if (hint != null) {
            event = event.addKeyValue("hint", hint);
        }
        event.log("stopping the member after a fatal error");
        exit.accept(FAILED);
    }

    private void logRemoval() {
        LOG.atWarn().addKeyValue("error", new RemovedException().getMessage()).log("server error");
        LOG.atWarn()
                .addKeyValue("data-dir", config.get(Setting.DATA_DIR))
                .log("data-dir used by this member must be removed");
    }

    /** Stops the member, or waits until another thread has stopped it. Returns whether a member was running. */
    private boolean stop() {
        synchronized (stopping) {
            MemberStart start;
            ServiceRegistration<KvorumMember> registered;
            synchronized (lock) {
                start = started;
                registered = registration;
                search = null;
                started = null;
                registration = null;
            }
            if (start == null) {
                return false;
            }
            boolean wasRunning = start.running().isPresent();
            // First, because closing the client ports takes time.
            Uninterruptible.run(start::stepDown);
            if (registered != null) {
                registered.unregister();
            }
            Uninterruptible.run(start::close);
            return wasRunning;
        }
    }

    /** Stops the member. */
    @Override
    public void close() {
        closing = true;
        engines.close();
        stop();
        parts.close();
        registries.close();
        tracers.close();
        watchdog.close();
        if (removed) {
            // Log it again, so that the reason is at the end of the log.
            logRemoval();
        }
    }
}
