// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.CommandHost;
import org.kvorum.cli.Connector;
import org.kvorum.cli.Execution;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Stop;

final class KvorumctlRunTest {
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @Test
    void failureIsThrownWithoutLogLines() {
        assertThatThrownBy(() -> run("get", "a"))
                .isInstanceOf(ShellException.class)
                .hasMessage("no connection");
        assertThat(errors.size()).isZero();
    }

    @Test
    void warningIsPrinted() {
        assertThatThrownBy(() -> run("del", "a", "b")).hasMessage("nothing was deleted");
        assertThat(errors.toString(StandardCharsets.UTF_8))
                .startsWith("Warning: deleting")
                .hasLineCount(1);
    }

    @Test
    void usageBelongsToTheFailure() {
        assertThatThrownBy(() -> run("get"))
                .hasMessageStartingWith("KEY is missing\nUsage: get")
                .hasMessageEndingWith("examples.");
        assertThat(errors.size()).isZero();
    }

    private void run(String... words) {
        Connector connector = flags -> {
            throw new CommandFailure(CommandFailure.BAD_CONNECTION, "no connection");
        };
        var streams = new StandardStreams(InputStream.nullInputStream(), OutputStream.nullOutputStream(), errors);
        var stop = new Stop();
        stop.tell();
        var host = new Host(Instant.EPOCH, 0, Map.of("ETCDCTL_UNKNOWN", "causes a log line"));
        KvorumctlRun.run(List.of(words), new Execution(connector, streams, host, stop));
    }

    private record Host(Instant now, long nanoTime, Map<String, String> variables) implements CommandHost {}
}
