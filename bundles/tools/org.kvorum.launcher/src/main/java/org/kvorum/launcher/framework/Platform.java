// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.launcher.trust.OpenDataDirectory;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.support.ShellSocket;
import org.kvorum.support.trust.GuardedFiles;
import org.kvorum.support.trust.TrustedPaths;
import org.kvorum.text.PortableFiles;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bundles for operators, which no client needs: configurations, the shell and the console. They are started shortly
 * after clients are served, or immediately if a shell or a plugin needs them.
 */
final class Platform {
    private static final Logger LOG = LoggerFactory.getLogger(Platform.class);

    private static final String WATCHED = ".*\\.(cfg|config)";

    /**
     * The delay that leaves the processor to the first requests, which are slow enough until the JVM has compiled their
     * code.
     */
    private static final long DELAY_MILLIS = 5_000;

    /** The delay after each bundle, so that requests meanwhile wait only for the start of one. */
    private static final long PAUSE_MILLIS = 200;

    private static final long POLL_MILLIS = 50;

    private static final List<String> CONFIGURATION =
            List.of("org.apache.felix.configadmin", "org.apache.felix.fileinstall");

    private final Distribution distribution;
    private final MemberSettings settings;
    private final TrustedPaths trust;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CountDownLatch stopping = new CountDownLatch(1);

    /** Whether someone waits for the bundles. */
    private volatile boolean urgent;

    /** Whether the bundles were started. */
    private volatile boolean done;

    /** The files that File Install watches. */
    private volatile ConfigurationFiles files = new ConfigurationFiles(Path.of(""), "");

    /**
     * Whether the directory is given or may exist, but was not accessible at startup. File Install then never watches
     * it.
     */
    private volatile boolean inaccessible;

    private volatile boolean watched;

    /** Replaces a store of configurations that other users can modify. */
    private volatile Path temporaryStore = Path.of("");

    private volatile @Nullable ServerSocketChannel shellSocket;
    private @Nullable ServiceRegistration<?> shellService;

    Platform(Distribution distribution, MemberSettings settings, TrustedPaths trust) {
        this.distribution = distribution;
        this.settings = settings;
        this.trust = trust;
        this.urgent = settings.get(Setting.SHELL);
    }

    /** Returns the framework properties for these bundles, which write their temporary files to {@code scratch}. */
    Map<String, String> settings(Path scratch) {
        var configurations = settings.get(Setting.CONFIG_DIR);
        var directory = configurations.isEmpty() ? distribution.home().resolve("conf") : Path.of(configurations);
        boolean exists = Files.isDirectory(directory);
        inaccessible = !exists && !(configurations.isEmpty() && Files.notExists(directory));
        if (inaccessible) {
            LOG.atWarn()
                    .addKeyValue("directory", directory)
                    .log("the configuration path is not an accessible directory, so no plugin is started; correct"
                            + " --config-dir or its permissions, and restart the process");
        }
        watched = exists && isSafe(directory);
        temporaryStore = scratch.resolve("config");
        // without a directory, it would watch "load" in the working directory
        var source = watched ? directory.toAbsolutePath() : scratch.resolve("none");
        var filter = filter(watched ? unsafeFiles(directory) : List.of());
        files = new ConfigurationFiles(source, filter);
        return Map.ofEntries(
                Map.entry(Constants.FRAMEWORK_BOOTDELEGATION, ConfigurationFiles.SHARED_PACKAGES),
                Map.entry(Constants.FRAMEWORK_BUNDLE_PARENT, Constants.FRAMEWORK_BUNDLE_PARENT_FRAMEWORK),
                // otherwise Felix's shell bundle reads standard input, and stops the framework at its end
                Map.entry("gosh.args", "--nointeractive"),
                // File Install splits this value at commas, before it substitutes the variable
                Map.entry("felix.fileinstall.dir", "${kvorum.fileinstall.dir}"),
                Map.entry("kvorum.fileinstall.dir", literal(source.toString())),
                // by default, each start creates directories with random names, and tries forever if that fails
                Map.entry("felix.fileinstall.tmpdir", literal(scratch.toString())),
                Map.entry("felix.fileinstall.filter", literal(filter)),
                Map.entry("felix.fileinstall.configEncoding", "UTF-8"),
                Map.entry("felix.fileinstall.poll", "1000"),
                // a watch service would not follow a directory that is replaced
                Map.entry("felix.fileinstall.disableNio2", "true"),
                Map.entry("felix.fileinstall.noInitialDelay", "true"),
                // the files belong to the operator, so do not write them
                Map.entry("felix.fileinstall.enableConfigSave", "false"),
                Map.entry("felix.fileinstall.log.level", "1"));
    }

    /** Protects a value from File Install's substitution of variables. */
    private static String literal(String value) {
        return value.replace("\\", "\\\\").replace("{", "\\{").replace("}", "\\}");
    }

    private boolean isSafe(Path path) {
        var unsafe = trust.whyUnsafe(path);
        unsafe.ifPresent(reason -> LOG.atWarn()
                .addKeyValue("path", path)
                .addKeyValue("reason", reason)
                .log("ignoring a configuration path that other users can modify"));
        return unsafe.isEmpty();
    }

    private List<String> unsafeFiles(Path directory) {
        var names = directory.toFile().list();
        return names == null
                ? List.of()
                : Stream.of(names)
                        .filter(name -> name.matches(WATCHED) && !isSafe(directory.resolve(name)))
                        .toList();
    }

    /** Returns the pattern of the files that File Install watches. Jars are left to the plugins. */
    private static String filter(List<String> ignored) {
        var names = ignored.stream().map(Pattern::quote).sorted().collect(Collectors.joining("|"));
        return (names.isEmpty() ? "" : "(?!(" + names + ")$)") + WATCHED;
    }

    /**
     * Starts the bundles on its own thread, after a short delay unless a shell is requested. Only the first call has an
     * effect.
     *
     * @param location returns the install location of a jar
     */
    void start(BundleContext context, Function<Path, String> location) {
        if (started.getAndSet(true)) {
            return;
        }
        if (settings.get(Setting.SHELL_SOCKET)) {
            listen(context);
        }
        var thread = new Thread(
                () -> {
                    if (!isStoppedWithin(DELAY_MILLIS)) {
                        startBundles(context, location);
                    }
                    keepListening(context);
                },
                "kvorum-platform");
        thread.setDaemon(true);
        thread.start();
    }

    /** Offers the socket to the shell bundle. Clients can connect before that bundle has started. */
    private boolean listen(BundleContext context) {
        try {
            var socket = ShellSocket.listen(settings.dataDirectory());
            try (var old = shellSocket) {
                shellSocket = socket;
                if (old != null && shellService != null) {
                    shellService.unregister();
                }
            }
            shellService = context.registerService(
                    ServerSocketChannel.class, socket, FrameworkUtil.asDictionary(Map.of("kvorum.shell", "true")));
            LOG.atInfo().addKeyValue("path", socketPath()).log("serving the shell on a Unix socket");
            return true;
        } catch (IOException | UnsupportedOperationException | IllegalStateException e) {
            if (stopping.getCount() > 0) {
                LOG.atWarn()
                        .addKeyValue("error", e)
                        .log("cannot open the shell socket; the member continues without it");
            }
            return false;
        }
    }

    /**
     * Opens the socket again after a repair has replaced a lost data directory. Disconnects the clients that the shell
     * bundle will not serve. One poll without that bundle may only have met its update.
     */
    private void keepListening(BundleContext context) {
        try {
            int unserved = 0;
            for (boolean open = shellSocket != null; open && !stopping.await(2, TimeUnit.SECONDS); ) {
                if (Files.isDirectory(settings.ownDirectory()) && Files.notExists(socketPath())) {
                    open = listen(context);
                }
                unserved = isShellServed() ? 0 : unserved + 1;
                if (unserved > 1) {
                    disconnectShellClients();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isShellServed() {
        try {
            return shellService != null && shellService.getReference().getUsingBundles() != null;
        } catch (IllegalStateException frameworkStopped) {
            return false;
        }
    }

    private void disconnectShellClients() {
        var socket = Objects.requireNonNull(shellSocket);
        try {
            for (var client = socket.accept(); client != null; client = socket.accept()) {
                client.close();
                LOG.warn(
                        "refused a shell client, because the bundle org.kvorum.shell or one that it needs is not active");
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("failed to refuse a shell client");
        }
    }

    private Path socketPath() {
        return settings.dataDirectory().resolve(ShellSocket.PATH);
    }

    private Path configurationStore() {
        return settings.ownDirectory().resolve("config");
    }

    /**
     * Chooses the store of Configuration Admin when that bundle starts. A configuration can install code, so other
     * users must not be able to write one. An earlier check would not do: they could still create a missing directory.
     */
    void chooseStore(BundleEvent event) {
        if (event.getType() != BundleEvent.STARTING
                || !CONFIGURATION.get(0).equals(event.getBundle().getSymbolicName())) {
            return;
        }
        var store = configurationStore().toAbsolutePath();
        var rule = trust.forData();
        var unsafe = rule.whyUnsafeForNewFiles(store);
        if (unsafe.isEmpty()) {
            try {
                // Configuration Admin would let all users read it, and the data directory too if that is still missing.
                Files.createDirectories(store, PortableFiles.privateDirectory(store));
            } catch (IOException e) {
                LOG.atDebug().setCause(e).log("failed to create the directory for configurations");
            }
            unsafe = rule.whyTreeIsUnsafe(store);
        }
        unsafe.ifPresent(reason -> LOG.atWarn()
                .addKeyValue("path", store)
                .addKeyValue("reason", reason)
                .addKeyValue("hint", OpenDataDirectory.advice(settings))
                .log("ignoring the stored configurations, because other users can modify them; 'config set' lasts"
                        + " only until the process exits"));
        // The framework falls back to system properties.
        System.setProperty("felix.cm.dir", (unsafe.isEmpty() ? store : temporaryStore).toString());
    }

    /** Cancels a start that is still waiting, and removes the socket. */
    void stop() {
        stopping.countDown();
        try (var socket = shellSocket) {
            if (socket != null) {
                GuardedFiles.delete(socketPath());
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("failed to remove the shell socket");
        }
    }

    /** Starts the bundles and returns when they are running. */
    void startNow(BundleContext context, Function<Path, String> location) {
        urgent = true;
        startBundles(context, location);
    }

    /** Looks for the files that {@link #prepareFor} applies, and returns whether they are known. */
    boolean listConfigurations() {
        return watched ? files.list() : !inaccessible;
    }

    /** Starts the bundles that a plugin needs, and returns when Configuration Admin has all configurations. */
    void prepareFor(Bundle plugin, BundleContext context, Function<Path, String> location) {
        startIfNeededBy(plugin, context, location);
        loadConfigurations(context, location);
    }

    private void loadConfigurations(BundleContext context, Function<Path, String> location) {
        var changed = files.changed();
        if (!done && (!changed.isEmpty() || hasStoredConfigurations())) {
            // These two need no member, which may be waiting for a plugin.
            startOnly(CONFIGURATION, context, location);
        }
        ConfigurationFiles.apply(changed, context);
    }

    private boolean hasStoredConfigurations() {
        var stored = configurationStore().toFile().list();
        return stored != null && stored.length > 0;
    }

    private void startOnly(List<String> names, BundleContext context, Function<Path, String> location) {
        install(context, location).stream()
                .filter(bundle -> names.contains(String.valueOf(bundle.getSymbolicName())))
                .forEach(this::startBundle);
    }

    /** Returns whether a configuration may change the settings of the member. Loads no class of the platform. */
    boolean mayChangeSettings() {
        return hasStoredConfigurations() || (watched && files.hasFileOf(ConfigurationFiles.MEMBER_FACTORY));
    }

    /** Returns when the member has the settings of its configuration. Call this before the member can start. */
    void applySettings(BundleContext context, Function<Path, String> location) {
        var _ = listConfigurations();
        loadConfigurations(context, location);
        startOnly(List.of("org.kvorum.configadmin"), context, location);
    }

    /** Starts the bundles if a plugin imports one of their packages, or lacks a package that they may have. */
    private void startIfNeededBy(Bundle plugin, BundleContext context, Function<Path, String> location) {
        if (done) {
            return;
        }
        context.getBundle(0).adapt(FrameworkWiring.class).resolveBundles(List.of(plugin));
        var wiring = plugin.adapt(BundleWiring.class);
        var locations = distribution.platform().stream().map(location).toList();
        if (wiring == null
                || wiring.getRequiredWires(null).stream()
                        .anyMatch(wire -> locations.contains(
                                wire.getProvider().getBundle().getLocation()))) {
            startNow(context, location);
        }
    }

    /** Waits, unless the start is or becomes urgent. */
    private boolean isStoppedWithin(long millis) {
        try {
            for (long left = millis; left > 0 && !urgent && !hasShellClient(); left -= POLL_MILLIS) {
                if (stopping.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    break;
                }
            }
            return stopping.getCount() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private boolean hasShellClient() {
        var socket = shellSocket;
        if (socket == null) {
            return false;
        }
        try (var selector = Selector.open()) {
            socket.register(selector, SelectionKey.OP_ACCEPT);
            if (selector.selectNow() > 0) {
                urgent = true;
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("failed to poll the shell socket");
        }
        return urgent;
    }

    private synchronized void startBundles(BundleContext context, Function<Path, String> location) {
        if (done) {
            return;
        }
        var bundles = install(context, location);
        for (var bundle : bundles) {
            if (isStoppedWithin(PAUSE_MILLIS)) {
                return;
            }
            startBundle(bundle);
        }
        done = true;
        LOG.atDebug().addKeyValue("bundles", bundles.size()).log("platform started");
    }

    private List<Bundle> install(BundleContext context, Function<Path, String> location) {
        var bundles = new ArrayList<Bundle>();
        for (var jar : distribution.platform()) {
            try {
                bundles.add(context.installBundle(location.apply(jar)));
            } catch (BundleException | IllegalStateException e) {
                logFailure(jar.getFileName().toString(), e);
            }
        }
        return bundles;
    }

    private void startBundle(Bundle bundle) {
        boolean first = CONFIGURATION.get(0).equals(bundle.getSymbolicName()) && bundle.getState() != Bundle.ACTIVE;
        try {
            if (bundle.adapt(BundleRevision.class).getTypes() != BundleRevision.TYPE_FRAGMENT) {
                bundle.start(Bundle.START_TRANSIENT);
            }
            if (first && watched) {
                files.deleteObsolete(bundle.getBundleContext());
            }
        } catch (BundleException | IllegalStateException e) {
            logFailure(bundle.getSymbolicName(), e);
        }
    }

    /** Logs a failure, unless the framework is stopping, which makes starts fail. */
    private void logFailure(String bundle, Exception failure) {
        if (stopping.getCount() > 0) {
            LOG.atWarn()
                    .addKeyValue("bundle", bundle)
                    .addKeyValue("error", failure.getMessage())
                    .log("could not start a platform bundle");
        }
    }
}
