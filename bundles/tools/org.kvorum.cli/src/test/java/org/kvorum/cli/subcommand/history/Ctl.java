// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.cli.BareHost;
import org.kvorum.cli.Commands;
import org.kvorum.cli.Execution;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Stop;
import org.kvorum.cli.command.PlainConnections;
import org.kvorum.client.rpc.Credentials;

/** Runs command lines against a server. */
final class Ctl {
    private final String endpoint;
    private final Credentials user;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private Stop stop = new Stop();
    private Supplier<String> person = () -> "";

    Ctl(String endpoint, Credentials user) {
        this.endpoint = endpoint;
        this.user = user;
    }

    /** Sets who answers a question. It may change keys before it does. */
    Ctl answering(Supplier<String> response) {
        person = response;
        return this;
    }

    /** Interrupts the running command. */
    void interrupt() {
        stop.tell();
    }

    /** Runs a line whose words have single spaces between them, and returns the exit code. */
    @SuppressWarnings("InputStreamSlowMultibyteRead") // a response is one word
    private int run(String line) {
        output.reset();
        stop = new Stop();
        var input = new InputStream() {
            private @Nullable InputStream response;

            @Override
            public int read() throws IOException {
                if (response == null) {
                    response = new ByteArrayInputStream(person.get().getBytes(StandardCharsets.UTF_8));
                }
                return response.read();
            }
        };
        return Commands.ofExecutable("kvorumctl")
                .run(
                        List.of((line + " --command-timeout=1m").split(" ", -1)),
                        new Execution(
                                flags -> new PlainConnections(List.of(endpoint), endpoint, user, Optional.empty()),
                                new StandardStreams(input, output, output),
                                new BareHost() {
                                    @Override
                                    public Instant now() {
                                        return Instant.now();
                                    }
                                },
                                stop));
    }

    /** Runs lines that must succeed, and returns the output of the last one. */
    String ok(String... lines) {
        for (var line : lines) {
            assertThat(run(line)).as(() -> line + ": " + output()).isZero();
        }
        return output();
    }

    /** Runs a line that must fail with the exit code, and returns its output. */
    String fails(int code, String line) {
        assertThat(run(line)).as(() -> line + ": " + output()).isEqualTo(code);
        return output();
    }

    /** Returns the keys and values of a prefix, with spaces between them. */
    String state(String prefix) {
        return ok("get --prefix " + prefix).strip().replace('\n', ' ');
    }

    /** Grants a lease, and returns its id. */
    String grant() {
        return ok("lease grant 600").split(" ", -1)[1];
    }

    /** Returns the current revision. */
    long revision() {
        return Long.parseLong(ok("get none -w json").replaceAll("(?s).*\"revision\":(\\d+).*", "$1"));
    }

    private String output() {
        return output.toString(StandardCharsets.UTF_8);
    }
}
