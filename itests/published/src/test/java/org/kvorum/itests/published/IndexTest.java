// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;

import biz.aQute.resolve.Bndrun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bndrun file of docs/extend/osgi.md resolves against the index of the distribution. */
@Tag("full")
final class IndexTest {
    private static final Path PAGE = BuiltBundle.ROOT.resolve("docs/extend/osgi.md");

    @TempDir
    private Path directory;

    @Test
    void theResolverFindsThePartsOfAMember() throws Exception {
        assertThat(resolve(""))
                .contains("org.kvorum.wal;", "org.kvorum.mvcc;", "org.kvorum.transport;", "org.apache.felix.scr;");
    }

    /** The resolver cannot know that a bundle is missing if a member starts without it. */
    @Test
    void thePageNamesEachBundleThatTheDistributionRequires() throws Exception {
        var required = names(
                "(?<=id=')org\\.kvorum[\\w.]+", Files.readString(BuiltBundle.ROOT.resolve("distro/kvorum.bndrun")));
        var resolved = resolve("");
        assertThat(required)
                .contains("org.kvorum.lock")
                .filteredOn(bundle -> !resolved.contains(bundle + ";"))
                .isSubsetOf(optionalBundles());
    }

    @Test
    void theResolverFindsTheOptionalBundles() throws Exception {
        var bundles = optionalBundles();
        var line = bundles.stream().map(bundle -> "bnd.identity;id=" + bundle).collect(Collectors.joining(","));
        assertThat(resolve("-runrequires.optional: " + line + "\n"))
                .contains(bundles.stream().map(bundle -> bundle + ";").toList());
    }

    /** Returns Kvorum's bundles in the table below the file. */
    private static List<String> optionalBundles() throws IOException {
        var table = Files.readString(PAGE).replaceFirst("(?s).*\\| also require \\|(.*?)\n\n.*", "$1");
        return names("org\\.kvorum[\\w.]+", table);
    }

    private static List<String> names(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.kvorum.leader", "org.kvorum.sharedconfig", "org.kvorum.remoteservices"})
    void theResolverFindsAClusterService(String bundle) throws Exception {
        assertThat(resolve("""
                -runrequires.cluster: bnd.identity;id=%s,bnd.identity;id=org.apache.felix.configadmin
                """.formatted(bundle))).contains(bundle + ";", "org.kvorum.client;");
    }

    private String resolve(String moreLines) throws Exception {
        var text = Files.readString(PAGE)
                .replaceFirst("(?s).*```bndrun\n(.*?)```.*", "$1")
                .replace("file:/opt/kvorum/", Distribution.HOME.toUri().toString());
        var file = Files.writeString(directory.resolve("member.bndrun"), text + moreLines);
        try (var run = Bndrun.createBndrun(null, file.toFile())) {
            return run.resolve(false, false);
        }
    }
}
