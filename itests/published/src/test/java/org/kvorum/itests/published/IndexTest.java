// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;

import biz.aQute.resolve.Bndrun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bndrun file of docs/extend/osgi.md resolves against the index of the distribution. */
final class IndexTest {
    @TempDir
    private Path directory;

    @Test
    void theResolverFindsThePartsOfAMember() throws Exception {
        var text = Files.readString(BuiltBundle.ROOT.resolve("docs/extend/osgi.md"))
                .replaceFirst("(?s).*```bndrun\n(.*?)```.*", "$1")
                .replace("file:/opt/kvorum/", Distribution.HOME.toUri().toString());
        var file = Files.writeString(directory.resolve("member.bndrun"), text);
        try (var run = Bndrun.createBndrun(null, file.toFile())) {
            assertThat(run.resolve(false, false))
                    .contains("org.kvorum.wal;", "org.kvorum.mvcc;", "org.kvorum.transport;", "org.apache.felix.scr;");
        }
    }
}
