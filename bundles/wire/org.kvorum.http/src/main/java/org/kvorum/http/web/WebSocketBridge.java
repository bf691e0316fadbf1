// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;
import org.kvorum.sockets.RequestDecoder;
import org.kvorum.text.Digests;

/**
 * Serves a streamed response over a WebSocket. Converts received frames to the body of a POST request, and each message
 * of the response to a frame, so that the HTTP handlers need no changes. The body ends only with the connection, so a
 * unary call gets no response.
 */
final class WebSocketBridge extends ChannelDuplexHandler {
    private static final String BEARER = "Bearer";

    /** The constant of the handshake (RFC 6455, section 1.3). */
    private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{22}==");

    /** Whether only a part of a line is written. A long line is one message in several frames. */
    private boolean inLine;

    private WebSocketBridge() {}

    /** Returns whether the request asks for a WebSocket. */
    static boolean isWanted(HttpHeaders headers) {
        return headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
                && headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
    }

    /** Returns whether the request for a WebSocket has a key, and the only version that there is. */
    static boolean isValid(HttpHeaders headers) {
        return headers.containsValue(HttpHeaderNames.SEC_WEBSOCKET_VERSION, "13", false)
                && KEY.matcher(headers.get(HttpHeaderNames.SEC_WEBSOCKET_KEY, ""))
                        .matches();
    }

    /** Upgrades the connection of a valid request to a WebSocket. The router then serves its data. */
    static void open(ChannelHandlerContext ctx, HttpRequest request, HttpRouter router, int frameBytesMax) {
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS);
        response.headers()
                .set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
                .set(
                        HttpHeaderNames.SEC_WEBSOCKET_ACCEPT,
                        acceptKey(request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_KEY)));
        if (request.headers().containsValue(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, BEARER, false)) {
            response.headers().set(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, BEARER);
        }
        var _ = ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        if (!ctx.channel().isOpen()) {
            return;
        }
        var pipeline = ctx.pipeline();
        var successor = ((HttpConnection) ctx.handler()).successor(router);
        var bridge = new WebSocketBridge();
        pipeline.replace(HttpResponseEncoder.class, null, new WebSocket13FrameEncoder(false));
        pipeline.addAfter(ctx.name(), null, successor);
        pipeline.addAfter(ctx.name(), null, bridge);
        pipeline.addAfter(ctx.name(), null, new CountedFrames(frameBytesMax, successor));
        pipeline.remove(ctx.name());
        pipeline.remove(RequestDecoder.class);
        pipeline.context(bridge).fireChannelRead(post(request));
    }

    private static String acceptKey(String key) {
        var hash = Digests.sha1().digest((key + GUID).getBytes(StandardCharsets.US_ASCII));
        return Base64.getEncoder().encodeToString(hash);
    }

    /** Counts the memory for a frame that has not arrived completely. */
    private static final class CountedFrames extends WebSocket13FrameDecoder {
        private final HttpConnection connection;
        private int used;

        CountedFrames(int frameBytesMax, HttpConnection connection) {
            super(WebSocketDecoderConfig.newBuilder()
                    .maxFramePayloadLength(frameBytesMax)
                    .build());
            this.connection = connection;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
            super.channelRead(ctx, message);
            if (!ctx.channel().isOpen()) {
                return;
            }
            int now = internalBuffer().capacity();
            if (connection.reserve(now - used)) {
                used = now;
            } else {
                var unused = ctx.writeAndFlush(
                        new CloseWebSocketFrame(WebSocketCloseStatus.TRY_AGAIN_LATER, connection.refusal()));
                unused = ctx.close();
            }
        }
    }

    private static HttpRequest post(HttpRequest request) {
        var post = new DefaultHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.POST,
                request.uri(),
                request.headers().copy());
        post.headers().remove(HttpHeaderNames.EXPECT).set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        var token = token(request.headers());
        if (!token.isEmpty()) {
            post.headers().set(HttpHeaderNames.AUTHORIZATION, BEARER + " " + token);
        }
        return post;
    }

    /** Returns the token from a subprotocol or a cookie, because web pages cannot set headers of a WebSocket. */
    private static String token(HttpHeaders headers) {
        for (var cookie : ServerCookieDecoder.LAX.decode(headers.get(HttpHeaderNames.COOKIE, ""))) {
            if (cookie.name().equals("token")) {
                return cookie.value();
            }
        }
        var protocols = headers.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "").split(",", 2);
        return protocols.length == 2 && protocols[0].strip().equals(BEARER) ? protocols[1].strip() : "";
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        switch (message) {
            case CloseWebSocketFrame close -> {
                var _ = ctx.writeAndFlush(close).addListener(ChannelFutureListener.CLOSE);
            }
            case PingWebSocketFrame ping -> {
                var _ = ctx.writeAndFlush(new PongWebSocketFrame(ping.content()));
            }
            case WebSocketFrame frame
            when !(message instanceof PongWebSocketFrame) ->
                ctx.fireChannelRead(new DefaultHttpContent(frame.content()));
            default -> {
                // a pong, or the end of the upgrade request
                ReferenceCountUtil.release(message);
            }
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof HttpContent content) {
            var line = content.content();
            boolean last = message instanceof LastHttpContent;
            if (line.isReadable()) {
                boolean ends = last || line.getByte(line.writerIndex() - 1) == '\n';
                var frame = inLine
                        ? new ContinuationWebSocketFrame(ends, 0, withoutLineEnd(line))
                        : new TextWebSocketFrame(ends, 0, withoutLineEnd(line));
                inLine = !ends;
                var _ = ctx.write(frame, last ? ctx.voidPromise() : promise);
            } else {
                line.release();
            }
            if (last) {
                var _ = ctx.write(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE), promise);
            }
        } else if (message instanceof HttpResponse) {
            // a WebSocket has no status and headers
            promise.trySuccess();
        } else {
            var _ = ctx.write(message, promise);
        }
    }

    private static ByteBuf withoutLineEnd(ByteBuf line) {
        int last = line.writerIndex() - 1;
        return line.getByte(last) == '\n' ? line.writerIndex(last) : line;
    }
}
