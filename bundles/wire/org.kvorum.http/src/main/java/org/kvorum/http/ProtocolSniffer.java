// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.http2.Http2Connection;
import org.kvorum.http.http2.SocketReads;
import org.kvorum.http.web.WebDispatcher;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.tls.CertificateNames;

/**
 * The first handler of a connection. It makes HTTP/2, which gRPC needs, and HTTP/1.1 possible on one port: HTTP/2
 * starts with a preface. Then it removes itself.
 */
final class ProtocolSniffer extends ByteToMessageDecoder {
    private static final byte[] PREFACE = "PRI * HTTP/2.0".getBytes(StandardCharsets.US_ASCII);

    private final PortSecurity security;
    private final HandshakeDelay delay;
    private final WebDispatcher http;
    private final ConnectionMemory memory;
    private final Consumer<Channel> opened;
    private final BiFunction<String, ConnectionMemory.Account, Http2Connection> http2;

    /**
     * Creates the handler.
     *
     * @param http2 creates the handler for HTTP/2, for the user that the certificate of the client names
     */
    ProtocolSniffer(
            PortSecurity security,
            HandshakeDelay delay,
            WebDispatcher http,
            ConnectionMemory memory,
            Consumer<Channel> opened,
            BiFunction<String, ConnectionMemory.Account, Http2Connection> http2) {
        this.memory = memory;
        this.opened = opened;
        this.delay = delay;
        this.security = security;
        this.http = http;
        this.http2 = http2;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        delay.installBefore(ctx, () -> {
            security.install(ctx.pipeline(), ctx.name());
            delay.installBefore(ctx, () -> {});
        });
        memory.account(ctx.channel());
        opened.accept(ctx.channel());
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event == WebDispatcher.STOP) {
            var _ = ctx.close();
        }
        super.userEventTriggered(ctx, event);
    }

    /** A client may also fail before its first request, for example with an alert of TLS. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        UnexpectedErrors.log("closing a client connection after an error", cause);
        var _ = ctx.close();
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        int seen = Math.min(in.readableBytes(), PREFACE.length);
        for (int i = 0; i < seen; i++) {
            if (in.getByte(in.readerIndex() + i) != PREFACE[i]) {
                seen = 0;
            }
        }
        var tls = ctx.pipeline().get(SslHandler.class);
        if (seen == PREFACE.length || (tls != null && "h2".equals(tls.applicationProtocol()))) {
            becomeHttp2(ctx, tls);
        } else if (seen == 0) {
            http.install(ctx.pipeline(), ctx.name());
            ctx.pipeline().remove(this);
        }
    }

    private void becomeHttp2(ChannelHandlerContext ctx, @Nullable SslHandler tls) {
        String user = null;
        if (tls == null) {
            SocketReads.share(ctx.channel());
        } else if (security.usersFromCertificates()) {
            // Such a port requires a certificate.
            user = CertificateNames.commonName(tls.engine().getSession()).orElse("");
        }
        ctx.pipeline().addAfter(ctx.name(), null, http2.apply(user, memory.account(ctx.channel())));
        ctx.pipeline().remove(this);
    }
}
