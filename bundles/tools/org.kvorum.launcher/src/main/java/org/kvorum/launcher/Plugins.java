// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.api.storage.StorageEngine;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plugins that an operator has added: the jars in the plugin folders. They are installed again at each start,
 * because a file may have been replaced, and after the distribution's own bundles are wired, so that a broken plugin
 * causes only a warning. The framework gets copies, so a jar may be replaced while its bundle is running.
 *
 * @param folders the plugin folders, in installation order
 * @param places decides which folders and jars are refused, because others could change them
 */
record Plugins(List<Path> folders, SafePlaces places) {
    /** The plugin folder of the distribution. */
    static final String FOLDER = "plugins";

    private static final Logger LOG = LoggerFactory.getLogger(Plugins.class);

    /** The prefix of plugin locations; the distribution's own bundles have other prefixes. */
    private static final String SCHEME = "file:";

    /**
     * A plugin that could not be installed or started.
     *
     * @param reason the explanation for the log
     */
    record Refusal(Path jar, String reason) {}

    /** Returns the plugins of the distribution's folder and of {@code --plugins-dir}, if that is set. */
    static Plugins of(Path home, MemberSettings settings, SafePlaces places) {
        var folders = new ArrayList<>(List.of(home.resolve(FOLDER)));
        var further = settings.get(Setting.PLUGINS_DIR);
        if (!further.isEmpty()) {
            folders.add(Path.of(further));
            if (!Files.isDirectory(folders.get(1))) {
                LOG.atWarn().addKeyValue("plugins-dir", further).log("the plugin folder does not exist");
            }
        }
        return new Plugins(List.copyOf(folders), places);
    }

    /** Returns the file names of the current plugins. */
    Set<String> names() {
        return jars(new ArrayList<>()).stream()
                .map(jar -> jar.getFileName().toString())
                .collect(Collectors.toSet());
    }

    /** Uninstalls the plugins of earlier runs from the framework's cache. */
    void forget(BundleContext context) throws BundleException {
        for (var bundle : context.getBundles()) {
            if (bundle.getLocation().startsWith(SCHEME)) {
                bundle.uninstall();
            }
        }
    }

    /** Installs and starts all plugins; logs and returns those that failed. */
    List<Refusal> start(BundleContext context) {
        var refused = new ArrayList<Refusal>();
        var installed = new ArrayList<Bundle>();
        for (var jar : jars(refused)) {
            try {
                requireSafe(jar);
                installed.add(install(context, jar));
            } catch (BundleException | IOException e) {
                refused.add(new Refusal(jar, reason(e)));
            }
        }
        // install all before starting the first one, because they may depend on each other
        for (var bundle : installed) {
            try {
                start(bundle);
            } catch (BundleException e) {
                refused.add(new Refusal(Path.of(java.net.URI.create(bundle.getLocation())), reason(e)));
            }
        }
        refused.forEach(refusal -> LOG.atWarn()
                .addKeyValue("jar", refusal.jar())
                .addKeyValue("reason", refusal.reason())
                .log("plugin could not be loaded"));
        return refused;
    }

    /** Logs a hint about plugin folders if no bundle provides the storage engine, and returns whether it did so. */
    boolean lookFor(String engine, BundleContext context) {
        try {
            var filter = "(" + StorageEngine.NAME + "=" + engine + ")";
            var found = context.getAllServiceReferences(StorageEngine.class.getName(), filter);
            // a framework that is already stopping has no engines any more
            if (found == null && context.getBundle(0).getState() == Bundle.ACTIVE) {
                LOG.atWarn()
                        .addKeyValue("storage-engine", engine)
                        .addKeyValue("folders", folders)
                        .log("no bundle brings the storage engine; add one to a plugin folder");
                return true;
            }
        } catch (InvalidSyntaxException e) {
            // the member reports an invalid name, because it uses the same filter
            LOG.atDebug().setCause(e).log("cannot look for the engine");
        }
        return false;
    }

    private List<Path> jars(List<Refusal> refused) {
        var jars = new ArrayList<Path>();
        for (var folder : folders) {
            if (Files.isDirectory(folder)) {
                try (var files = Files.list(folder)) {
                    requireSafe(folder);
                    files.filter(file -> file.getFileName().toString().endsWith(".jar"))
                            .map(Path::toAbsolutePath)
                            .sorted()
                            .forEach(jars::add);
                } catch (IOException e) {
                    refused.add(new Refusal(folder, reason(e)));
                }
            }
        }
        return jars;
    }

    private void requireSafe(Path path) throws IOException {
        var objection = places.objection(path);
        if (objection.isPresent()) {
            throw new IOException(objection.get() + "; only root and the member's user may be able to change plugins");
        }
    }

    private static Bundle install(BundleContext context, Path jar) throws BundleException, IOException {
        try (var content = Files.newInputStream(jar)) {
            var bundle = context.installBundle(jar.toUri().toString(), content);
            if (bundle.getSymbolicName() == null) {
                bundle.uninstall();
                throw new BundleException("not a bundle: its manifest has no Bundle-SymbolicName");
            }
            return bundle;
        }
    }

    private static void start(Bundle bundle) throws BundleException {
        if (bundle.adapt(BundleRevision.class).getTypes() == BundleRevision.TYPE_FRAGMENT) {
            throw new BundleException("it is a fragment, which cannot be attached to a running bundle");
        }
        bundle.start(Bundle.START_TRANSIENT);
        LOG.atInfo()
                .addKeyValue("bundle", bundle.getSymbolicName())
                .addKeyValue("version", bundle.getVersion())
                .addKeyValue("location", bundle.getLocation())
                .log("started plugin");
    }

    /** Returns the message with that of the cause, which often has the framework's explanation. */
    private static String reason(Exception failure) {
        var cause = failure.getCause();
        return cause == null || cause.getMessage() == null
                ? String.valueOf(failure.getMessage())
                : failure.getMessage() + ": " + cause.getMessage();
    }
}
