// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the contents of the archive, the package and the image are sufficient to run. */
@Tag("full")
final class UnpackedTest {
    @TempDir
    Path directory;

    @Test
    void archiveServesWhereverItIsUnpacked() throws Exception {
        var entries = TarEntry.ofGzip(Distribution.packed(".tar.gz"));
        TarEntry.unpack(entries, directory);
        serves(directory.resolve(entries.get(0).name()));
    }

    @Test
    void imageWorksOnABaseWithAShellAndJava() throws Exception {
        for (var layer : ImageTest.layers()) {
            TarEntry.unpack(layer, directory);
        }
        serves(directory.resolve("opt/kvorum"));
    }

    @Test
    void packageRunsOnItsOwnRuntime() throws Exception {
        TarEntry.unpack(TarEntry.ofDebian(Distribution.packed(".deb"), "data"), directory);
        var home = directory.resolve("usr/share/kvorum");
        assertThat(serves(home)).isEqualTo(home.resolve("runtime/bin/java").toRealPath());
    }

    /** Returns the JVM that has served. */
    private Path serves(Path home) throws Exception {
        try (var member = RunningMember.start(home, directory)) {
            member.ask("/v3/kv/put", "{\"key\":\"Zm9v\",\"value\":\"YmFy\"}");
            assertThat(member.ask("/v3/kv/range", "{\"key\":\"Zm9v\"}")).contains("\"value\":\"YmFy\"");
            return member.executable();
        }
    }
}
