// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.gateway;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.proxy.common.Addresses;
import org.kvorum.proxy.common.ClassPathServices;
import org.kvorum.proxy.common.SrvOptions;
import org.kvorum.sockets.ServiceManager;
import org.kvorum.tls.SocketTls;
import org.kvorum.tls.TlsFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kvorum gateway start}. */
@Command(
        name = "start",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        abbreviateSynopsis = true,
        description = "Forwards each connection to one endpoint, and to another one if that is not reachable.")
public final class GatewayCommand implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayCommand.class);
    private static final int CHECK_MILLIS = 5_000;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--listen-addr",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:23790",
            description = "Address for clients (default ${DEFAULT-VALUE}).")
    private String listenAddress = "";

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT",
            split = ",",
            defaultValue = "127.0.0.1:2379",
            description = "The members' client addresses, separated by commas (default ${DEFAULT-VALUE}).")
    private List<String> endpoints = List.of();

    @Mixin
    private SrvOptions discovery = new SrvOptions();

    @Option(
            names = "--trusted-ca-file",
            paramLabel = "FILE",
            description = "Use only endpoints from SRV records whose certificate is valid by these CA certificates.")
    private @Nullable Path trusted;

    @Option(
            names = "--retry-delay",
            paramLabel = "DURATION",
            defaultValue = "1m0s",
            description = "How long an unreachable endpoint is only the last choice (default ${DEFAULT-VALUE}).")
    private Duration retryDelay = Duration.ZERO;

    /** Creates the command. */
    public GatewayCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        var environment = ClassPathServices.load(Environment.class);
        var targets = targets(environment.clock());
        var listen = Target.parse(Addresses.listening(listenAddress), 0, 0);
        var address = new InetSocketAddress(listen.host(), listen.port());
        for (var target : targets) {
            if (Addresses.reaches(new InetSocketAddress(target.host(), target.port()), address)) {
                throw misuse("--listen-addr " + listen + " is also the endpoint " + target
                        + ": the gateway would connect to itself");
            }
        }
        var choice = new EndpointSelector(targets, retryDelay, environment.ticker()::nanos, environment.random());
        try (var gateway = new TcpGateway(address, choice)) {
            LOG.atInfo()
                    .addKeyValue("listen-address", Objects.toString(gateway.address()))
                    .addKeyValue(
                            "endpoints", targets.stream().map(Target::toString).toList())
                    .log("ready to proxy client requests");
            ServiceManager.ready();
            gateway.await();
        }
        return 0;
    }

    private List<Target> targets(InstantSource clock) throws IOException {
        var targets = new ArrayList<Target>();
        var certificates = trusted == null ? null : certificates(trusted, clock);
        try {
            if (discovery.domain().isEmpty()) {
                endpoints.forEach(endpoint -> targets.add(Target.parse(endpoint.strip(), 0, 0)));
                return targets;
            }
            var found = discovery.find();
            for (var one : found) {
                var target = Target.parse(one.url(), one.priority(), one.weight());
                if (certificates == null || isTrusted(target, certificates)) {
                    targets.add(target);
                }
            }
        } catch (IllegalArgumentException e) {
            throw misuse(e.getMessage());
        }
        if (targets.isEmpty()) {
            throw misuse("no endpoint of " + discovery.domain() + " can be used; the log says why");
        }
        return targets;
    }

    private static SocketTls certificates(Path authorities, InstantSource clock) throws IOException {
        try {
            return new SocketTls(
                    ConnectionOptions.tls(new TlsFiles("", "", authorities.toString(), ""), "", false), clock);
        } catch (IOException e) {
            throw new IOException("cannot read the CA certificates in " + authorities + ": " + e.getMessage(), e);
        }
    }

    private static boolean isTrusted(Target target, SocketTls certificates) {
        try (var socket = new Socket()) {
            socket.setSoTimeout(CHECK_MILLIS);
            socket.connect(new InetSocketAddress(target.host(), target.port()), CHECK_MILLIS);
            certificates.handshake(socket, target.host(), "h2").close();
            return true;
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("endpoint", target)
                    .addKeyValue("error", e.getMessage())
                    .log("ignored an endpoint without a valid certificate");
            return false;
        }
    }

    private CommandLine.ParameterException misuse(@Nullable String text) {
        return new CommandLine.ParameterException(Objects.requireNonNull(spec).commandLine(), text);
    }
}
