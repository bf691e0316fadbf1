// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShellClient;

/** A member must not continue to write to open files that a copy has replaced. */
@Tag("full")
class ReplacedFilesTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"bbolt, member/wal", "xodus, member/kvorum/xodus"})
    void memberStopsAndLosesNothing(String engine, String name) throws Exception {
        try (var member = KvorumProcess.start(directory, "--storage-engine=" + engine, "--shell-socket")) {
            try (var shell = new ShellClient(member.dataDirectory())) {
                assertThat(shell.run("put a 1")).isEqualTo("OK\n");
            }
            // The first check only records what is there, and may come after the first replacement.
            for (int round = 0; member.isAlive(); round++) {
                assertThat(round).as("replacements").isLessThan(30);
                replace(member, member.dataDirectory().resolve(name), directory.resolve("old-" + round));
                for (int i = 0; i < 50 && member.isAlive(); i++) {
                    MemberProcess.pause(Duration.ofMillis(100));
                }
            }
            assertThat(member.log()).anyMatch(line -> line.contains("\"fatal\"") && line.contains(" was replaced "));

            member.restart();
            try (var shell = new ShellClient(member.dataDirectory())) {
                assertThat(shell.run("get a")).isEqualTo("a\n1\n");
            }
        }
    }

    private static void replace(KvorumProcess member, Path used, Path old) throws Exception {
        var script =
                "kill -STOP $0 || exit 0; mv \"$1\" \"$2\" && cp -R \"$2\" \"$1\"; status=$?; kill -CONT $0; exit $status";
        var shell = new ProcessBuilder("sh", "-c", script, "" + member.pid(), used.toString(), old.toString());
        assertThat(shell.start().waitFor()).isZero();
    }
}
