// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** All Java examples in README.md and docs/extend are parts of tests, or of an example that is tested. */
class SnippetsTest {
    private static final Path ROOT = Path.of("../..");

    private static final List<Path> SOURCES = List.of(
            ROOT.resolve("bundles/tools/org.kvorum.embed/src/test/java"),
            ROOT.resolve("bundles/testing/org.kvorum.junit/src/test/java"),
            ROOT.resolve("bundles/edge/org.kvorum.local/src/test/java"),
            ROOT.resolve("itests/client/src/test/java"),
            ROOT.resolve("bundles/parts/org.kvorum.metrics/src/test/java"),
            ROOT.resolve("itests/osgi/src/test/java"),
            ROOT.resolve("examples"),
            Path.of("src/test/resources"));

    private static final Pattern BLOCK = Pattern.compile("```java\\n(.*?)```", Pattern.DOTALL);

    /** Marks omitted code. */
    private static final String GAP = "// …";

    private static Stream<String> snippets() throws IOException {
        String text;
        try (var pages = Files.list(ROOT.resolve("docs/extend"))) {
            text = Stream.concat(Stream.of(ROOT.resolve("README.md")), pages.sorted())
                    .map(SnippetsTest::text)
                    .collect(Collectors.joining());
        }
        return BLOCK.matcher(text)
                .results()
                .flatMap(block -> Arrays.stream(block.group(1).split(GAP, -1)))
                .map(SnippetsTest::inOneLine)
                .filter(snippet -> !snippet.isEmpty());
    }

    @Test
    void everySnippetIsTried() throws IOException {
        var sources = sources();
        assertThat(snippets())
                .hasSizeGreaterThan(20)
                .allMatch(snippet -> sources.stream().anyMatch(source -> source.contains(snippet)));
    }

    private static List<String> sources() throws IOException {
        var texts = Stream.<String>builder();
        for (var root : SOURCES) {
            try (var files = Files.walk(root)) {
                files.filter(file -> file.toString().endsWith(".java"))
                        .map(SnippetsTest::text)
                        .map(SnippetsTest::inOneLine)
                        .forEach(texts);
            }
        }
        return texts.build().toList();
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Removes white space, because the formatter breaks lines at other places than the documentation. */
    private static String inOneLine(String text) {
        return text.replaceAll("\\s+", "");
    }
}
