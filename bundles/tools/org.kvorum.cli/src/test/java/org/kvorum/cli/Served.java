// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kvorum.cli.command.PlainConnections;
import org.kvorum.client.rpc.Credentials;

/** Runs command lines against gRPC services of a test. */
final class Served extends BareHost {
    private final Server server;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final List<Runnable> ends = new ArrayList<>();
    private final Stop stop = new Stop();
    private Optional<ProcessRunner> programs = Optional.empty();
    private List<String> endpoints = List.of("one:2379");
    private boolean terminal;
    private InputStream input = InputStream.nullInputStream();

    Served(BindableService... services) throws IOException {
        var builder = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        for (BindableService service : services) {
            builder.addService(service);
        }
        server = builder.build().start();
    }

    Served input(String text) {
        return input(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }

    Served input(InputStream stream) {
        input = stream;
        return this;
    }

    Served endpoints(List<String> given) {
        endpoints = given;
        return this;
    }

    Served programs(ProcessRunner given) {
        programs = Optional.of(given);
        return this;
    }

    Served terminal() {
        terminal = true;
        return this;
    }

    @Override
    public boolean isTerminal() {
        return terminal;
    }

    int run(String... words) {
        return run(flags -> connections(Credentials.of(flags.text("user"), "")), words);
    }

    int run(Connector connector, String... words) {
        var streams = new StandardStreams(input, output, errors);
        // on a busy machine the default of 5 s may pass before the classes are loaded
        var all = new ArrayList<>(List.of("--command-timeout", "1m"));
        all.addAll(List.of(words));
        return Commands.ofExecutable("kvorumctl").run(all, new Execution(connector, streams, this, stop));
    }

    String output() {
        return output.toString(StandardCharsets.UTF_8);
    }

    String errors() {
        return errors.toString(StandardCharsets.UTF_8);
    }

    Stop stop() {
        return stop;
    }

    /** Returns connections that stay open until the end, so that a test sees whether a command ends its own calls. */
    private Connections connections(Credentials user) {
        return new PlainConnections(endpoints, "127.0.0.1:" + server.getPort(), user, Optional.of("")) {
            @Override
            public void close() {
                ends.add(super::close);
            }
        };
    }

    @Override
    public Optional<ProcessRunner> processRunner() {
        return programs;
    }

    void end() {
        ends.forEach(Runnable::run);
        server.shutdownNow();
    }
}
