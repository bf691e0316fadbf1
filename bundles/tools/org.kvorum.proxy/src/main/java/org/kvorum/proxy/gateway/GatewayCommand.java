// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.gateway;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.proxy.common.Addresses;
import org.kvorum.proxy.common.ClassPathServices;
import org.kvorum.proxy.common.ProxyHandler;
import org.kvorum.proxy.common.SrvOptions;
import org.kvorum.sockets.ServiceManager;
import org.kvorum.tls.SocketTls;
import org.kvorum.tls.TlsFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code kvorum gateway start}. */
public final class GatewayCommand {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayCommand.class);
    private static final int CHECK_MILLIS = 5_000;

    static final List<Flag> FLAGS = List.of(
            Flag.text("listen-addr", "127.0.0.1:23790", "address to listen on for clients")
                    .taking("HOST:PORT"),
            Flag.of("endpoints", Kind.LIST, "127.0.0.1:2379", "the members' client addresses, separated by commas")
                    .taking("HOST:PORT"),
            Flag.text(
                            "trusted-ca-file",
                            "",
                            "use only endpoints from SRV records whose certificate is verified by these CA certificates")
                    .taking("FILE"),
            Flag.of("retry-delay", Kind.DURATION, "1m0s", "delay before an unreachable endpoint is retried"));

    private final Values flags;
    private final SrvOptions discovery;

    private GatewayCommand(Values flags) {
        this.flags = flags;
        this.discovery = new SrvOptions(flags);
    }

    /** Returns the subcommand {@code start}. */
    public static Subcommand command() {
        var manual = Manual.of("start", "", "Start the TCP gateway")
                .details("Forwards each connection to one endpoint, and fails over to another if that is unreachable.")
                .examples("kvorum gateway start --endpoints host1:2379,host2:2379,host3:2379");
        var flags = Stream.of(FLAGS, SrvOptions.FLAGS).flatMap(List::stream).toArray(Flag[]::new);
        return Subcommand.of(manual, ProxyHandler.of(values -> new GatewayCommand(values).run()), flags);
    }

    private void run() throws IOException, InterruptedException {
        var environment = ClassPathServices.load(Environment.class);
        var targets = targets(environment.clock());
        var listen = Target.parse(Addresses.listening(flags.text("listen-addr")), 0, 0);
        var address = new InetSocketAddress(listen.host(), listen.port());
        for (var target : targets) {
            if (Addresses.reaches(new InetSocketAddress(target.host(), target.port()), address)) {
                throw misuse("--listen-addr " + listen + " is also the endpoint " + target
                        + ": the gateway would connect to itself");
            }
        }
        var choice = new EndpointSelector(
                targets, flags.duration("retry-delay"), environment.ticker()::nanos, environment.random());
        try (var gateway = new TcpGateway(address, choice)) {
            LOG.atInfo()
                    .addKeyValue("listen-address", Objects.toString(gateway.address()))
                    .addKeyValue(
                            "endpoints", targets.stream().map(Target::toString).toList())
                    .log("ready to proxy client requests");
            ServiceManager.ready();
            gateway.await();
        }
    }

    private List<Target> targets(InstantSource clock) throws IOException {
        var targets = new ArrayList<Target>();
        var trusted = flags.text("trusted-ca-file");
        var certificates = trusted.isEmpty() ? null : certificates(Path.of(trusted), clock);
        try {
            if (discovery.domain().isEmpty()) {
                flags.list("endpoints").forEach(endpoint -> targets.add(Target.parse(endpoint.strip(), 0, 0)));
                if (targets.isEmpty()) {
                    throw misuse("no endpoints found");
                }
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
            throw misuse("no endpoint of " + discovery.domain() + " can be used; see the log output for the cause");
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
            // A member that has not joined its cluster delays the handshake of a client that offers only HTTP/2.
            certificates.handshake(socket, target.host(), "h2", "http/1.1").close();
            return true;
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("endpoint", target)
                    .addKeyValue("error", e.getMessage())
                    .log("ignored an endpoint without a valid certificate");
            return false;
        }
    }

    private static CommandFailure misuse(@Nullable String text) {
        return new CommandFailure(CommandFailure.ERROR, String.valueOf(text));
    }
}
