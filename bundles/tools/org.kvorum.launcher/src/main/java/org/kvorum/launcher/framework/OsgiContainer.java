// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.launcher.plugins.Plugins;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.text.Url;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MarkerFactory;

/** The OSGi framework with the bundles of the distribution. */
public final class OsgiContainer {
    private static final Logger LOG = LoggerFactory.getLogger(OsgiContainer.class);

    /** The bundle that starts the members. */
    private static final String SERVER = "org.kvorum.server";

    /** Ten seconds together, and more if the machine is busy. */
    private static final long ENGINE_POLLS = 200, ENGINE_POLL_NANOS = 50_000_000;

    /** If a start takes longer, check whether threads are missing. */
    private static final long POLL_MILLIS = 5_000;

    private static final int THREADS_LEFT_MIN = 3;

    /** A full garbage collection of a larger heap would delay the start by more than it saves. */
    private static final long FULL_COLLECTION_BYTES_MAX = 48 << 20;

    private final Distribution distribution;
    private final String stamp;
    private final Plugins plugins;
    private final Platform platform;
    private final Path cache;
    private final boolean isolated;
    private final MemberSettings config;
    private final LifecycleListener listener;

    /** Whether clients are served. */
    private final AtomicBoolean ready = new AtomicBoolean();

    /** Starts the platform: operators need it most when a member cannot join its cluster. */
    private Runnable whileNotReady = () -> {};

    private volatile Runnable refused = () -> {};

    /** Whether a component has requested the exit. */
    private final AtomicBoolean exiting = new AtomicBoolean();

    /** Whether the process is exiting, for any reason. */
    private final AtomicBoolean stopping = new AtomicBoolean();

    /**
     * Creates the container without starting it.
     *
     * @param cache the directory for the framework's state, kept between starts
     * @param isolated whether each bundle has its own class loader; this starts more slowly, but allows to replace any
     *     bundle at run time
     */
    public OsgiContainer(
            Distribution distribution,
            Plugins plugins,
            Path cache,
            boolean isolated,
            MemberSettings config,
            LifecycleListener listener)
            throws IOException {
        var superseded = distribution.superseded();
        if (!superseded.isEmpty()) {
            LOG.atWarn()
                    .addKeyValue("jars", superseded)
                    .log("ignoring the older versions of bundles; delete them, because startup is slower, and"
                            + " kvorumctl and kvorumutl may still use them");
        }
        this.distribution = distribution.without(superseded);
        this.stamp = this.distribution.stamp();
        this.plugins = plugins;
        this.platform = new Platform(this.distribution, config, plugins.trust());
        this.cache = cache;
        // The class path may have the older classes.
        this.isolated = isolated || !superseded.isEmpty();
        this.config = config;
        this.listener = listener;
    }

    /**
     * Runs until the framework has stopped.
     *
     * @param ifRefused runs before the process exits, if the member has failed without having served
     * @return whether the process is exiting; {@code false} if a bundle has only stopped the framework
     */
    public boolean run(Runnable ifRefused) throws BundleException, IOException, InterruptedException {
        refused = ifRefused;
        try {
            var framework = start();
            while (!ready.get() && isRunning(framework, POLL_MILLIS)) {
                requireThreads();
                whileNotReady.run();
            }
            framework.waitForStop(0);
        } catch (BundleException | IllegalStateException e) {
            // stopping a framework during its start causes many kinds of exceptions
            if (!stopping.get()) {
                throw e;
            }
        }
        return stopping.get();
    }

    private static boolean isRunning(Framework framework, long waitMillis) throws InterruptedException {
        return framework.waitForStop(waitMillis).getType() == FrameworkEvent.WAIT_TIMEDOUT;
    }

    /**
     * Checks whether the process can still start threads. If it cannot, a part or a library may wait forever for a
     * thread that did not start.
     */
    private static void requireThreads() {
        var end = new Semaphore(0);
        try {
            for (int i = 0; i < THREADS_LEFT_MIN; i++) {
                new Thread(end::acquireUninterruptibly, "kvorum-probe").start();
            }
        } catch (OutOfMemoryError e) {
            throw new IllegalStateException(
                    "the process cannot create the threads it needs, about 60; raise the limit of its user,"
                            + " service or container (ulimit -u, TasksMax, pids.max)",
                    e);
        } finally {
            end.release(THREADS_LEFT_MIN);
        }
    }

    private Framework start() throws BundleException, IOException {
        if (isolated) {
            // service look-ups with this class loader must not find the copies on the class path
            Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());
        }
        var kind = isolated ? "isolated" : "flat";
        // even in the data directory, a cache belongs to one build of the distribution
        var inData = config.ownDirectory().resolve("cache-" + kind + "-" + cache.getFileName());
        var slot = CacheSlot.acquireOrCreate(cache.resolve(kind), inData, plugins.trust());
        if (backsUp()) {
            // Such a start neither takes nor leaves a state: other starts must not find the bundles of the backup.
            slot.invalidate();
        }
        var scratch = slot.emptyTempDirectory();
        ensureTemporaryDirectory(scratch);
        var connector = isolated ? null : connector();
        var framework =
                new org.apache.felix.framework.FrameworkFactory().newFramework(settings(slot, scratch), connector);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(framework, slot), "kvorum-stop"));
        framework.init();
        var context = framework.getBundleContext();
        context.registerService(
                IntConsumer.class, this::exit, FrameworkUtil.asDictionary(Map.of("kvorum.exit", "true")));
        Readiness.watch(context, config.get(Setting.NAME), () -> {
            ready.set(true);
            listener.beforePlatform(context);
            if (listener.waitsForPlatform()) {
                platform.startNow(context, jar -> location(jar, connector));
            } else {
                platform.start(context, jar -> location(jar, connector));
            }
            listener.ready();
        });
        if (!listener.waitsForPlatform()) {
            whileNotReady = () -> platform.start(context, jar -> location(jar, connector));
        }
        context.addBundleListener((SynchronousBundleListener) event -> changed(event, slot));
        context.addBundleListener((SynchronousBundleListener) platform::chooseStore);
        LOG.debug("framework initialized");
        var bundles = installed(context, slot, connector);
        plugins.forget(context);
        plugins.changeOnlyIf(platform::listConfigurations);
        plugins.beforeStart(plugin -> platform.prepareFor(plugin, context, jar -> location(jar, connector)));
        LOG.debug("bundles installed");
        framework.start();
        framework.adapt(FrameworkWiring.class).resolveBundles(bundles);
        LOG.debug("bundles resolved");
        // A member looks for fail points only once, so their plugin must start first. A test must not run without them.
        boolean failPoints = System.getenv("GOFAIL_HTTP") != null || System.getenv("GOFAIL_FAILPOINTS") != null;
        if (failPoints) {
            var refused = plugins.start(context);
            if (!refused.isEmpty()) {
                throw new IOException("cannot start the plugin "
                        + refused.get(0).jar() + ": " + refused.get(0).reason());
            }
        }
        if (platform.mayChangeSettings()) {
            startAll(bundles.stream()
                    .filter(bundle -> !SERVER.equals(bundle.getSymbolicName()))
                    .toList());
            platform.applySettings(context, jar -> location(jar, connector));
        }
        startAll(bundles);
        LOG.debug("bundles started");
        if (!failPoints) {
            plugins.start(context);
        }
        var _ = plugins.warnIfEngineIsMissing(config.get(Setting.STORAGE_ENGINE), context);
        if (!plugins.isPostponed()) {
            requireServices(context);
        }
        plugins.watch(context, stopping::get);
        collectStartupGarbage();

        return framework;
    }

    private static void startAll(List<Bundle> bundles) throws BundleException {
        for (var bundle : bundles) {
            if (bundle.adapt(BundleRevision.class).getTypes() != BundleRevision.TYPE_FRAGMENT) {
                bundle.start(Bundle.START_TRANSIENT);
            }
        }
    }

    private boolean backsUp() {
        return !config.get(Setting.BACKUP_TO).isEmpty();
    }

    /** With data, the member ignores {@code --storage-engine}, except at the first start after a restore. */
    private boolean hasData() {
        var own = config.ownDirectory();
        return !Files.notExists(own.resolve("engine"))
                || (!Files.notExists(own.resolveSibling("snap")) && !Files.isRegularFile(own.resolve("restored")));
    }

    /** Exits the process if the member would wait forever: a wrong name is more likely than a late plugin. */
    private void requireServices(BundleContext context) {
        if (!hasData()) {
            awaitEngineOfPlugin(context);
            require(
                    Setting.STORAGE_ENGINE.flag(),
                    config.get(Setting.STORAGE_ENGINE),
                    provided(context, StorageEngine.class, StorageEngine.NAME),
                    "no bundle provides the engine of --storage-engine; correct the name, or add a plugin");
        }
        if (backsUp()) {
            require(
                    "backup-scheme",
                    Url.parse(config.get(Setting.BACKUP_TO)).scheme(),
                    Stream.concat(
                                    Stream.of("file"),
                                    provided(context, BackupTarget.class, BackupTarget.SCHEME).stream())
                            .sorted()
                            .toList(),
                    "no bundle provides the target type of --backup-to; correct the URL, or add a plugin");
        }
    }

    /** A plugin may register its engine from another thread, or when a reference is satisfied. */
    private void awaitEngineOfPlugin(BundleContext context) {
        boolean hasPlugins = Stream.of(context.getBundles()).anyMatch(Plugins::isPlugin);
        for (int poll = 0; hasPlugins && poll < ENGINE_POLLS && !stopping.get(); poll++) {
            if (provided(context, StorageEngine.class, StorageEngine.NAME)
                    .contains(config.get(Setting.STORAGE_ENGINE))) {
                return;
            }
            LockSupport.parkNanos(ENGINE_POLL_NANOS);
        }
    }

    private void require(String field, String name, List<String> installed, String message) {
        if (!installed.contains(name) && !stopping.get()) {
            LOG.atError()
                    .addMarker(MarkerFactory.getMarker("fatal"))
                    .addKeyValue(field, name)
                    .addKeyValue("installed-" + field + "s", installed)
                    .log(message);
            exit(1);
        }
    }

    /** Returns the values of a property for all services of a type. */
    private static List<String> provided(BundleContext context, Class<?> type, String property) {
        try {
            var found = context.getAllServiceReferences(type.getName(), null);
            return found == null
                    ? List.of()
                    : Stream.of(found)
                            .map(service -> String.valueOf(service.getProperty(property)))
                            .sorted()
                            .toList();
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("there is no filter", e);
        }
    }

    /**
     * Replaces a temporary directory that is not writable, as in a hardened container, or in which others could replace
     * files. Netty unpacks its native libraries there, and so does zstd if it cannot use the framework's cache.
     */
    private void ensureTemporaryDirectory(Path replacement) {
        var directory = Path.of(System.getProperty("java.io.tmpdir"));
        if (!Files.isDirectory(directory)
                || !Files.isWritable(directory)
                || plugins.trust().whyUnsafeForNewFiles(directory).isPresent()) {
            System.setProperty("java.io.tmpdir", replacement.toString());
        }
    }

    /**
     * Moves the objects of the start to the old generation, and returns the memory of its garbage. Otherwise the next
     * three collections would copy them, while the first clients wait.
     */
    private static void collectStartupGarbage() {
        var runtime = Runtime.getRuntime();
        if (runtime.totalMemory() - runtime.freeMemory() <= FULL_COLLECTION_BYTES_MAX) {
            System.gc();
        }
    }

    private FlatConnector connector() throws IOException {
        return new FlatConnector(distribution.all(), HeaderIndex.of(distribution::onClassPath, stamp, cache));
    }

    private Map<String, String> settings(CacheSlot slot, Path scratch) throws IOException {
        var settings = new HashMap<String, String>();
        config.values().forEach((flag, value) -> settings.put("kvorum.config." + flag, value));
        settings.put("kvorum.isolated", String.valueOf(isolated));
        var platformJars = new StringJoiner("/");
        for (var jar : distribution.platform()) {
            platformJars.add(String.valueOf(jar.getFileName()));
        }
        settings.put("kvorum.platform", platformJars.toString());
        settings.put(Constants.FRAMEWORK_STORAGE, slot.storage().toString());
        if (!slot.complete(stamp)) {
            slot.invalidate();
            settings.put(Constants.FRAMEWORK_STORAGE_CLEAN, Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT);
        }
        settings.put("ds.cache.metadata", "true");
        // the slot has its own lock
        settings.put("felix.cache.locking", "false");
        // registering URL handlers with the JDK slows down the start, and URLs here have their own
        settings.put("felix.service.urlhandlers", "false");
        settings.putAll(platform.settings(scratch));
        return settings;
    }

    private List<Bundle> installed(BundleContext context, CacheSlot slot, @Nullable FlatConnector connector)
            throws BundleException, IOException {
        var bundles = new ArrayList<Bundle>();
        // First, so that they stop last: a member that stops still writes its last entries.
        for (var jar : backsUp() ? distribution.backup() : List.<Path>of()) {
            bundles.add(context.installBundle(location(jar, connector)));
        }
        for (var jar : distribution.bundles()) {
            if (connector == null) {
                // The framework's error would not name a corrupt jar.
                HeaderIndex.open(jar).close();
            }
            bundles.add(context.installBundle(location(jar, connector)));
        }
        if (!slot.complete(stamp) && !backsUp()) {
            slot.markComplete(stamp);
        }
        return bundles;
    }

    /**
     * The cache is reused by the next process, which expects only the distribution's bundles, in their own versions.
     * Plugins are removed at each start anyway.
     */
    private static void changed(BundleEvent event, CacheSlot slot) {
        boolean added =
                event.getType() == BundleEvent.INSTALLED && event.getOrigin().getBundleId() != 0;
        if (added || (event.getType() == BundleEvent.UPDATED && !Plugins.isPlugin(event.getBundle()))) {
            slot.invalidate();
        }
    }

    private static String location(Path jar, @Nullable FlatConnector connector) {
        return connector == null ? FlatConnector.reference(jar) : connector.location(jar);
    }

    /** Exits on another thread: the caller may hold locks that the framework needs to stop (deadlock). */
    private void exit(int status) {
        if (!exiting.getAndSet(true)) {
            if (status != 0 && !ready.get()) {
                refused.run();
            }
            new Thread(() -> System.exit(status), "kvorum-exit").start();
        }
    }

    private void logClosing(String message) {
        LOG.atInfo()
                .addKeyValue("name", config.get(Setting.NAME))
                .addKeyValue("data-dir", config.dataDirectory())
                .addKeyValue("advertise-peer-urls", config.get(Setting.INITIAL_ADVERTISE_PEER_URLS))
                .addKeyValue("advertise-client-urls", config.get(Setting.ADVERTISE_CLIENT_URLS))
                .log(message);
    }

    private void stop(Framework framework, CacheSlot slot) {
        stopping.set(true);
        platform.stop();
        // After a failure, its cause must stay the last line.
        var signal = StopSignal.received();
        if (signal.isPresent()) {
            LOG.atInfo().addKeyValue("signal", signal.get().description()).log("received signal; shutting down");
            logClosing("closing etcd server");
        }
        listener.stopping();
        try {
            if (GracefulShutdown.run(framework, GracefulShutdown.timeoutMillis(config.get(Setting.ELECTION_TIMEOUT)))) {
                if (signal.isPresent()) {
                    logClosing("closed etcd server");
                }
                slot.close();
            } else {
                LOG.warn("exiting before everything has stopped");
            }
        } catch (BundleException | IllegalStateException e) {
            LOG.atWarn().setCause(e).log("could not stop the framework");
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("could not release the cache");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
