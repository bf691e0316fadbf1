// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SocketsTest {
    private final CompletableFuture<Void> accepted = new CompletableFuture<>();
    private final List<EventLoopGroup> loops = new ArrayList<>();

    @AfterEach
    void stop() {
        loops.forEach(loop -> loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly());
    }

    static Stream<Sockets> implementations() {
        return Stream.of(new NioSockets(), Sockets.fastest());
    }

    @ParameterizedTest
    @MethodSource("implementations")
    void connectsOverTcp(Sockets sockets) throws Exception {
        EventLoopGroup loop = start(sockets);
        Channel server = listen(loop, sockets.server(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        new Bootstrap()
                .group(loop)
                .channelFactory(sockets.client())
                .handler(new ChannelInboundHandlerAdapter())
                .connect(server.localAddress())
                .sync();
        accepted.get();
    }

    @ParameterizedTest
    @MethodSource("implementations")
    void listensAtAUnixDomainSocket(Sockets sockets, @TempDir Path directory) throws Exception {
        EventLoopGroup loop = start(sockets);
        Path file = directory.resolve("socket");
        listen(loop, sockets.unixServer(), sockets.unixAddress(file.toString()));
        try (SocketChannel client = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            client.connect(UnixDomainSocketAddress.of(file));
            accepted.get();
        }
    }

    private EventLoopGroup start(Sockets sockets) {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, sockets.handlers());
        loops.add(loop);
        return loop;
    }

    private Channel listen(EventLoopGroup loop, ChannelFactory<? extends ServerChannel> channels, SocketAddress address)
            throws Exception {
        return new ServerBootstrap()
                .group(loop)
                .channelFactory(channels)
                .childHandler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(ChannelHandlerContext ctx) {
                        accepted.complete(null);
                    }
                })
                .bind(address)
                .sync()
                .channel();
    }

    @Test
    void admissionClosesConnectionsThatTheProcessCannotTake() {
        var first = new EmbeddedChannel();
        var second = new EmbeddedChannel();
        var server = new EmbeddedChannel(new ConnectionLimiter(first::isOpen));

        server.writeInbound(second);
        assertThat(server.<Channel>readInbound()).isSameAs(second);
        assertThat(second.isOpen()).isTrue();

        first.close().syncUninterruptibly();
        server.writeInbound(second);
        assertThat(server.<Channel>readInbound()).isNull();
        assertThat(second.isOpen()).isFalse();
    }
}
