// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the published lists of bundles. */
final class ListsTest {
    private static final Path BOM = BuiltBundle.ROOT.resolve("bom/pom.xml");
    private static final Set<String> LIBRARIES = Set.of(
            "io.netty:netty-bom",
            "com.google.protobuf:protobuf-bom",
            "com.google.code.gson:gson",
            "org.slf4j:slf4j-api");

    @Test
    void billOfMaterialsNamesEveryBundle() {
        var entries = BuiltBundle.all().stream()
                .map(bundle -> """
                              <dependency>
                                <groupId>org.kvorum</groupId>
                                <artifactId>%s</artifactId>
                                <version>${project.version}</version>
                              </dependency>
                        """.formatted(bundle.artifactId()))
                .collect(Collectors.joining());
        new Listing(BOM, "rewrites them. -->\n", "    </dependencies>\n").isNow(entries);
    }

    @Test
    void publishedBillOfMaterialsContainsNothingElse() throws Exception {
        var pom = Files.readString(BuiltBundle.ROOT.resolve("bom/target/kvorum-bom.pom"));
        assertThat(pom)
                .doesNotContain("<parent>", "<properties>", "<build>", "${")
                .contains("<licenses>", "<developers>")
                .containsPattern("<url>https://[^<]+</url>\n  </scm>");
        assertThat(Pattern.compile("<groupId>([^<]+)</groupId>\\s*<artifactId>([^<]+)</artifactId>")
                        .matcher(pom)
                        .results()
                        .map(found -> found.group(1) + ":" + found.group(2))
                        .filter(name -> !LIBRARIES.contains(name)))
                .containsExactlyInAnyOrderElementsOf(Stream.concat(
                                Stream.of("kvorum-bom", "org.kvorum.embed.shaded"),
                                BuiltBundle.all().stream().map(BuiltBundle::artifactId))
                        .map(name -> "org.kvorum:" + name)
                        .toList());
    }

    @Test
    void indexPointsToEveryBundleOfTheDistribution() throws Exception {
        var index = Files.readString(Distribution.HOME.resolve("index.xml"));
        var urls = Pattern.compile("name=\"url\" value=\"((?:bundle|platform|backup)/[^\"]+)\"")
                .matcher(index)
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(urls)
                .containsExactlyInAnyOrderElementsOf(Stream.of(
                                Distribution.bundles(), Distribution.platform(), Distribution.backup())
                        .flatMap(List::stream)
                        .map(jar -> Objects.requireNonNull(jar.getParent()).getFileName() + "/" + jar.getFileName())
                        .toList());
        assertThat(index).contains("increment=\"0\"");
    }
}
