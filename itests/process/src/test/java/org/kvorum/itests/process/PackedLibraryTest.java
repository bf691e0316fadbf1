// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The bundle for TLS contains only a relocated part of Bouncy Castle, while its own tests have all of it. */
final class PackedLibraryTest {
    private static final Pattern USED = Pattern.compile("org/kvorum/tls/shaded/bouncycastle/[\\w/$]+");

    @Test
    void everyClassThatWeUseWorksWithoutTheRestOfTheLibrary() throws Exception {
        Path bundle;
        try (var bundles = Files.newDirectoryStream(
                KvorumProcess.script().resolveSibling("distro/target/kvorum/bundle"), "org.kvorum.tls*.jar")) {
            bundle = bundles.iterator().next();
        }
        try (var jar = new JarFile(bundle.toFile());
                var loader =
                        new URLClassLoader(new URL[] {bundle.toUri().toURL()}, ClassLoader.getPlatformClassLoader())) {
            var used = new TreeSet<String>();
            for (var entry : Collections.list(jar.entries())) {
                assertThat(entry.getName()).doesNotStartWith("org/bouncycastle");
                if (entry.getName().matches("org/kvorum/tls/[^/]+\\.class")) {
                    var content = new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1);
                    USED.matcher(content)
                            .results()
                            .forEach(name -> used.add(name.group().replace('/', '.')));
                }
            }
            assertThat(used).isNotEmpty();
            for (var name : used) {
                Class.forName(name, true, loader);
            }
        }
    }
}
