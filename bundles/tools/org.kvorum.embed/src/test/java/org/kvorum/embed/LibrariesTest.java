// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Maven does not produce by itself. {@code PublishedPomsTest} has real projects. */
final class LibrariesTest {
    private static final String NETTY = "io/netty/handler/codec/http/HttpRequest.class";

    @TempDir
    private Path jar;

    @Test
    void versionsAreComparedAsNumbers() throws IOException {
        write("META-INF/MANIFEST.MF", "Bundle-SymbolicName: io.netty.codec-http\nBundle-Version: 4.2.3.Final\n");
        assertRefused(loader(NETTY, write(NETTY, "")), "io.netty:netty-codec-http is 4.2.3.Final; Kvorum needs 4.2.");
        write("META-INF/MANIFEST.MF", "Bundle-SymbolicName: io.netty.codec-http\nBundle-Version: 4.10.0.Final\n");
        assertThat(Libraries.problems(loader(NETTY, write(NETTY, "")))).isEmpty();
    }

    @Test
    void theVersionOfAnApplicationIsNotThatOfTheLibrariesInsideIt() throws IOException {
        write("META-INF/MANIFEST.MF", "Automatic-Module-Name: shop\nImplementation-Version: 1.0\n");
        var loader = loader(NETTY, write(NETTY, ""));
        assertThat(Libraries.problems(loader)).isEmpty();
        write("META-INF/maven/io.netty/netty-codec-http/pom.properties", "version=4.1.130.Final\n");
        assertRefused(loader, "io.netty:netty-codec-http is 4.1.130.Final");
    }

    @Test
    void anExcludedLibraryIsNamed() {
        assertRefused(loader(NETTY, null), "io.netty:netty-codec-http is missing");
    }

    private static void assertRefused(ClassLoader loader, String text) {
        assertThat(Libraries.problems(loader)).contains(text, "<artifactId>kvorum-bom</artifactId>");
    }

    private URL write(String name, String text) throws IOException {
        var file = jar.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text).toUri().toURL();
    }

    /** Returns the class loader of the tests, with one class from another place. */
    private static ClassLoader loader(String replaced, @Nullable URL place) {
        return new ClassLoader(LibrariesTest.class.getClassLoader()) {
            @Override
            public @Nullable URL getResource(String name) {
                return name.equals(replaced) ? place : super.getResource(name);
            }
        };
    }
}
