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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The requirements for every bundle: it is a module with the same name and the same exports, and provides the same
 * services.
 */
class BundlesAsModulesTest {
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
        // It has only tests.
        directories.remove("org.kvorum.arch");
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

    /** The generated messages have no {@code package-info} that could restrict them. */
    @ParameterizedTest
    @MethodSource("bundles")
    @Tag("full")
    void exportsInternalPackagesOnlyToTheOtherBundles(BundleJar jar) throws IOException {
        var own = bundles().map(BundleJar::name).filter(name -> !name.equals("org.kvorum.xodus"));
        var friends = own.collect(Collectors.toSet());
        for (var export : jar.descriptor().exports()) {
            boolean restricted = jar.isInternal(export.source()) && !jar.name().equals("org.kvorum.proto");
            assertThat(export.targets())
                    .as("%s; the list is in cnf", export.source())
                    .isEqualTo(restricted ? friends : Set.of());
        }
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

    /** A name that the JDK derives from the file name counts if it is the symbolic name of the library. */
    @Test
    void theLibrariesAreModulesWithStableNames() throws IOException {
        for (var library : ModulePath.read().libraries()) {
            if (library.descriptor().isAutomatic()) {
                var jar = new BundleJar(library);
                assertThat(jar.name()).isIn(jar.header("Automatic-Module-Name"), jar.header("Bundle-SymbolicName"));
            }
        }
    }

    /** Felix and {@code osgi.core} have the same packages, so one layer can have only one of them. */
    @ParameterizedTest
    @ValueSource(strings = {"osgi.core", "org.apache.felix.framework"})
    void allOfThemResolveTogether(String leftOut) throws IOException {
        var path = ModulePath.read().without(leftOut);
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
