// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Makes every change of the public API visible as a change of the file {@code src/api.txt} of its bundle.
 *
 * <p>{@code -Dkvorum.rewrite} writes the current state. Check the diff and the package versions before you commit it.
 */
final class ApiTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "api.client",
                "api",
                "settings",
                "client",
                "admin",
                "embed",
                "junit",
                "bytes",
                "concurrent",
                "command"
            })
    void publicApiIsUnchanged(String name) throws Exception {
        var bundle = Bundle.named("org.kvorum." + name);
        var file = bundle.directory().resolve("src/api.txt");
        var packages = exportedPackages(bundle);
        var now = ApiText.of(Class.forName(packages.get(0) + ".package-info"), packages);
        assertThat(packages).allMatch(exported -> now.contains(" " + exported + "."));
        if (Boolean.getBoolean("kvorum.rewrite") || "".equals(System.getProperty("kvorum.rewrite"))) {
            Files.writeString(file, now);
        }
        assertThat(Files.readString(file))
                .as("%s; if the change is intended, run ./mvnw -pl :org.kvorum.arch test -Dkvorum.rewrite", file)
                .isEqualTo(now);
    }

    private static List<String> exportedPackages(Bundle bundle) {
        return bundle.sources().stream()
                .filter(source -> source.path().endsWith("package-info.java"))
                .filter(source -> source.code().contains("@Export"))
                .map(source -> bundle.main()
                        .relativize(source.path().getParent())
                        .toString()
                        .replace('/', '.'))
                .toList();
    }
}
