// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.plugins;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.support.trust.TrustedPaths;
import org.kvorum.text.FileFailure;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plugins that an operator has added: the jars in the plugin directories. They are installed again at each start,
 * because a file may have been replaced, and after the distribution's own bundles are wired, so that a broken plugin
 * causes only a warning. While the process runs, the bundles follow the files.
 *
 * <p>One thread starts the plugins; after that, only the thread of {@link #watch} changes them.
 */
public final class Plugins {
    /** The plugin directory of the distribution. */
    static final String DIRECTORY = "plugins";

    private static final Logger LOG = LoggerFactory.getLogger(Plugins.class);

    /** The prefix of plugin locations; the distribution's own bundles have other prefixes. */
    private static final String SCHEME = "file:";

    /** A change counts when two polls have seen the same files, because a copy takes time. */
    private static final long POLL_MILLIS = 500;

    private final List<Path> directories;
    private final TrustedPaths trust;
    private final Map<Path, PluginFile> plugins = new LinkedHashMap<>();
    private final Set<Path> unreadable = new HashSet<>();

    /** The stamps of the files that the bundles were made of, and those of the last poll. */
    private Map<Path, String> applied = Map.of();

    private Map<Path, String> seen = Map.of();

    /** A copy of the plugins for other threads. */
    private volatile Map<Path, PluginFile> shown = Map.of();

    private Consumer<Bundle> beforeStart = bundle -> {};
    private BooleanSupplier configurationKnown = () -> true;

    /** Whether a directory belongs to an installation that is no longer the one of this process. */
    private Predicate<Path> replaced = directory -> false;

    /**
     * Creates the plugins without installing them.
     *
     * @param directories the plugin directories, in installation order
     * @param trust decides which directories and jars are rejected, because others could change them
     */
    public Plugins(List<Path> directories, TrustedPaths trust) {
        this.directories = directories.stream()
                .map(directory -> directory.toAbsolutePath().normalize())
                .distinct()
                .toList();
        this.trust = trust;
    }

    /**
     * A plugin that could not be installed or started.
     *
     * @param reason the explanation for the log
     */
    public record Refusal(Path jar, String reason) {}

    /** Returns the plugins of the distribution's directory and of {@code --plugins-dir}, if that is set. */
    public static Plugins of(Path home, MemberSettings settings, TrustedPaths trust) {
        var directories = new ArrayList<>(List.of(home.resolve(DIRECTORY)));
        var further = settings.get(Setting.PLUGINS_DIR);
        if (!further.isEmpty()) {
            directories.add(Path.of(further));
            if (!Files.isDirectory(directories.get(1))) {
                LOG.atWarn().addKeyValue("plugins-dir", further).log("the plugin directory does not exist");
            }
        }
        return new Plugins(List.copyOf(directories), trust).installedIn(home);
    }

    /** Keeps the plugins of an installation as they are once an upgrade has renamed or replaced it. */
    Plugins installedIn(Path home) {
        var own = home.resolve(DIRECTORY).toAbsolutePath().normalize();
        var build = buildOf(home);
        replaced = directory -> directory.equals(own) && !buildOf(home).equals(build);
        return this;
    }

    private static String buildOf(Path home) {
        try {
            return Files.readString(home.resolve("lib/build"));
        } catch (IOException e) {
            return "unknown";
        }
    }

    public TrustedPaths trust() {
        return trust;
    }

    public static boolean isPlugin(Bundle bundle) {
        return bundle.getLocation().startsWith(SCHEME);
    }

    /** Uninstalls the plugins of earlier runs from the framework's cache. */
    public void forget(BundleContext context) throws BundleException {
        for (var bundle : context.getBundles()) {
            if (isPlugin(bundle)) {
                bundle.uninstall();
            }
        }
    }

    /** Sets an action that precedes each start of a plugin. Call it before {@link #start}. */
    public void beforeStart(Consumer<Bundle> action) {
        beforeStart = action;
    }

    /** Postpones all changes while the configuration of the plugins is unknown. Call it before {@link #start}. */
    public void changeOnlyIf(BooleanSupplier configurationKnown) {
        this.configurationKnown = configurationKnown;
    }

    /** Returns whether a plugin may still start after {@link #start}. Call it before {@link #watch}. */
    public boolean isPostponed() {
        return !seen.equals(applied) || plugins.values().stream().anyMatch(PluginFile::isStarting);
    }

    /** Installs and starts all plugins; logs and returns those that failed. */
    public List<Refusal> start(BundleContext context) {
        seen = files();
        if (!configurationKnown.getAsBoolean()) {
            return seen.keySet().stream()
                    .filter(Plugins::isJar)
                    .map(jar -> new Refusal(jar, "the configuration directory is not readable"))
                    .toList();
        }
        apply(context, false);
        var refused = new ArrayList<Refusal>();
        for (var jar : report().entrySet()) {
            if (!jar.getValue().isEmpty()) {
                refused.add(new Refusal(jar.getKey(), jar.getValue()));
            }
        }
        return List.copyOf(refused);
    }

    /**
     * Follows the directories on its own thread until the process stops, and offers the state of the jars to the shell.
     * The service has only types of the JDK, because the launcher and the bundles may load others twice.
     */
    public void watch(BundleContext context, BooleanSupplier stopping) {
        Supplier<Map<Path, String>> states = this::report;
        context.registerService(Supplier.class, states, FrameworkUtil.asDictionary(Map.of("kvorum.plugins", "true")));
        var thread = new Thread(() -> follow(context, stopping), "kvorum-plugins");
        thread.setDaemon(true);
        thread.start();
    }

    private void follow(BundleContext context, BooleanSupplier stopping) {
        while (!stopping.getAsBoolean()) {
            try {
                poll(context);
            } catch (RuntimeException e) {
                // a framework that stops causes many kinds of exceptions
                if (!stopping.getAsBoolean()) {
                    LOG.atError().setCause(e).log("failed to apply a plugin change; copy the jar again");
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(seen.equals(applied) ? 2 * POLL_MILLIS : POLL_MILLIS));
        }
    }

    /** Polls the directories once, and applies their changes if the last poll has seen the same. */
    void poll(BundleContext context) {
        var before = seen;
        seen = files();
        if (seen.equals(before) && !seen.equals(applied) && configurationKnown.getAsBoolean()) {
            apply(context, true);
        }
    }

    private void apply(BundleContext context, boolean running) {
        var before = applied;
        applied = seen;
        var wanted = new HashSet<PluginFile>();
        var outdated = new ArrayList<Bundle>();
        for (var entry : List.copyOf(plugins.entrySet())) {
            var plugin = entry.getValue();
            if (!seen.containsKey(entry.getKey())) {
                plugin.bundle().ifPresent(outdated::add);
                plugin.remove();
            } else if (plugin.isActive() || plugin.hasFailed()) {
                // a plugin that an operator has stopped stays so
                wanted.add(plugin);
            }
        }
        plugins.keySet().retainAll(seen.keySet());
        for (var file : seen.entrySet()) {
            var path = file.getKey();
            boolean changed = !file.getValue().equals(before.get(path));
            if (isJar(path)) {
                var plugin = plugins.computeIfAbsent(path, added -> new PluginFile(added, trust, context.getBundle(0)));
                var old = plugin.bundle();
                // a rejection may end with the removal of another jar
                if ((changed || (plugin.isRefused() && old.isEmpty())) && plugin.load(context, changed)) {
                    old.ifPresent(outdated::add);
                    wanted.add(plugin);
                }
            } else if (changed && running) {
                LOG.atInfo()
                        .addKeyValue("file", path)
                        .log("ignored a file in a plugin directory, because its name does not end with .jar");
            }
        }
        refresh(context, outdated);
        // install all before starting the first one, because they may depend on each other
        plugins.values().stream().filter(wanted::contains).forEach(plugin -> {
            plugin.bundle().ifPresent(beforeStart);
            plugin.start();
        });
        shown = new LinkedHashMap<>(plugins);
    }

    /** Returns the problem of each jar, or an empty string. Thread-safe. */
    private Map<Path, String> report() {
        var problems = new LinkedHashMap<Path, String>();
        shown.forEach((jar, plugin) -> problems.put(jar, plugin.problem()));
        return problems;
    }

    /** Makes other bundles give up the old classes of these ones, and waits for that. */
    private static void refresh(BundleContext context, List<Bundle> outdated) {
        if (!outdated.isEmpty()) {
            var done = new CompletableFuture<Integer>();
            context.getBundle(0)
                    .adapt(FrameworkWiring.class)
                    .refreshBundles(outdated, event -> done.complete(event.getType()));
            done.join();
        }
    }

    /** Logs a hint about plugin directories if no bundle provides the storage engine, and returns whether it did so. */
    public boolean warnIfEngineIsMissing(String engine, BundleContext context) {
        try {
            var filter = "(" + StorageEngine.NAME + "=" + engine + ")";
            var found = context.getAllServiceReferences(StorageEngine.class.getName(), filter);
            // a framework that is already stopping has no engines any more
            if (found == null && context.getBundle(0).getState() == Bundle.ACTIVE) {
                LOG.atWarn()
                        .addKeyValue("storage-engine", engine)
                        .addKeyValue("directories", directories)
                        .log("no bundle provides the storage engine; add one to a plugin directory");
                return true;
            }
        } catch (InvalidSyntaxException e) {
            // the member reports an invalid name, because it uses the same filter
            LOG.atDebug().setCause(e).log("failed to look up the storage engine");
        }
        return false;
    }

    private static boolean isJar(Path file) {
        return file.toString().endsWith(".jar");
    }

    /** Returns the files of the directories with their stamps; only those of jars change. */
    private Map<Path, String> files() {
        var files = new LinkedHashMap<Path, String>();
        for (var directory : directories) {
            try {
                var found = filesOf(directory);
                if (!(found.isEmpty() && applied.isEmpty()) && replaced.test(directory)) {
                    throw new IOException("the installation was replaced, or its lib/build is unreadable");
                }
                for (var file : found) {
                    files.put(file, isJar(file) ? PluginFile.stamp(file, trust) : "");
                }
                unreadable.remove(directory);
            } catch (IOException | DirectoryIteratorException e) {
                // keep its plugins: the process may only lack a file descriptor
                applied.forEach((file, stamp) -> {
                    if (directory.equals(file.getParent())) {
                        files.put(file, stamp);
                    }
                });
                if (unreadable.add(directory)) {
                    LOG.atWarn()
                            .addKeyValue("directory", directory)
                            .addKeyValue("reason", FileFailure.reason(e))
                            .log("cannot read the plugin directory");
                }
            }
        }
        return files;
    }

    private static Set<Path> filesOf(Path directory) throws IOException {
        var sorted = new TreeSet<Path>();
        if (!Files.notExists(directory)) {
            try (var files = Files.newDirectoryStream(directory)) {
                for (var file : files) {
                    // tools such as rsync write to a hidden file first
                    if (!file.getFileName().toString().startsWith(".")) {
                        sorted.add(file);
                    }
                }
            }
        }
        return sorted;
    }
}
