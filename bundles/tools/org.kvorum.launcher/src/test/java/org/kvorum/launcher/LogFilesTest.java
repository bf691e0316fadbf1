// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFilesTest {
    @Test
    void streamsAndFilesCanBeWritten(@TempDir Path directory) throws IOException {
        var file = directory.resolve("log");

        assertThat(LogFiles.unwritable(List.of("default", "stdout", file.toString(), "/dev/null")))
                .isEmpty();
        assertThat(Files.size(file)).isZero();
    }

    @Test
    void aFileInAMissingDirectoryCannot(@TempDir Path directory) {
        var file = directory.resolve("missing/log").toString();

        assertThat(LogFiles.unwritable(List.of("stderr", file)))
                .hasValue("open " + file + ": no such file or directory");
    }
}
