// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.apache.felix.framework.FrameworkFactory;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.util.tracker.ServiceTracker;

/**
 * A Felix framework with the distribution's bundles, each with its own class loader, and with the launcher's additions:
 * settings as properties, and a service for ending the process. Here that service only records the exit status.
 */
final class KvorumFramework implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String READY = "org.kvorum.api.rpc.ClientEndpointReady";

    private final Seat seat;
    private final Framework framework;
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();

    private final ServerSocketChannel shellSocket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);

    private KvorumFramework(Seat seat, Framework framework) throws IOException {
        this.seat = seat;
        this.framework = framework;
    }

    /** Starts a framework and all bundles except the named ones; does not wait until clients are served. */
    static KvorumFramework start(Seat seat, String... without) throws BundleException, IOException {
        Files.createDirectories(seat.directory());
        // the logging fragment can be configured only by system properties, which it reads at the first use
        System.setProperty("kvorum.log.outputs", logFile(seat).toString());
        var thread = Thread.currentThread();
        var loader = thread.getContextClassLoader();
        // service look-ups with this class loader must not find the services of the tests
        thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try {
            var framework = new FrameworkFactory().newFramework(settings(seat));
            var started = new KvorumFramework(seat, framework);
            started.begin(Set.of(without));
            return started;
        } finally {
            thread.setContextClassLoader(loader);
        }
    }

    private static Map<String, String> settings(Seat seat) {
        var settings = new HashMap<>(seat.properties());
        settings.put(
                Constants.FRAMEWORK_STORAGE,
                seat.directory().resolve("framework").toString());
        settings.put(Constants.FRAMEWORK_STORAGE_CLEAN, Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT);
        settings.put("felix.cm.dir", seat.directory().resolve("config").toString());
        settings.put("felix.fileinstall.dir", seat.directory().resolve("conf").toString());
        settings.put("gosh.args", "--nointeractive");
        settings.put("felix.fileinstall.poll", "100");
        settings.put("felix.fileinstall.noInitialDelay", "true");
        // as in the launcher: File Install would rewrite each file, and could meanwhile read it as an empty one
        settings.put("felix.fileinstall.enableConfigSave", "false");
        // do not load missing classes from the test class path
        settings.put("felix.bootdelegation.implicit", "false");
        settings.put("felix.service.urlhandlers", "false");
        return settings;
    }

    private void begin(Set<String> without) throws BundleException {
        framework.init();
        context()
                .registerService(
                        IntConsumer.class, exit::complete, FrameworkUtil.asDictionary(Map.of("kvorum.exit", "true")));
        var bundles = new ArrayList<Bundle>();
        for (var jar : Distribution.bundles()) {
            if (!without.contains(Distribution.symbolicName(jar))) {
                bundles.add(install(jar));
            }
        }
        framework.start();
        assertThat(framework.adapt(FrameworkWiring.class).resolveBundles(bundles))
                .isTrue();
        for (var bundle : bundles) {
            if (bundle.adapt(BundleRevision.class).getTypes() != BundleRevision.TYPE_FRAGMENT) {
                bundle.start();
            }
        }
    }

    /** Starts the platform bundles, except the terminal, as the launcher does after clients are served. */
    void startPlatform() throws BundleException, IOException {
        Files.createDirectories(configurations());
        var socket = seat.dataDir().resolve("member/kvorum/shell/socket");
        Files.createDirectories(socket.getParent());
        Files.deleteIfExists(socket);
        shellSocket.bind(UnixDomainSocketAddress.of(socket)).configureBlocking(false);
        context()
                .registerService(
                        ServerSocketChannel.class,
                        shellSocket,
                        FrameworkUtil.asDictionary(Map.of("kvorum.shell", "true")));
        var bundles = new ArrayList<Bundle>();
        bundles.add(install(Distribution.gogoShell()));
        for (var jar : Distribution.platform()) {
            bundles.add(install(jar));
        }
        for (var bundle : bundles) {
            if (!bundle.getSymbolicName().endsWith(".jline")) {
                bundle.start();
            }
        }
    }

    /** Returns the directory for configuration files. */
    Path configurations() {
        return seat.directory().resolve("conf");
    }

    /** Returns the number of members that serve clients. */
    int ready() throws InvalidSyntaxException {
        var ready = context().getAllServiceReferences(READY, null);
        return ready == null ? 0 : ready.length;
    }

    /** Installs a jar without copying it. */
    Bundle install(Path jar) throws BundleException {
        return context().installBundle("reference:" + jar.toUri());
    }

    BundleContext context() {
        return framework.getBundleContext();
    }

    /** Returns the bundle with the symbolic name. */
    Bundle bundle(String symbolicName) {
        for (var bundle : context().getBundles()) {
            if (symbolicName.equals(bundle.getSymbolicName())) {
                return bundle;
            }
        }
        throw new IllegalArgumentException("no bundle " + symbolicName);
    }

    /** Waits until clients are served. */
    KvorumFramework awaitReady() throws InterruptedException {
        assertThat(awaitService(READY, TIMEOUT))
                .as("%s serves clients; its log: %s", seat.name(), logFile(seat))
                .isTrue();
        return this;
    }

    boolean isReady() {
        return context().getServiceReference(READY) != null;
    }

    /** Waits for a service by its class name, because the test's class is a different one. */
    boolean awaitService(String type, Duration timeout) throws InterruptedException {
        var tracker = new ServiceTracker<>(context(), type, null);
        tracker.open(true);
        try {
            return tracker.waitForService(timeout.toMillis()) != null;
        } finally {
            tracker.close();
        }
    }

    /** Refreshes updated or uninstalled bundles and all bundles wired to them; returns when that is done. */
    void refresh(Bundle... bundles) throws Exception {
        var done = new CompletableFuture<Integer>();
        framework
                .adapt(FrameworkWiring.class)
                .refreshBundles(List.of(bundles), event -> done.complete(event.getType()));
        assertThat(done.get()).isEqualTo(FrameworkEvent.PACKAGES_REFRESHED);
    }

    /** Completes with the exit status when a component wants to end the process. */
    CompletableFuture<Integer> exit() {
        return exit;
    }

    List<String> log() throws IOException {
        return Files.exists(logFile(seat)) ? Files.readAllLines(logFile(seat)) : List.of();
    }

    private static Path logFile(Seat seat) {
        return seat.directory().resolve("log");
    }

    Seat seat() {
        return seat;
    }

    @Override
    public void close() throws BundleException, IOException {
        framework.stop();
        try (shellSocket) {
            assertThat(framework.waitForStop(TIMEOUT.toMillis()).getType())
                    .as("how the framework of %s ended", seat.name())
                    .isEqualTo(FrameworkEvent.STOPPED);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
