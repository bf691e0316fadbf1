// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.support.trust.TrustedPaths;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.launch.Framework;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
class PluginsTest {
    @TempDir
    private Path directory;

    @TempDir
    private Path storage;

    private Framework framework;

    @BeforeEach
    void begin() throws BundleException {
        framework = new org.apache.felix.framework.FrameworkFactory()
                .newFramework(Map.of(Constants.FRAMEWORK_STORAGE, storage.toString()));
        framework.start();
    }

    @AfterEach
    void end() throws BundleException, InterruptedException {
        framework.stop();
        framework.waitForStop(10_000);
    }

    @Test
    void startsTheJarsOfAllDirectoriesEvenIfTheyNeedEachOther(@TempDir Path further) throws IOException {
        jar("user.jar", Map.of("Bundle-SymbolicName", "user", "Import-Package", "some.library"));
        var exports = Map.of("Bundle-SymbolicName", "library", "Export-Package", "some.library");
        Files.move(jar("library.jar", exports), further.resolve("library.jar"));

        var refused = new Plugins(List.of(directory, further, directory.resolve("missing")), new TrustedPaths(storage))
                .start(framework.getBundleContext());

        assertThat(refused).isEmpty();
        assertThat(states()).isEqualTo(Map.of("user 0.0.0", Bundle.ACTIVE, "library 0.0.0", Bundle.ACTIVE));
    }

    @Test
    void pluginsStayWhenTheInstallationIsReplaced(@TempDir Path parent) throws IOException {
        var home = install(parent, "old");
        var plugins = new Plugins(List.of(home.resolve("plugins")), new TrustedPaths(storage)).installedIn(home);
        plugins.start(framework.getBundleContext());

        Files.move(home, parent.resolve("renamed"));
        assertThat(after(plugins)).isEqualTo(Map.of("old 0.0.0", Bundle.ACTIVE));
        install(parent, "new");
        assertThat(after(plugins)).isEqualTo(Map.of("old 0.0.0", Bundle.ACTIVE));
    }

    private Path install(Path parent, String build) throws IOException {
        var home = parent.resolve("kvorum");
        Files.writeString(Files.createDirectories(home.resolve("lib")).resolve("build"), build);
        Files.move(
                jar("a.jar", Map.of("Bundle-SymbolicName", build)),
                Files.createDirectory(home.resolve("plugins")).resolve("a.jar"));
        return home;
    }

    @Test
    void invalidJarsAreLoggedWithTheReasonAndTheOthersStart() throws IOException {
        Files.writeString(jar("broken.jar", Map.of()), "not a zip");
        jar("lacking.jar", Map.of("Bundle-SymbolicName", "lacking", "Import-Package", "that.nobody.has"));
        jar("refusing.jar", Map.of("Bundle-SymbolicName", "refusing", "Bundle-Activator", "no.such.Activator"));
        jar("library.jar", Map.of());
        jar("fragment.jar", Map.of("Bundle-SymbolicName", "fragment", "Fragment-Host", "system.bundle"));
        jar("sound.jar", Map.of("Bundle-SymbolicName", "sound"));
        jar("twin.jar", Map.of("Bundle-SymbolicName", "sound"));

        var reasons = new Plugins(List.of(directory), new TrustedPaths(storage))
                .start(framework.getBundleContext()).stream()
                        .collect(Collectors.toMap(
                                refusal -> refusal.jar().getFileName().toString(), Plugins.Refusal::reason));

        assertThat(reasons)
                .containsOnlyKeys(
                        "broken.jar", "lacking.jar", "refusing.jar", "library.jar", "fragment.jar", "twin.jar");
        assertThat(reasons.get("broken.jar")).containsIgnoringCase("zip");
        assertThat(reasons.get("lacking.jar")).startsWith("it needs the package that.nobody.has,");
        assertThat(reasons.get("refusing.jar")).contains("no.such.Activator");
        assertThat(reasons.get("library.jar")).contains("Bundle-SymbolicName");
        assertThat(reasons.get("fragment.jar")).contains("fragment");
        assertThat(reasons.get("twin.jar")).contains("sound");
        assertThat(states()).containsEntry("sound 0.0.0", Bundle.ACTIVE);
    }

    @Test
    void theNextStartUsesTheCurrentJars() throws Exception {
        jar("exchanged.jar", Map.of("Bundle-SymbolicName", "exchanged", "Bundle-Version", "1.0.0"));
        jar("removed.jar", Map.of("Bundle-SymbolicName", "removed"));
        new Plugins(List.of(directory), new TrustedPaths(storage)).start(framework.getBundleContext());
        assertThat(states()).containsOnlyKeys("exchanged 1.0.0", "removed 0.0.0");
        end();
        jar("exchanged.jar", Map.of("Bundle-SymbolicName", "exchanged", "Bundle-Version", "2.0.0"));
        Files.delete(directory.resolve("removed.jar"));

        begin();
        assertThat(states()).containsOnlyKeys("exchanged 1.0.0", "removed 0.0.0");
        new Plugins(List.of(directory), new TrustedPaths(storage)).forget(framework.getBundleContext());
        assertThat(states()).isEmpty();
        new Plugins(List.of(directory), new TrustedPaths(storage)).start(framework.getBundleContext());

        assertThat(states()).isEqualTo(Map.of("exchanged 2.0.0", Bundle.ACTIVE));
    }

    @Test
    void bundlesFollowTheFilesAlsoThoseOfTheStart() throws IOException {
        jar("a.jar", Map.of("Bundle-SymbolicName", "a", "Bundle-Version", "1.0.0"));
        var plugins = new Plugins(List.of(directory), new TrustedPaths(storage));
        plugins.start(framework.getBundleContext());

        jar("a.jar", Map.of("Bundle-SymbolicName", "a", "Bundle-Version", "2.0.10"));
        plugins.poll(framework.getBundleContext());
        assertThat(states()).as("the copy may not be complete").containsOnlyKeys("a 1.0.0");
        plugins.poll(framework.getBundleContext());
        assertThat(states()).isEqualTo(Map.of("a 2.0.10", Bundle.ACTIVE));

        Files.writeString(directory.resolve("a.jar"), "junk");
        assertThat(after(plugins)).isEqualTo(Map.of("a 2.0.10", Bundle.ACTIVE));

        Files.delete(directory.resolve("a.jar"));
        assertThat(after(plugins)).isEmpty();
    }

    @Test
    void nothingChangesWhileTheConfigurationIsUnknown() throws IOException {
        jar("a.jar", Map.of("Bundle-SymbolicName", "a"));
        var known = new AtomicBoolean();
        var plugins = new Plugins(List.of(directory), new TrustedPaths(storage));
        plugins.changeOnlyIf(known::get);
        assertThat(plugins.start(framework.getBundleContext())).hasSize(1);
        assertThat(plugins.isPostponed()).isTrue();
        assertThat(after(plugins)).isEmpty();
        known.set(true);
        assertThat(after(plugins)).isEqualTo(Map.of("a 0.0.0", Bundle.ACTIVE));

        known.set(false);
        jar("a.jar", Map.of("Bundle-SymbolicName", "a", "Bundle-Version", "2.0.10"));
        jar("b.jar", Map.of("Bundle-SymbolicName", "b"));
        assertThat(after(plugins)).isEqualTo(Map.of("a 0.0.0", Bundle.ACTIVE));
        known.set(true);
        assertThat(after(plugins)).isEqualTo(Map.of("a 2.0.10", Bundle.ACTIVE, "b 0.0.0", Bundle.ACTIVE));
    }

    @Test
    void aPluginStartsWhenItsProblemEnds() throws IOException {
        var plugins = new Plugins(List.of(directory), new TrustedPaths(storage));
        plugins.start(framework.getBundleContext());
        jar("user.jar", Map.of("Bundle-SymbolicName", "user", "Import-Package", "some.library"));
        assertThat(after(plugins)).isEqualTo(Map.of("user 0.0.0", Bundle.INSTALLED));

        var exports = Map.of("Bundle-SymbolicName", "library", "Export-Package", "some.library");
        var library = Files.setAttribute(jar("library.jar", exports), "unix:mode", 0x1b6);
        assertThat(after(plugins)).as("others can write to it").containsOnlyKeys("user 0.0.0");
        Files.setAttribute(library, "unix:mode", 0x1a4);
        var both = Map.of("user 0.0.0", Bundle.ACTIVE, "library 0.0.0", Bundle.ACTIVE);
        assertThat(after(plugins)).isEqualTo(both);

        var twin = jar("twin.jar", exports);
        assertThat(after(plugins)).isEqualTo(both);
        Files.delete(library);
        assertThat(after(plugins)).isEqualTo(both);
        Files.delete(twin);
        assertThat(after(plugins)).isEqualTo(Map.of("user 0.0.0", Bundle.INSTALLED));
    }

    @Test
    @Tag("full")
    void aStartThatDoesNotEndHoldsUpNoOtherPlugin() throws IOException {
        var context = framework.getBundleContext();
        // like an activator, this runs inside of the start
        context.addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTING
                    && event.getBundle().getSymbolicName().equals("hanging")) {
                while (!Thread.interrupted()) {
                    LockSupport.park();
                }
            }
        });
        var hanging = jar("a.jar", Map.of("Bundle-SymbolicName", "hanging"));
        jar("b.jar", Map.of("Bundle-SymbolicName", "sound"));
        var plugins = new Plugins(List.of(directory), new TrustedPaths(storage));

        assertThat(plugins.start(context)).singleElement().asString().contains("a.jar", "has not returned");
        assertThat(states()).containsEntry("sound 0.0.0", Bundle.ACTIVE);
        Files.delete(hanging);
        assertThat(after(plugins)).containsOnlyKeys("sound 0.0.0");
    }

    private Map<String, Integer> after(Plugins plugins) {
        plugins.poll(framework.getBundleContext());
        plugins.poll(framework.getBundleContext());
        return states();
    }

    @Test
    void aPluginIsNotBlamedForAStopDuringItsStart() throws IOException {
        jar("sound.jar", Map.of("Bundle-SymbolicName", "sound"));
        var plugins = new Plugins(List.of(directory), new TrustedPaths(storage));
        plugins.beforeStart(plugin -> assertThatCode(this::end).doesNotThrowAnyException());

        assertThat(plugins.start(framework.getBundleContext())).isEmpty();
    }

    @Test
    void aMissingEngineIsNotReportedDuringAStop() throws Exception {
        var context = framework.getBundleContext();
        var plugins = new Plugins(List.of(directory), new TrustedPaths(storage));
        assertThat(plugins.warnIfEngineIsMissing("missing", context)).isTrue();

        var reported = new ArrayList<Boolean>();
        context.addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STOPPING) {
                reported.add(plugins.warnIfEngineIsMissing("missing", context));
            }
        });
        end();

        assertThat(reported).isNotEmpty().containsOnly(false);
    }

    @Test
    void jarsThatOthersCouldChangeAreRefused(@TempDir Path elsewhere) throws IOException {
        var open = Files.createDirectory(elsewhere.resolve("open"));
        Files.setAttribute(open, "unix:mode", 0x1ff);
        var sticky = Files.createDirectory(elsewhere.resolve("sticky"));
        Files.setAttribute(sticky, "unix:mode", 0x3ff);
        var below = Files.createDirectory(open.resolve("below"));
        Files.move(jar("a.jar", Map.of("Bundle-SymbolicName", "a")), sticky.resolve("a.jar"));
        Files.move(jar("b.jar", Map.of("Bundle-SymbolicName", "b")), below.resolve("b.jar"));
        Files.createSymbolicLink(directory.resolve("linked.jar"), directory.relativize(below.resolve("b.jar")));
        Files.setAttribute(jar("writable.jar", Map.of("Bundle-SymbolicName", "writable")), "unix:mode", 0x1b6);
        jar("sound.jar", Map.of("Bundle-SymbolicName", "sound"));

        var refused = new Plugins(List.of(directory, sticky, below), new TrustedPaths(storage))
                .start(framework.getBundleContext());

        assertThat(states()).containsOnlyKeys("sound 0.0.0");
        assertThat(refused).hasSize(4).allMatch(refusal -> refusal.reason().startsWith("other users can write to "));
    }

    @Test
    @EnabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "only root can give a file to another user")
    void jarsAndLinksOfAnotherUserAreRefused(@TempDir Path elsewhere) throws IOException {
        Files.setAttribute(jar("foreign.jar", Map.of("Bundle-SymbolicName", "foreign")), "unix:uid", 4711);
        var target = Files.move(jar("a.jar", Map.of("Bundle-SymbolicName", "a")), elsewhere.resolve("a.jar"));
        var link = Files.createSymbolicLink(directory.resolve("linked.jar"), target);
        Files.setAttribute(link, "unix:uid", 4711, LinkOption.NOFOLLOW_LINKS);

        var refused = new Plugins(List.of(directory), new TrustedPaths(storage)).start(framework.getBundleContext());

        assertThat(states()).isEmpty();
        assertThat(refused).hasSize(2).allMatch(refusal -> refusal.reason().contains("belongs to another user"));
    }

    private Map<String, Integer> states() {
        return Arrays.stream(framework.getBundleContext().getBundles())
                .filter(bundle -> bundle.getBundleId() != 0)
                .collect(Collectors.toMap(
                        bundle -> bundle.getSymbolicName() + " " + bundle.getVersion(), Bundle::getState));
    }

    private Path jar(String name, Map<String, String> headers) throws IOException {
        var manifest = new Manifest();
        var attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        if (!headers.isEmpty()) {
            attributes.putValue("Bundle-ManifestVersion", "2");
        }
        headers.forEach(attributes::putValue);
        var path = directory.resolve(name);
        new JarOutputStream(Files.newOutputStream(path), manifest).close();
        // whatever the umask is
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
    }
}
