// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.config.CommandLineAction;
import org.kvorum.config.HelpText;
import org.kvorum.config.Notice;
import org.kvorum.config.SettingsReader;
import org.kvorum.config.SystemHost;
import org.kvorum.launcher.framework.Distribution;
import org.kvorum.launcher.framework.LifecycleListener;
import org.kvorum.launcher.framework.OsgiContainer;
import org.kvorum.launcher.framework.StopSignal;
import org.kvorum.launcher.plugins.Plugins;
import org.kvorum.launcher.trust.OpenDataDirectory;
import org.kvorum.launcher.warmup.TrainingRun;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.sockets.NetworkDefaults;
import org.kvorum.sockets.ServiceManager;
import org.kvorum.support.DataFormat;
import org.kvorum.support.trust.TrustedPaths;
import org.kvorum.text.ErrorText;
import org.osgi.framework.BundleException;
import org.slf4j.LoggerFactory;

/**
 * Starts a member or another program. The start script sets {@code kvorum.home} and {@code kvorum.cache}, or
 * {@code kvorum.proxy} or {@code kvorum.utl}: those executables have the same class path, so that they can use the same
 * AOT cache.
 */
public final class Main {
    private static final int REFUSED = 1;
    private static final int MISUSED = 2;
    /** The default heap on a machine with 256 MiB, minus some rounding. With this heap, a member works under load. */
    private static final long HEAP_BYTES_MIN = 120 << 20;

    private static final String PRIVATE = "rwx------";

    private Main() {}

    /** Runs until the process exits. */
    static void main(String[] args) throws InterruptedException, IOException, ReflectiveOperationException {
        // allows the bundles to change the global state of the JVM
        System.setProperty("kvorum.standalone", "true");
        if (Boolean.getBoolean("kvorum.utl")) {
            try {
                Distribution.in(home());
            } catch (IOException e) {
                System.err.println("Error: " + e.getMessage());
                System.exit(1);
            }
            runMain("org.kvorum.utl.UtlMain", withJarsOf("lib/utl", "lib/ctl", "backup"), args);
            return;
        }
        setProcessName();
        StopSignal.raiseAfterShutdown();
        limitProcessors();
        if (Boolean.getBoolean("kvorum.proxy")) {
            runMain("org.kvorum.proxy.Proxies", Main.class.getClassLoader(), args);
            return;
        }
        deleteStartMarker();
        NetworkDefaults.apply();
        var reader = new SettingsReader(new SystemHost());
        var scratch = System.getProperty("kvorum.training");
        if (scratch != null) {
            var trainingRun = new TrainingRun(Path.of(scratch), List.of(args));
            trainingRun.watch();
            start(reader, reader.read(trainingRun.arguments(), Map.of()), trainingRun);
        } else {
            start(reader, reader.read(List.of(args), System.getenv()), new NormalRun());
        }
    }

    /** Gives the process the name of the command that started it, for {@code ps -C} and {@code start-stop-daemon}. */
    private static void setProcessName() {
        var name = System.getProperty("kvorum.process.name");
        if (name != null) {
            try (var comm = new FileOutputStream("/proc/self/comm")) {
                comm.write(name.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // only Linux has this file; the name remains "java"
            }
        }
    }

    /** By default, the buffer pools of Netty and the threads of Felix depend only on the number of processors. */
    private static void limitProcessors() {
        var runtime = Runtime.getRuntime();
        int usable = new MemoryBudget(runtime.maxMemory()).usableProcessors(runtime.availableProcessors());
        for (var property : List.of("io.netty.availableProcessors", "felix.resolver.parallelism")) {
            System.getProperties().putIfAbsent(property, Integer.toString(usable));
        }
    }

    private static void runMain(String name, ClassLoader loader, String[] args) throws ReflectiveOperationException {
        Thread.currentThread().setContextClassLoader(loader);
        Class.forName(name, true, loader).getMethod("main", String[].class).invoke(null, (Object) args);
    }

    private static Path home() {
        return Path.of(System.getProperty("kvorum.home", "."));
    }

    /** Returns a class loader that adds the jars in directories of the distribution to the class path. */
    private static ClassLoader withJarsOf(String... directories) throws IOException {
        var urls = new ArrayList<URL>();
        for (var directory : directories) {
            try (var jars = Files.newDirectoryStream(home().resolve(directory), "*.jar")) {
                for (var jar : jars) {
                    urls.add(jar.toUri().toURL());
                }
            }
        }
        return new URLClassLoader(urls.toArray(URL[]::new), Main.class.getClassLoader());
    }

    /** The run of a real member, as opposed to a {@link TrainingRun}. */
    private static final class NormalRun implements LifecycleListener {
        @Override
        public void ready() {
            ServiceManager.ready();
        }

        @Override
        public void stopping() {
            ServiceManager.stopping();
        }
    }

    /** Returns the directory that the start script has found to be private. Without the script, there is none. */
    private static Path cache() {
        return Path.of(System.getProperty("kvorum.cache", "/dev/null/none"));
    }

    /**
     * Deletes a marker file to tell the start script that the virtual machine has started. If the file remains, the
     * script looks for the reason.
     */
    private static void deleteStartMarker() {
        try {
            Files.deleteIfExists(cache().resolve("beginning"));
        } catch (IOException e) {
            // if the cache is not writable, there is no such file
        }
    }

    private static void start(SettingsReader reader, CommandLineAction outcome, LifecycleListener listener)
            throws InterruptedException {
        switch (outcome) {
            case CommandLineAction.Run run -> run(reader, run, listener);
            case CommandLineAction.Refusal refusal -> {
                captureOutput();
                refusal.notices().forEach(Main::log);
                System.exit(REFUSED);
            }
            case CommandLineAction.Misuse misuse -> {
                System.err.println(misuse.reason());
                System.err.print(HelpText.usage());
                System.exit(MISUSED);
            }
            case CommandLineAction.Help _ -> {
                System.err.print(HelpText.usage());
                printAndExit(HelpText.flags());
            }
            case CommandLineAction.Version _ ->
                printAndExit(VersionText.text(System.getProperty("os.name"), System.getProperty("os.arch")));
        }
    }

    private static void printAndExit(String text) {
        // always UTF-8, because the help text contains other characters than ASCII
        new PrintStream(System.out, true, StandardCharsets.UTF_8).print(text);
        System.exit(0);
    }

    private static void run(SettingsReader reader, CommandLineAction.Run run, LifecycleListener listener)
            throws InterruptedException {
        var config = run.settings();
        LogFiles.unwritable(config.get(Setting.LOG_OUTPUTS)).ifPresent(error -> refuse("couldn't open sink", error));
        System.setProperty("kvorum.log.level", config.get(Setting.LOG_LEVEL) + "," + config.get(Setting.LOGGER_LEVELS));
        System.setProperty("kvorum.log.outputs", config.text(Setting.LOG_OUTPUTS));
        System.setProperty("kvorum.log.format", config.get(Setting.LOG_FORMAT));
        if (config.get(Setting.ENABLE_LOG_ROTATION)) {
            System.setProperty("kvorum.log.rotation", config.get(Setting.LOG_ROTATION_CONFIG_JSON));
        }
        // To find buffers that are never released, Netty would record the stack of some that are in use
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
        captureOutput();
        run.notices().forEach(Main::log);
        log(new Notice(Notice.Level.INFO, "starting an etcd server", VersionText.fields(reader.dump(config))));
        ClientPorts.unavailable(config).ifPresent(error -> refuse("failed to listen for clients", error));
        warnIfReadableByOthers(Path.of(config.get(Setting.DATA_DIR)));
        warnIfMemoryIsShort(Runtime.getRuntime().maxMemory());
        Runnable undo = () -> {};
        try {
            var home = home();
            boolean isolated = config.get(Setting.ISOLATE_BUNDLES) || Boolean.getBoolean("kvorum.isolated");
            var trust = new TrustedPaths(home);
            undo = prepareDataDirectory(config, trust);
            // a training run must not load the operator's plugins
            var plugins =
                    listener instanceof TrainingRun ? new Plugins(List.of(), trust) : Plugins.of(home, config, trust);
            // otherwise the thread that exits the process has the status
            if (!new OsgiContainer(Distribution.in(home), plugins, cache(), isolated, config, listener).run(undo)) {
                refuse("stopping the member after a fatal error", "a bundle has stopped the OSGi framework");
            }
        } catch (BundleException | IOException | RuntimeException | OutOfMemoryError e) {
            // exit, because threads of a partly started framework would keep the process alive without a member
            undo.run();
            refuse("failed to start the framework", ErrorText.of(e));
        }
    }

    /** Logs why the member cannot run, and exits. */
    private static void refuse(String message, String error) {
        log(new Notice(Notice.Level.FATAL, message, Map.of("error", error)));
        System.exit(REFUSED);
    }

    /** Warns early, because the kernel kills a process without a message when the memory is used up. */
    private static void warnIfMemoryIsShort(long heapBytesMax) {
        if (heapBytesMax < HEAP_BYTES_MIN) {
            var fields = Map.<String, Object>of(
                    "heap-mib",
                    heapBytesMax >> 20,
                    "hint",
                    "docs/operate/sizing.md lists JVM options for less than 256 MiB");
            log(new Notice(Notice.Level.WARN, "the kernel's OOM killer may terminate this process", fields));
        }
    }

    /**
     * Checks before it changes anything. The framework may write its cache there before the member starts. Returns the
     * action that undoes the change.
     */
    private static Runnable prepareDataDirectory(MemberSettings config, TrustedPaths trust) {
        try {
            var directory = OpenDataDirectory.inspect(config, trust);
            var format = new DataFormat(config.ownDirectory());
            if (!directory.isPlanted(format.path())) {
                requireSupported(format);
            }
            directory.protect();
            return directory::restore;
        } catch (IOException e) {
            refuse("cannot open the data directory", ErrorText.of(e));
            return () -> {};
        }
    }

    private static void requireSupported(DataFormat format) {
        try {
            format.requireSupported(Files.readString(format.path()));
        } catch (UnsupportedFormatException e) {
            refuse("cannot open the data directory", String.valueOf(e.getMessage()));
        } catch (IOException e) {
            // there is no such file, or the member reports the error
        }
    }

    private static void warnIfReadableByOthers(Path data) {
        if (!Files.isDirectory(data)) {
            return;
        }
        try {
            var permissions = PosixFilePermissions.toString(Files.getPosixFilePermissions(data));
            if (!permissions.equals(PRIVATE)) {
                var error = "directory \"%s\" has the permission \"%s\": with \"%s\" only its owner can read the data"
                        .formatted(data, permissions, PRIVATE);
                log(new Notice(Notice.Level.WARN, "check file permission", Map.of("error", error)));
            }
        } catch (IOException | UnsupportedOperationException e) {
            // the directory will be created later, or the member reports the error
        }
    }

    /**
     * Redirects everything that libraries print to the log, because readers of standard error expect one JSON object on
     * each line.
     */
    private static void captureOutput() {
        System.setErr(LoggedOutput.stream("stderr"));
        System.setOut(LoggedOutput.stream("stdout"));
    }

    private static void log(Notice notice) {
        var logger = LoggerFactory.getLogger(Main.class);
        var event = switch (notice.level()) {
            case INFO -> logger.atInfo();
            case WARN -> logger.atWarn();
            case FATAL -> logger.atError().addMarker(org.slf4j.MarkerFactory.getMarker("fatal"));
        };
        for (var field : notice.fields().entrySet()) {
            event = event.addKeyValue(field.getKey(), field.getValue());
        }
        event.log(notice.message());
    }
}
