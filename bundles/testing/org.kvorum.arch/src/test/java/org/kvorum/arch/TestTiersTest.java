// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A slow test that is renamed must not slip into the default tier. */
final class TestTiersTest {
    private static final Path INTEGRATION = Bundle.ALL.resolveSibling("itests");

    @Test
    void fullOnlyNamesTestsThatExist() throws IOException {
        List<Path> modules;
        try (var bundles = Files.walk(Bundle.ALL, 2);
                var others = Files.list(INTEGRATION)) {
            modules = Stream.concat(bundles, others).toList();
        }
        var unknown = new ArrayList<String>();
        for (var line : Files.readAllLines(INTEGRATION.resolve("full-only.txt"))) {
            if (!line.isBlank() && !line.startsWith("#") && !exists(modules, List.of(line.split("[#+]", -1)))) {
                unknown.add(line);
            }
        }
        assertThat(unknown).as("lines of itests/full-only.txt without a test").isEmpty();
    }

    private static boolean exists(List<Path> modules, List<String> classAndMethods) throws IOException {
        var name = "src/test/java/" + classAndMethods.get(0).replace('.', '/') + ".java";
        var file = modules.stream()
                .map(module -> module.resolve(name))
                .filter(Files::exists)
                .findFirst();
        if (file.isEmpty()) {
            return false;
        }
        // The class may inherit its tests from another one of its package.
        var sources = new StringBuilder();
        try (var siblings = Files.newDirectoryStream(file.get().resolveSibling("."), "*.java")) {
            for (var sibling : siblings) {
                sources.append(Files.readString(sibling));
            }
        }
        return classAndMethods.stream().skip(1).allMatch(method -> sources.indexOf("void " + method + "(") >= 0);
    }
}
