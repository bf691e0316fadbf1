// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The supported API consists of the exported packages with a version of 1.0 or more. All others are internal. */
final class SupportedApiTest {
    private static final List<String> SUPPORTED = Bundle.all().stream()
            .flatMap(bundle -> supportedPackages(bundle).stream())
            .toList();

    private static Stream<SourceFile> exports(Bundle bundle) {
        return bundle.sources().stream()
                .filter(source -> source.path().endsWith("package-info.java"))
                .filter(source -> source.code().contains("@Export"));
    }

    private static List<String> supportedPackages(Bundle bundle) {
        return exports(bundle)
                .filter(source -> !source.code().contains("@Export("))
                .map(source -> bundle.main()
                        .relativize(source.path().getParent())
                        .toString()
                        .replace('/', '.'))
                .toList();
    }

    @Test
    void internalPackagesAreMarkedAndHaveNoStableVersion() throws IOException {
        for (var info : Bundle.all().stream().flatMap(SupportedApiTest::exports).toList()) {
            assertThat(Files.readString(info.path()))
                    .as("%s", info.path())
                    .containsAnyOf(
                            "@Export\n@Version(\"1.",
                            "@Export(attribute = {\"x-internal:=true\", Internal.MODULES})\n@Version(\"0.");
        }
    }

    @Test
    void theSpiIsSmallAndSaysWhoImplementsEachInterface() {
        var sources = Bundle.named("org.kvorum.spi").sources();
        assertThat(sources)
                .hasSizeBetween(1, 60)
                .allSatisfy(source -> assertThat(source.code().split("\\binterface \\w", -1))
                        .as("%s", source.path())
                        .hasSameSizeAs(source.code().split("@(Provider|Consumer)Type", -1)));
    }

    @Test
    void pluginsAndExamplesUseOnlySupportedPackages() throws IOException {
        for (var name : List.of("storage.xodus", "storage.rocksdb", "discovery.fixed", "discovery.dns", "backup.s3")) {
            var plugin = Bundle.named("org.kvorum." + name);
            requireSupported(plugin.sources(), plugin.name());
        }
        try (var files = Files.walk(Bundle.ALL.resolveSibling("examples"))) {
            requireSupported(
                    files.filter(file -> file.toString().matches(".*/src/(main|test)/java/.*\\.java"))
                            .filter(file -> !file.endsWith("module-info.java"))
                            .map(SourceFile::read)
                            .toList(),
                    "example");
        }
    }

    private static void requireSupported(List<SourceFile> sources, String own) {
        assertThat(sources)
                .isNotEmpty()
                .allSatisfy(source -> assertThat(source.packagesUsed())
                        .as("%s", source.path())
                        .filteredOn(used -> used.startsWith("org.kvorum.") && !used.startsWith(own))
                        .isSubsetOf(SUPPORTED));
    }
}
