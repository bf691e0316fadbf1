// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.felix.framework.Felix;
import org.jspecify.annotations.Nullable;
import org.kvorum.itests.support.Await;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * A Felix or Equinox framework with the cluster services and a network client. It keeps its bundles and configurations
 * when it restarts. Not thread-safe.
 */
final class LightFramework {
    private static final String LIBRARIES =
            "org.kvorum.(api.client|bytes|client|command|concurrent|frames|text|tls|logging)"
                    + "|slf4j.api|org.apache.felix.(scr|configadmin|fileinstall|cm.json|converter)"
                    + "|.*johnzon|org.osgi..*";
    private static final String ACTIVE = "org.kvorum.client|org.apache.felix.(scr|configadmin|fileinstall)";

    private final Path directory;
    private final Libraries libraries;
    private final Framework framework;

    /**
     * The bundles other than the cluster services and the application. All frameworks share their classes, because
     * loading them would take most of the time.
     */
    static final class Libraries extends URLClassLoader {
        private static final Pattern CORE = Pattern.compile("org\\.osgi\\.(framework|resource|dto|util\\.tracker"
                + "|service\\.(condition|url|packageadmin|startlevel|resolver))\\..*");

        private final Map<String, Path> jars = new TreeMap<>();

        /** The framework properties with which the system bundle stands in for the passive bundles. */
        private final Map<String, String> exports = new HashMap<>();

        /**
         * Equinox has other versions of some classes of Felix, so it is not on the class path. The loader stays open:
         * the JVM keeps Equinox's URL handler factory, which loads classes when a later test uses a new protocol.
         */
        private final URLClassLoader equinox;

        Libraries() throws IOException {
            super(new URL[0], getPlatformClassLoader());
            equinox = new URLClassLoader(
                    new URL[] {Path.of("target/equinox.jar").toUri().toURL()}, this);
            for (var jar : Stream.concat(Distribution.bundles().stream(), Distribution.platform().stream())
                    .toList()) {
                var name = Distribution.symbolicName(jar);
                if (name.matches(LIBRARIES)) {
                    addURL(jar.toUri().toURL());
                    if (name.matches(ACTIVE)) {
                        jars.put(name, jar);
                    } else {
                        add(
                                Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA,
                                Distribution.header(jar, Constants.EXPORT_PACKAGE));
                        add(
                                Constants.FRAMEWORK_SYSTEMCAPABILITIES_EXTRA,
                                Distribution.header(jar, Constants.PROVIDE_CAPABILITY));
                    }
                }
            }
        }

        private void add(String property, String clauses) {
            if (!clauses.isEmpty()) {
                exports.merge(property, clauses.replaceAll(";uses:=\"[^\"]*\"", ""), (old, more) -> old + "," + more);
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            return CORE.matcher(name).matches() ? Class.forName(name) : super.findClass(name);
        }
    }

    LightFramework(Path directory, Libraries libraries, boolean equinox) throws IOException {
        this.directory = directory;
        this.libraries = libraries;
        var settings = new HashMap<String, Object>(libraries.exports);
        settings.put(Constants.FRAMEWORK_STORAGE, directory.resolve("framework").toString());
        settings.put(Constants.FRAMEWORK_BOOTDELEGATION, "*");
        settings.put("felix.bootdelegation.classloaders", new AbstractMap<Bundle, ClassLoader>() {
            @Override
            public ClassLoader get(Object bundle) {
                return libraries;
            }

            @Override
            public Set<Map.Entry<Bundle, ClassLoader>> entrySet() {
                return Set.of();
            }
        });
        settings.put("felix.bootdelegation.implicit", "false");
        settings.put("felix.resolver.parallelism", "1");
        settings.put("felix.systempackages.calculate.uses", "false");
        settings.put("felix.service.urlhandlers", "false");
        settings.put(
                "felix.fileinstall.dir",
                Files.createDirectories(directory.resolve("conf")).toString());
        settings.put("felix.fileinstall.tmpdir", directory.resolve("tmp").toString());
        settings.put("felix.fileinstall.poll", "300");
        settings.put("felix.fileinstall.disableNio2", "true");
        settings.put("felix.fileinstall.noInitialDelay", "true");
        settings.put("felix.fileinstall.enableConfigSave", "false");
        // Without a Log Service, SCR prints each injected exception.
        settings.put("ds.log.enabled", String.valueOf(Boolean.getBoolean("kvorum.verbose")));
        framework = equinox ? equinox(settings, libraries.equinox) : new Felix(settings);
    }

    private static Framework equinox(Map<String, Object> settings, ClassLoader loader) {
        var strings = new HashMap<String, String>();
        settings.forEach((name, value) -> strings.put(name, value.toString()));
        strings.put(Constants.FRAMEWORK_BUNDLE_PARENT, Constants.FRAMEWORK_BUNDLE_PARENT_FRAMEWORK);
        return ServiceLoader.load(org.osgi.framework.launch.FrameworkFactory.class, loader)
                .findFirst()
                .orElseThrow()
                .newFramework(strings);
    }

    void start() throws BundleException {
        framework.init();
        for (var jar : libraries.jars.values()) {
            install(jar).start();
        }
        framework.start();
    }

    void stop() throws BundleException, InterruptedException {
        framework.stop();
        assertThat(framework.waitForStop(KvorumFramework.TIMEOUT.toMillis()).getType())
                .as("how the framework in %s stopped", directory)
                .isEqualTo(FrameworkEvent.STOPPED);
    }

    BundleContext context() {
        return framework.getBundleContext();
    }

    /** Returns the bundle of a jar, and installs it if necessary. */
    Bundle install(Path jar) throws BundleException {
        return context().installBundle("reference:" + jar.toUri());
    }

    void refresh(Bundle bundle) throws InterruptedException, ExecutionException {
        var done = new CompletableFuture<FrameworkEvent>();
        framework.adapt(FrameworkWiring.class).refreshBundles(List.of(bundle), done::complete);
        done.get();
    }

    Path file(String name) {
        return directory.resolve("conf").resolve(name + ".cfg");
    }

    void write(String name, String... lines) throws IOException {
        Files.move(Files.write(directory.resolve("next"), List.of(lines)), file(name), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Waits until File Install has seen all changes. It never notices a deletion from before its start. */
    void awaitFiles() throws Exception {
        for (int scan = 0; scan < 2; scan++) {
            var mark = "mark=" + System.nanoTime();
            write("mark", mark);
            Await.every(20).until(() -> configurations("(" + mark + ")") != null);
        }
    }

    private Object @Nullable [] configurations(String filter) throws Exception {
        var type = libraries.loadClass("org.osgi.service.cm.ConfigurationAdmin");
        var admin = context().getService(context().getAllServiceReferences(type.getName(), null)[0]);
        return (Object[]) type.getMethod("listConfigurations", String.class).invoke(admin, filter);
    }

    /** Changes one property through Configuration Admin, as a shell does, if the configuration exists. */
    @SuppressWarnings("unchecked")
    void edit(String pid, String name, String value) throws Exception {
        var type = libraries.loadClass("org.osgi.service.cm.Configuration");
        var found = configurations("(service.pid=" + pid + ")");
        try {
            if (found != null
                    && type.getMethod("getProperties").invoke(found[0]) instanceof Dictionary<?, ?> properties) {
                ((Dictionary<String, Object>) properties).put(name, value);
                type.getMethod("update", Dictionary.class).invoke(found[0], properties);
            }
        } catch (InvocationTargetException e) {
            assertThat(e).as("it was deleted meanwhile").hasCauseInstanceOf(IllegalStateException.class);
        }
    }

    /** Does what {@code elections transfer} does, and returns its result or its error. */
    String transfer(Duration timeout) throws Exception {
        try {
            return "the new leader is " + StatusServices.call(context(), StatusServices.ELECTION, "transfer", timeout);
        } catch (InvocationTargetException refused) {
            assertThat(refused).hasCauseExactlyInstanceOf(IllegalStateException.class);
            return String.valueOf(refused.getCause());
        }
    }

    /** Returns what an operator is told about the elections or subscriptions that match a pattern; empty if nothing. */
    String problems(String subject) throws Exception {
        return StatusServices.call(context(), "(kvorum.problems=" + subject + ")", "problems")
                .replace("[]", "");
    }
}
