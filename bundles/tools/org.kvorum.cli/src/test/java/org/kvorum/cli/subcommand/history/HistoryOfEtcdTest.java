// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** With etcd, which has none of Kvorum's own methods. */
@Needs(Program.ETCD)
final class HistoryOfEtcdTest extends HistoryContract {
    @SuppressWarnings("NullAway.Init")
    private Process etcd;

    private String endpoint = "";

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        var ports = FreePorts.of(2);
        endpoint = "http://127.0.0.1:" + ports[0];
        var peer = "http://127.0.0.1:" + ports[1];
        var command = new ArrayList<>(List.of(
                Program.ETCD.path().toString(),
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + endpoint,
                "--advertise-client-urls=" + endpoint,
                "--listen-peer-urls=" + peer));
        LIMITS.forEach((flag, value) -> command.add("--" + flag + "=" + value));
        etcd = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        // The first command waits for the server.
        ctl().ok("get none");
    }

    @AfterAll
    void stop() throws InterruptedException {
        etcd.destroyForcibly().waitFor();
    }

    @Override
    String endpoint() {
        return endpoint;
    }

    @Test
    void aTimeIsRefusedWithAdvice() {
        assertThat(ctl().fails(1, "undo --prefix a --to 10m"))
                .contains("does not record revision timestamps", "--to-revision");
    }
}
