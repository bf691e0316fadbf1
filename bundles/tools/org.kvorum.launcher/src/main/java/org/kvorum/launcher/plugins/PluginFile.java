// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.plugins;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kvorum.support.trust.TrustedPaths;
import org.kvorum.text.ErrorText;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * A jar in a plugin directory, and its bundle. Each method logs what has happened. The framework gets a copy, so the
 * jar may be replaced while its bundle is running.
 */
final class PluginFile {
    private static final Logger LOG = LoggerFactory.getLogger(PluginFile.class);

    /** The last one in a message of the resolver is the cause of the others. */
    private static final Pattern PACKAGE = Pattern.compile(
            "(?s).*missing requirement [^;]*; (?:\\(&)?\\(osgi\\.wiring\\.package=([^)]+)\\)(?:\\(version>=([^)]+)\\))?");

    /** How long other plugins wait for the code of this one. It may still start later. */
    private static final long TIMEOUT_MILLIS = 10_000;

    private static final String REPLACE = "replace the jar, or delete it";

    private final Path jar;
    private final TrustedPaths trust;

    /** While it stops, every plugin fails to start. That says nothing about the plugin, and is not reported. */
    private final Bundle framework;

    /** Why the file was not installed. The bundle of an earlier file may still run. */
    private volatile String refusal = "";

    /** Why the bundle does not start. */
    private volatile String failure = "";

    private volatile @Nullable Bundle bundle;

    /** The thread that has started the bundle last. */
    private @Nullable Thread starter;

    PluginFile(Path jar, TrustedPaths trust, Bundle framework) {
        this.jar = jar;
        this.framework = framework;
        this.trust = trust;
    }

    /** Returns a text that changes with the content of a file, and with the users who can change it. */
    static String stamp(Path jar, TrustedPaths trust) {
        try {
            var facts = Files.readAttributes(jar, BasicFileAttributes.class);
            return facts.lastModifiedTime() + " " + facts.size() + " " + facts.fileKey() + " " + whyUnsafe(jar, trust);
        } catch (IOException e) {
            return ErrorText.of(e);
        }
    }

    private static Optional<String> whyUnsafe(Path jar, TrustedPaths trust) {
        var ofDirectory = trust.whyUnsafe(jar.resolveSibling(""));
        return ofDirectory.isPresent() ? ofDirectory : trust.whyUnsafe(jar);
    }

    /** Returns why the current file does not run; empty if it does, or if an operator has stopped it. */
    String problem() {
        return isStopping() ? "" : refusal.isEmpty() ? failure : refusal;
    }

    private boolean isStopping() {
        return framework.getState() != Bundle.ACTIVE;
    }

    boolean isStarting() {
        return starter != null && starter.isAlive();
    }

    /** Returns the bundle, unless there is none or an operator has uninstalled it. */
    Optional<Bundle> bundle() {
        return bundle == null || bundle.getState() == Bundle.UNINSTALLED ? Optional.empty() : Optional.of(bundle);
    }

    boolean isRefused() {
        return !refusal.isEmpty();
    }

    boolean hasFailed() {
        return !failure.isEmpty();
    }

    boolean isActive() {
        return bundle != null && bundle.getState() == Bundle.ACTIVE;
    }

    /**
     * Installs the file, or updates the bundle with it; returns whether that has worked. Does not start the bundle.
     *
     * @param changed whether the file is new; otherwise an unchanged rejection is not logged again
     */
    boolean load(BundleContext context, boolean changed) {
        if (!Files.exists(jar)) {
            return refuse("it is a link to a missing file", "delete the link, or correct it", changed);
        }
        if (!interruptStart()) {
            return refuse("the previous version does not stop", "restart the process", changed);
        }
        var unsafe = whyUnsafe(jar, trust);
        if (unsafe.isPresent()) {
            return refuse(unsafe.get(), "plugins must be writable only by root and the member's user", changed);
        }
        // check first, because an update stops the running version
        try (var file = new JarFile(jar.toFile())) {
            var manifest = file.getManifest();
            if (manifest == null || manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME) == null) {
                return refuse(
                        "not a bundle: its manifest has no Bundle-SymbolicName",
                        "build the jar with bnd, which writes that header",
                        changed);
            }
            if (manifest.getMainAttributes().getValue(Constants.FRAGMENT_HOST) != null) {
                return refuse(
                        "it is a fragment, which cannot be attached to a running bundle",
                        "put it into bundle/ of the distribution, and restart the process",
                        changed);
            }
        } catch (IOException e) {
            return refuse(
                    "not a readable jar: " + (e instanceof NoSuchFileException ? "no such file" : e.getMessage()),
                    "copy the complete jar again, or delete the file",
                    changed);
        }
        try (var content = Files.newInputStream(jar)) {
            var old = bundle().orElse(null);
            if (old == null) {
                bundle = context.installBundle(jar.toUri().toString(), content);
                about(bundle).log("installed plugin");
            } else {
                var before = old.getVersion();
                old.stop(Bundle.STOP_TRANSIENT);
                old.update(content);
                about(old).addKeyValue("previous-version", before).log("updated plugin");
            }
        } catch (BundleException | IOException e) {
            boolean twin =
                    e instanceof BundleException refused && refused.getType() == BundleException.DUPLICATE_BUNDLE_ERROR;
            return refuse(
                    reason(e), twin ? "this bundle is already installed: delete one of its jars" : REPLACE, changed);
        }
        refusal = "";
        failure = "";
        return true;
    }

    private boolean refuse(String reason, String hint, boolean changed) {
        if (changed || !reason.equals(refusal)) {
            warn(reason, bundle().isPresent() ? hint + "; the previous version stays until the next start" : hint);
        }
        refusal = reason;
        return false;
    }

    /** Starts the bundle, if there is one, on its own thread. The same failure is logged only once. */
    void start() {
        if (isStarting()) {
            return;
        }
        var thread = new Thread(this::startNow, "kvorum-plugin-start");
        thread.setDaemon(true);
        starter = thread;
        thread.start();
        if (!endsInTime(thread)) {
            failure = "its activator or one of its components has not returned yet";
            warn("plugin is still starting", failure, "wait, or replace or delete the jar");
        }
    }

    /** Returns whether no start is running any more. While one runs, the framework cannot change the bundle. */
    private boolean interruptStart() {
        var thread = starter;
        if (thread == null) {
            return true;
        }
        thread.interrupt();
        return endsInTime(thread);
    }

    private static boolean endsInTime(Thread thread) {
        try {
            thread.join(TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }

    private void startNow() {
        var installed = bundle().orElse(null);
        if (installed == null || isActive()) {
            failure = "";
            return;
        }
        try {
            installed.start(Bundle.START_TRANSIENT);
            failure = "";
            about(installed).log("started plugin");
        } catch (BundleException e) {
            var missing = PACKAGE.matcher(String.valueOf(e.getMessage()));
            boolean lacksPackage = missing.lookingAt();
            var reason = lacksPackage
                    ? "it needs the package " + missing.group(1)
                            + (missing.group(2) == null ? "" : " " + missing.group(2))
                            + ", which no bundle exports in a suitable version"
                    : reason(e);
            if (!reason.equals(failure)) {
                warn(
                        reason,
                        lacksPackage
                                ? "add the bundle with that package to the directory; the plugin then starts automatically"
                                : REPLACE);
            }
            failure = reason;
        } catch (RuntimeException e) {
            failure = reason(e);
            warn(failure, "copy the jar again");
        }
    }

    /** Uninstalls the bundle, because the file is gone. */
    void remove() {
        var installed = bundle().orElse(null);
        if (installed == null) {
            LOG.atInfo().addKeyValue("jar", jar).log("removed plugin");
            return;
        }
        try {
            if (!interruptStart()) {
                throw new BundleException("its startup does not finish");
            }
            installed.uninstall();
            about(installed).log("removed plugin");
        } catch (BundleException e) {
            warn("plugin could not be removed", reason(e), "restart the process");
        }
    }

    private LoggingEventBuilder about(Bundle installed) {
        return LOG.atInfo()
                .addKeyValue("jar", jar)
                .addKeyValue("bundle", installed.getSymbolicName())
                .addKeyValue("version", installed.getVersion());
    }

    private void warn(String reason, String hint) {
        warn("plugin could not be loaded", reason, hint);
    }

    private void warn(String message, String reason, String hint) {
        if (isStopping()) {
            return;
        }
        LOG.atWarn()
                .addKeyValue("jar", jar)
                .addKeyValue("reason", reason)
                .addKeyValue("hint", hint)
                .log(message);
    }

    /** Returns the message with that of the cause, which often has the framework's explanation. */
    private static String reason(Exception failure) {
        var cause = failure.getCause();
        // the resolver says everything twice
        var message = String.valueOf(failure.getMessage()).split(" Unresolved requirements: ", 2)[0];
        return cause == null ? message : message + " (" + cause + ")";
    }
}
