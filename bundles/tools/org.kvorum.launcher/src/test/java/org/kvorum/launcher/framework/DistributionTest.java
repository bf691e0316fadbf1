// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DistributionTest {
    @Test
    void jarOutsideTheClassPathIsLoadedByTheFramework(@TempDir Path home) throws IOException {
        jar(home.resolve("lib/kvorum.jar"), "org.osgi.framework.jar ../bundle/built.jar");
        jar(home.resolve("bundle/built.jar"), "");
        var dropped = jar(home.resolve("bundle/dropped.jar"), "");

        var distribution = Distribution.in(home);
        var connector = new FlatConnector(
                distribution.bundles(), HeaderIndex.of(distribution::onClassPath, "", home.resolve("cache")));

        assertThat(distribution.bundles()).hasSize(2);
        assertThat(connector.location(home.resolve("bundle/built.jar"))).isEqualTo("kvorum:built.jar");
        assertThat(connector.location(dropped)).isEqualTo("reference:" + dropped.toUri());
        assertThat(connector.connect("kvorum:built.jar")).isPresent();
        assertThat(connector.connect("kvorum:dropped.jar")).isEmpty();
    }

    @Test
    void aVersionThatWasUnpackedOverAnotherIsRefused(@TempDir Path home) throws IOException {
        jar(home.resolve("bundle/org.kvorum.server-0.1.0.jar"), "");
        assertThat(Distribution.in(home).bundles()).hasSize(1);
        jar(home.resolve("bundle/org.kvorum.server-0.2.0.jar"), "");
        assertThatIOException()
                .isThrownBy(() -> Distribution.in(home))
                .withMessageContainingAll("0.1.0.jar", "0.2.0.jar", "empty directory");
    }

    @Test
    void aTruncatedJarIsNamedWithAndWithoutTheIndex(@TempDir Path home) throws IOException {
        var jars = List.of(jar(home.resolve("bundle/built.jar"), ""));
        var index = HeaderIndex.of(() -> jars, "", home.resolve("cache"));
        var intact = Files.readAllBytes(jars.get(0));
        for (int length = 0; length < intact.length; length++) {
            Files.write(jars.get(0), Arrays.copyOf(intact, length));
            var message = jars.get(0) + " is corrupt";
            assertThatIOException()
                    .isThrownBy(() -> new FlatConnector(jars, index))
                    .withMessageContaining(message);
            assertThatIOException()
                    .isThrownBy(() -> HeaderIndex.of(() -> jars, "", home.resolve("cache")))
                    .withMessageContaining(message);
        }
    }

    private static Path jar(Path path, String classPath) throws IOException {
        Files.createDirectories(path.getParent());
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
        new JarOutputStream(Files.newOutputStream(path), manifest).close();
        return path;
    }

    @Test
    void eachArchitectureGetsItsOwnNativeCode(@TempDir Path root) throws Exception {
        var common =
                Files.createFile(Files.createDirectories(root.resolve("bundle")).resolve("a.jar"));
        var x86 = Files.createFile(root.resolve("bundle/b-linux-x86_64.jar"));
        var arm = Files.createFile(
                Files.createDirectories(root.resolve("lib/aarch64")).resolve("b-linux-aarch_64.jar"));
        assertThat(Distribution.in(root, "amd64").bundles()).containsExactly(common, x86);
        assertThat(Distribution.in(root, "aarch64").bundles()).containsExactly(common, arm);
    }
}
