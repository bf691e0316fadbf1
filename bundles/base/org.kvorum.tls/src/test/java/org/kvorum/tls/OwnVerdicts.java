// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The verdicts of this bundle, with the options that a member gives its ports. */
final class OwnVerdicts extends Verdicts {
    private final TlsProvider provider;
    private final Map<Port, EchoServer> servers = new EnumMap<>(Port.class);
    private final ServerSocket listener = Probe.listen();
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ClientTls dialing;

    OwnVerdicts(Path directory, TlsProvider provider) throws Exception {
        this(directory, provider, CHAINS.values());
    }

    OwnVerdicts(Path directory, TlsProvider provider, Collection<ChainCases.Chain> chains) throws Exception {
        super(directory, chains);
        this.provider = provider;
        this.dialing = client(authorities);
    }

    private static ClientTls client(Path trusted) throws IOException {
        var files = new TlsFiles("", "", trusted.toString(), "");
        return new ClientTls(
                new ClientTlsOptions(files, "", false, CertificateCheck.NONE, TlsProtocols.DEFAULT, List.of()),
                TlsProvider.AUTO,
                InstantSource.system());
    }

    private EchoServer open(Port port) throws IOException {
        var files = port == Port.OPEN
                ? new TlsFiles(changingCertificate.toString(), changingKey.toString(), "", "")
                : new TlsFiles(
                        certificate.toString(),
                        key.toString(),
                        authorities.toString(),
                        port == Port.REVOKING ? revocations.toString() : "");
        CertificateCheck check = port == Port.PEER
                ? new AddressCheck()
                : new AllowedNames(List.of(), port == Port.NAMED ? List.of(ALLOWED_HOST) : List.of());
        return new EchoServer(new ServerTlsOptions(files, false, check, TlsProtocols.DEFAULT, List.of(), provider));
    }

    @Override
    String call(Port port, Probe probe, String version, String... suites) throws Exception {
        var server = servers.computeIfAbsent(port, missing -> Draft.unchecked(() -> open(port)));
        int number = server.address().getPort();
        if (provider != TlsProvider.BORINGSSL || port == Port.OPEN) {
            return probe.call(number, version, suites);
        }
        // Each case begins with BoringSSL, and has the second attempt that this provider promises.
        server.forgetFailures();
        var verdict = probe.call(number, version, suites);
        return verdict.equals(Probe.ACCEPTED) || !server.hasNotedFailure()
                ? verdict
                : probe.call(number, version, suites);
    }

    @Override
    String dial(String host, Probe probe) throws Exception {
        if (provider != TlsProvider.BORINGSSL) {
            return dial(dialing, host, probe);
        }
        // As if the server had shown an ordinary certificate before. Its new one may need a second attempt.
        var address = host + ":" + listener.getLocalPort();
        dialing.choice().opened(address);
        dialing.choice().forget(address);
        var verdict = dial(dialing, host, probe);
        loop.submit(() -> {}).sync();
        return dialing.choice().hasFallenBack(address) ? dial(dialing, host, probe) : verdict;
    }

    private String dial(ClientTls client, String host, Probe probe) throws Exception {
        var channel = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(client.newHandler(host, listener.getLocalPort()))
                .connect(listener.getLocalSocketAddress())
                .sync()
                .channel();
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                // the probe reports the refusal
            }
        });
        try {
            return probe.respond(listener.accept());
        } finally {
            channel.close().sync();
        }
    }

    @Override
    boolean reload() {
        Optional.ofNullable(servers.remove(Port.OPEN)).ifPresent(EchoServer::close);
        try {
            servers.put(Port.OPEN, open(Port.OPEN));
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    @Override
    boolean trusts(Path file, Probe probe) throws Exception {
        ClientTls client;
        try {
            client = client(file);
        } catch (IOException refused) {
            return false;
        }
        try (client) {
            return dial(client, "127.0.0.1", probe).equals(Probe.ACCEPTED);
        }
    }

    @Override
    public void close() throws IOException {
        servers.values().forEach(EchoServer::close);
        dialing.close();
        listener.close();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
