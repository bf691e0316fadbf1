// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.Inspection;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.BareHost;
import org.kvorum.cli.Commands;
import org.kvorum.cli.Connector;
import org.kvorum.cli.Execution;
import org.kvorum.cli.NetworkConnections;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Stop;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.tls.ClientTlsOptions;
import org.kvorum.tls.TlsFiles;

/** Runs command lines over the network. */
final class Ctl {
    private final List<String> endpoints;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private Credentials user = Credentials.NONE;
    private final ClientTlsOptions tls = ConnectionOptions.tls(TlsFiles.NONE, "", true);

    Ctl(String... endpoints) {
        this.endpoints = List.of(endpoints);
    }

    Ctl as(String name) {
        user = Credentials.of(name, name);
        return this;
    }

    /** Returns the exit code. */
    int run(String input, String... words) {
        output.reset();
        Connector connector = flags -> connect(flags.duration("command-timeout"));
        var streams =
                new StandardStreams(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), output, output);
        var host = new BareHost() {
            @Override
            public Instant now() {
                return Instant.now();
            }
        };
        return Commands.ofExecutable("kvorumctl")
                .run(List.of(words), new Execution(connector, streams, host, new Stop()));
    }

    Inspection inspect() throws Exception {
        var waitLimit = Duration.ofMinutes(1);
        try (var connections = connect(waitLimit)) {
            return Inspection.decode(connections
                    .any()
                    .call(ApiMethod.INSPECT, Bytes.EMPTY, CallOptions.within(waitLimit))
                    .get());
        }
    }

    private NetworkConnections connect(Duration timeout) {
        var options = new ConnectionOptions(
                tls, false, Duration.ZERO, Duration.ZERO, Duration.ZERO, false, Integer.MAX_VALUE);
        try {
            return new NetworkConnections(endpoints, options, user, timeout);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Repeats a command until its output contains the text, and returns its exit code. */
    int runUntil(String text, String... words) {
        var end = Instant.now().plusSeconds(45);
        int code = run("", words);
        while (!output().contains(text) && Instant.now().isBefore(end)) {
            code = run("", words);
        }
        assertThat(output()).contains(text);
        return code;
    }

    /** Returns what the last command has printed, with single spaces between all words. */
    String output() {
        return output.toString(StandardCharsets.UTF_8).replaceAll("\\s+", " ");
    }
}
