// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.ShellClient;

/** An operator who stops a bundle learns what that has caused, and how to undo it. */
@Tag("full")
class StoppedBundlesTest {
    @TempDir
    private Path directory;

    @Test
    void theLogNamesTheBundleAndTheCommandThatStartsIt() throws Exception {
        try (var member = KvorumProcess.start(directory, "--shell-socket");
                var shell = new ShellClient(member.dataDirectory())) {
            var parts = List.of("watch", "lease", "transport", "storage", "wal", "rpc", "server");
            for (var part : parts) {
                var bundle = "org.kvorum." + part;
                assertThat(shell.run("stop " + bundle)).startsWith("stopped");
                assertThat(warnings(member)).last().asString().contains("\"command\":\"start " + bundle + "\"");
                assertThat(shell.run("start " + bundle)).startsWith("started");
                shell.await("put k v", "OK\n"::equals);
            }
            member.terminate();
            assertThat(warnings(member)).as("none for the exit").hasSameSizeAs(parts);
        }
    }

    private static List<String> warnings(KvorumProcess member) {
        return member.log().stream()
                .filter(line -> line.contains("\"level\":\"warn\"") && line.contains("a bundle is stopping"))
                .toList();
    }

    @Test
    void doctorReportsMissingWatches() throws Exception {
        try (var member = KvorumProcess.start(directory, "--shell-socket");
                var shell = new ShellClient(member.dataDirectory())) {
            shell.await("put k v", "OK\n"::equals);
            assertThat(shell.run("doctor --json")).contains("verdict").doesNotContain("org.kvorum.watch");
            shell.run("stop org.kvorum.watch");
            shell.await(
                    "doctor --json", shown -> shown.contains("degraded") && shown.contains("start org.kvorum.watch"));
            shell.run("start org.kvorum.watch");
            assertThat(shell.run("doctor --json")).contains("verdict").doesNotContain("org.kvorum.watch");
        }
    }
}
