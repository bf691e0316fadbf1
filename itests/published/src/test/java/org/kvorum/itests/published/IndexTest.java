// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;

import biz.aQute.resolve.Bndrun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bndrun file of docs/extend/osgi.md resolves against the index of the distribution. */
@Tag("full")
final class IndexTest {
    @TempDir
    private Path directory;

    @Test
    void theResolverFindsThePartsOfAMember() throws Exception {
        assertThat(resolve(""))
                .contains("org.kvorum.wal;", "org.kvorum.mvcc;", "org.kvorum.transport;", "org.apache.felix.scr;");
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.kvorum.leader", "org.kvorum.sharedconfig", "org.kvorum.remoteservices"})
    void theResolverFindsAClusterService(String bundle) throws Exception {
        assertThat(resolve("""
                -runrequires.cluster: bnd.identity;id=%s,\\
                    bnd.identity;id=org.kvorum.local,bnd.identity;id=org.apache.felix.configadmin
                """.formatted(bundle))).contains(bundle + ";", "org.kvorum.client;");
    }

    private String resolve(String moreLines) throws Exception {
        var text = Files.readString(BuiltBundle.ROOT.resolve("docs/extend/osgi.md"))
                .replaceFirst("(?s).*```bndrun\n(.*?)```.*", "$1")
                .replace("file:/opt/kvorum/", Distribution.HOME.toUri().toString());
        var file = Files.writeString(directory.resolve("member.bndrun"), text + moreLines);
        try (var run = Bndrun.createBndrun(null, file.toFile())) {
            return run.resolve(false, false);
        }
    }
}
