// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A server on a free port that answers with what it receives, and with the common name of the client. */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection, which the caller notices
final class EchoServer implements AutoCloseable {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ChannelGroup connections = new DefaultChannelGroup(loop.next());

    /** A close future is too early: a handshake that the other side abandons fails in a later task of the loop. */
    private final Queue<CompletableFuture<Void>> ends = new ConcurrentLinkedQueue<>();

    private final ServerTls tls;
    private boolean keeps;
    private final Channel listener;

    EchoServer(ServerTlsOptions options) throws IOException {
        this(options, InstantSource.system());
    }

    EchoServer(ServerTlsOptions options, InstantSource clock) throws IOException {
        tls = new ServerTls(options, "test", clock);
        listener = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(pipeline(() -> tls.newHandler(false, Error.class::isInstance), Echo::new))
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
    }

    ServerTls tls() {
        return tls;
    }

    /** Returns whether the next client gets the JDK. Waits until the server has seen the end of all connections. */
    boolean hasNotedFailure() throws Exception {
        ends.forEach(CompletableFuture::join);
        return loop.submit(() -> tls.choice().hasFallenBack("127.0.0.1")).get();
    }

    void forgetFailures() throws Exception {
        ends.forEach(CompletableFuture::join);
        loop.submit(() -> tls.choice().forget("127.0.0.1")).get();
    }

    /** Returns whether each open connection, of either side, uses BoringSSL. */
    List<Boolean> usesBoringSsl() {
        return connections.stream()
                .map(channel ->
                        channel.pipeline().get(SslHandler.class).engine() instanceof ReferenceCountedOpenSslEngine)
                .toList();
    }

    /** Returns the number of open connections; each counts twice, for its two sides. */
    int openEnds() {
        return connections.size();
    }

    /** Lets the following calls of {@link #ask} leave their connections open. */
    void keepConnections() {
        keeps = true;
    }

    /** Closes all connections, and waits for that. */
    void closeConnections() {
        connections.close().awaitUninterruptibly();
    }

    InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /** Opens a connection, sends a text, and returns the response. */
    String ask(ClientTlsOptions options) throws IOException {
        try (var client = new ClientTls(options, TlsProvider.AUTO, InstantSource.system())) {
            return ask(client);
        }
    }

    String ask(ClientTls client) throws IOException {
        return ask(() -> client.newHandler("localhost", address().getPort()));
    }

    String ask(Supplier<ChannelHandler> client) throws IOException {
        var response = new CompletableFuture<String>();
        var channel = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(pipeline(client, () -> new Answer(response)))
                .connect(address())
                .syncUninterruptibly()
                .channel();
        channel.writeAndFlush(Unpooled.copiedBuffer("hello", StandardCharsets.US_ASCII));
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        } finally {
            if (!keeps || response.isCompletedExceptionally()) {
                channel.close().awaitUninterruptibly();
            }
        }
    }

    private ChannelInitializer<Channel> pipeline(Supplier<ChannelHandler> tls, Supplier<ChannelHandler> handler) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                connections.add(channel);
                var end = new CompletableFuture<Void>();
                ends.add(end);
                channel.pipeline().addLast(tls.get(), handler.get(), new ChannelInboundHandlerAdapter() {
                    @Override
                    public void handlerRemoved(ChannelHandlerContext ctx) {
                        end.complete(null);
                    }
                });
            }
        };
    }

    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            var session = ctx.pipeline().get(SslHandler.class).engine().getSession();
            var name = CertificateNames.commonName(session).orElse("nobody");
            ctx.write(message);
            ctx.writeAndFlush(Unpooled.copiedBuffer(" " + name + "\n", StandardCharsets.US_ASCII));
        }
    }

    private static final class Answer extends ChannelInboundHandlerAdapter {
        private final CompletableFuture<String> response;
        private final StringBuilder text = new StringBuilder();

        Answer(CompletableFuture<String> response) {
            this.response = response;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            text.append(((ByteBuf) message).toString(StandardCharsets.US_ASCII));
            ReferenceCountUtil.release(message);
            if (text.indexOf("\n") >= 0) {
                response.complete(text.toString().strip());
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            response.completeExceptionally(cause);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            response.completeExceptionally(new IOException("closed"));
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        tls.close();
    }
}
