// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.modules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The requirements for every bundle: it is a module with the same name and the same exports, and provides the same
 * services.
 */
class BundlesAsModulesTest {
    /**
     * The bundles with only tests, and those that only work in a framework, because they need libraries that are not
     * modules.
     */
    private static final Set<String> NO_MODULES = Set.of(
            "org.kvorum.arch",
            "org.kvorum.configadmin",
            "org.kvorum.health",
            "org.kvorum.leader",
            "org.kvorum.logservice",
            "org.kvorum.remoteservices",
            "org.kvorum.sharedconfig",
            "org.kvorum.shell");

    /** Bundles must offer these to frameworks and to ServiceLoader. */
    private static final Set<String> CHOSEN_BY_NAME = Set.of(
            "org.kvorum.spi.storage.StorageEngine",
            "org.kvorum.spi.discovery.Discovery",
            "org.kvorum.api.extension.MemberExtensionFactory",
            "org.kvorum.spi.backup.BackupTarget");

    static Stream<BundleJar> bundles() throws IOException {
        return ModulePath.read().bundles().stream().map(BundleJar::new);
    }

    @Test
    void eachDirectoryIsOneOfThem() throws IOException {
        var directories = new TreeSet<String>();
        try (var children = Files.walk(Path.of("../../bundles"), 2)) {
            children.filter(directory -> directory.getFileName().toString().startsWith("org.kvorum."))
                    .map(directory -> String.valueOf(directory.getFileName()))
                    .forEach(directories::add);
        }
        directories.removeAll(NO_MODULES);
        assertThat(bundles().map(BundleJar::name))
                .as("the dependencies of this test name each bundle")
                .containsExactlyElementsOf(directories);
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void moduleNameIsTheBundleAndArtifactName(BundleJar jar) {
        assertThat(jar.descriptor().isAutomatic()).isFalse();
        assertThat(jar.descriptor().isOpen()).isFalse();
        assertThat(jar.name()).isEqualTo(jar.header("Bundle-SymbolicName").split(";", -1)[0]);
        var file = ModulePath.jar(jar.module()).getFileName();
        assertThat(String.valueOf(file)).startsWith(jar.name() + "-0");
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void exportsTheSameToModulesAsToBundles(BundleJar jar) {
        assertThat(jar.exportedToModules()).isEqualTo(jar.exportedToBundles());
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void providesTheSameOnTheClassPathAsOnTheModulePath(BundleJar jar) {
        for (var provided : jar.descriptor().provides()) {
            assertThat(jar.providersOnTheClassPath(provided.service()))
                    .as("META-INF/services/%s", provided.service())
                    .containsAll(provided.providers());
        }
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void providesServicesOfComponentsSelectedByName(BundleJar jar) {
        var provided = jar.descriptor().provides().stream()
                .map(ModuleDescriptor.Provides::service)
                .toList();
        for (var service : jar.componentServices()) {
            if (CHOSEN_BY_NAME.contains(service)) {
                assertThat(provided)
                        .as("bnd.bnd and META-INF/services of a bundle whose component is a %s", service)
                        .contains(service);
            }
        }
    }

    @Test
    void theLibrariesAreModulesWithStableNames() throws IOException {
        for (var library : ModulePath.read().libraries()) {
            if (library.descriptor().isAutomatic()) {
                assertThat(automaticName(ModulePath.jar(library)))
                        .as("Automatic-Module-Name of %s", library.location())
                        .isEqualTo(library.descriptor().name());
            }
        }
    }

    private static String automaticName(Path jar) throws IOException {
        try (var file = new JarFile(jar.toFile())) {
            var name = file.getManifest().getMainAttributes().getValue("Automatic-Module-Name");
            return name == null ? "" : name;
        }
    }

    @Test
    void allOfThemResolveTogether() throws IOException {
        var path = ModulePath.read();
        var names = path.bundles().stream()
                .map(module -> module.descriptor().name())
                .toList();
        // The boot layer of a newer JDK lacks jdk.crypto.ec, which a library requires.
        var configuration =
                ModuleLayer.boot().configuration().resolveAndBind(path.finder(), ModuleFinder.ofSystem(), names);
        var layer = ModuleLayer.boot().defineModulesWithOneLoader(configuration, ClassLoader.getSystemClassLoader());
        assertThat(layer.modules().stream().map(Module::getName)).containsAll(names);
    }
}
