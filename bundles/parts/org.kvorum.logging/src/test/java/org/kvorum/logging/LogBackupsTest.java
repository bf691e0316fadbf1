// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Await;
import org.kvorum.text.RotatingFile;

class LogBackupsTest {
    private static final byte[] LINE = ("x".repeat(1023) + "\n").getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path directory;

    private Instant now = Instant.parse("2026-01-31T12:00:00Z");

    @Test
    void fullFileIsRenamedToTheTime() throws IOException {
        write(open("{\"maxsize\": 1}"), 1025);
        assertThat(names()).containsExactly("kvorum-2026-01-31T12-00-00.000.log", "kvorum.log");
        assertThat(Files.size(directory.resolve("kvorum.log"))).isEqualTo(1024);
    }

    @Test
    void continuesAfterARestart() throws IOException {
        write(open("{\"maxsize\": 1}"), 1000);
        write(open("{\"maxsize\": 1}"), 25);
        assertThat(names()).hasSize(2);
    }

    @Test
    void keepsTheNewestFilesOnly() throws IOException {
        Files.writeString(directory.resolve("kvorum-notes.log"), "not a log file");
        var file = open("{\"maxsize\": 1, \"maxbackups\": 2}");
        for (int hour = 0; hour < 5; hour++) {
            write(file, 1024);
            now = now.plusSeconds(3600);
        }
        await(List.of(
                "kvorum-2026-01-31T15-00-00.000.log",
                "kvorum-2026-01-31T16-00-00.000.log",
                "kvorum-notes.log",
                "kvorum.log"));
    }

    @Test
    void deletesFilesByAge() throws IOException {
        var file = open("{\"MaxSize\": 1, \"maxage\": 2, \"localtime\": null}");
        write(file, 1025);
        now = now.plusSeconds(3 * 86_400);
        write(file, 1024);
        await(List.of("kvorum-2026-02-03T12-00-00.000.log", "kvorum.log"));
    }

    @Test
    void compressesOldFiles() throws IOException {
        write(open("{\"maxsize\": 1, \"compress\": true}"), 1025);
        await(List.of("kvorum-2026-01-31T12-00-00.000.log.gz", "kvorum.log"));
        try (var unpacked =
                new GZIPInputStream(Files.newInputStream(directory.resolve("kvorum-2026-01-31T12-00-00.000.log.gz")))) {
            assertThat(unpacked.readAllBytes()).hasSize(1 << 20);
        }
    }

    private RotatingFile open(String json) throws IOException {
        return LogBackups.open(directory.resolve("kvorum.log"), json, () -> now);
    }

    private static void write(RotatingFile file, int lines) throws IOException {
        for (int i = 0; i < lines; i++) {
            file.write(LINE);
        }
    }

    /** Waits for the thread that compresses and deletes old files. */
    private void await(List<String> expected) {
        Await.every(5).untilAsserted(() -> assertThat(names()).isEqualTo(expected));
    }

    private List<String> names() {
        try (var files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
