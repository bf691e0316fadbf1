// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.launcher.trust.TrustedPaths;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bundles for operators, which no client needs: configurations, the shell and the console. They are started shortly
 * after clients are served, or immediately if a shell is requested.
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

    private final Distribution distribution;
    private final MemberSettings settings;
    private final TrustedPaths trust;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CountDownLatch stopping = new CountDownLatch(1);

    Platform(Distribution distribution, MemberSettings settings, TrustedPaths trust) {
        this.distribution = distribution;
        this.settings = settings;
        this.trust = trust;
    }

    /** Returns the framework properties for these bundles, which write their temporary files to {@code scratch}. */
    Map<String, String> settings(Path scratch) {
        var configurations = settings.get(Setting.CONFIG_DIR);
        var directory = configurations.isEmpty() ? distribution.home().resolve("conf") : Path.of(configurations);
        boolean watched = Files.isDirectory(directory) && isSafe(directory);
        var store = settings.ownDirectory().resolve("config").toAbsolutePath();
        // without a directory, it would watch "load" in the working directory
        var source = watched ? directory.toAbsolutePath() : scratch.resolve("none");
        return Map.ofEntries(
                Map.entry("felix.cm.dir", store.toString()),
                Map.entry("felix.fileinstall.dir", source.toString()),
                // by default, each start creates directories with random names, and tries forever if that fails
                Map.entry("felix.fileinstall.tmpdir", scratch.toString()),
                Map.entry("felix.fileinstall.filter", filter(watched ? unsafeFiles(directory) : List.of())),
                Map.entry("felix.fileinstall.poll", "1000"),
                Map.entry("felix.fileinstall.noInitialDelay", "true"),
                // the files belong to the operator, so do not write them
                Map.entry("felix.fileinstall.enableConfigSave", "false"),
                Map.entry("felix.fileinstall.log.level", "1"));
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

    /** Returns whether a shell is requested. */
    boolean isUrgent() {
        return settings.get(Setting.SHELL)
                || !settings.get(Setting.SHELL_LISTEN).isEmpty();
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
        var thread = new Thread(
                () -> {
                    if (isUrgent()) {
                        startNow(context, location);
                    } else if (!isStoppedWithin(DELAY_MILLIS)) {
                        start(context, location, PAUSE_MILLIS);
                    }
                },
                "kvorum-platform");
        thread.setDaemon(true);
        thread.start();
    }

    /** Cancels a start that is still waiting. */
    void stop() {
        stopping.countDown();
    }

    /** Starts the bundles and returns when they are running. */
    void startNow(BundleContext context, Function<Path, String> location) {
        start(context, location, 0);
    }

    private boolean isStoppedWithin(long millis) {
        try {
            return stopping.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void start(BundleContext context, Function<Path, String> location, long pauseMillis) {
        var bundles = new ArrayList<Bundle>();
        for (var jar : distribution.platform()) {
            try {
                bundles.add(context.installBundle(location.apply(jar)));
            } catch (BundleException | IllegalStateException e) {
                logFailure(jar.getFileName().toString(), e);
            }
        }
        for (var bundle : bundles) {
            if (isStoppedWithin(pauseMillis)) {
                return;
            }
            try {
                if (bundle.adapt(BundleRevision.class).getTypes() != BundleRevision.TYPE_FRAGMENT) {
                    bundle.start(Bundle.START_TRANSIENT);
                }
            } catch (BundleException | IllegalStateException e) {
                logFailure(bundle.getSymbolicName(), e);
            }
        }
        LOG.atDebug().addKeyValue("bundles", bundles.size()).log("platform started");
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
