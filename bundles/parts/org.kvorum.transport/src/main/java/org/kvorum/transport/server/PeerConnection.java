// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.sockets.BadRequest;
import org.kvorum.sockets.ConnectionFailures;
import org.kvorum.transport.peer.StreamOutlet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to the peer port. It has requests one after the other, or a single one that is answered with a stream.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection, and the close is handled
final class PeerConnection extends SimpleChannelInboundHandler<Object> {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);
    private static final long LINGER_SECONDS = 5;
    private static final int SMALL_BYTES = 32 * 1024;

    private final Function<PeerExchange, RequestBody> router;
    private final Consumer<Throwable> broken;
    private final MemoryBudget.Pool memory;
    private @Nullable Turn turn;
    private @Nullable StreamOutlet outlet;

    /**
     * Creates the handler of one connection.
     *
     * @param router selects the receiver of each request's body
     * @param memory counts the bodies that have not arrived completely
     * @param broken called for faults in the code; failures of the connection only end it
     */
    PeerConnection(Function<PeerExchange, RequestBody> router, MemoryBudget.Pool memory, Consumer<Throwable> broken) {
        this.memory = memory;
        this.router = router;
        this.broken = broken;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object part) {
        if (part instanceof BadRequest bad) {
            if (outlet == null) {
                context.writeAndFlush(bad.answer()).addListener(ChannelFutureListener.CLOSE);
            } else {
                context.close();
            }
            return;
        }
        if (part instanceof HttpRequest request) {
            if (turn != null || !context.channel().isWritable()) {
                // The protocol does not allow another request before the response is read.
                context.close();
                return;
            }
            begin(context, request);
        }
        var current = turn;
        if (part instanceof HttpContent content && current != null) {
            current.part(content);
        }
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) {
        if (HttpUtil.is100ContinueExpected(request)) {
            context.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
        var begun = new Turn(context.channel(), request);
        turn = begun;
        begun.body = router.apply(begun);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (outlet != null && context.channel().isWritable()) {
            outlet.drain();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        var current = turn;
        turn = null;
        if (current != null) {
            current.aborted();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (ConnectionFailures.include(cause) || cause instanceof ReadTimeoutException) {
            LOG.atDebug()
                    .addKeyValue("remote", context.channel().remoteAddress())
                    .addKeyValue("error", cause.toString())
                    .log("peer connection failed");
        } else {
            broken.accept(cause);
        }
        context.close();
    }

    /** A request from its first byte to the end of both its body and its response. */
    private final class Turn implements PeerExchange {
        private final Channel channel;
        private final HttpRequest request;
        private @Nullable RequestBody body;
        private int bodyBytes;
        private boolean received;
        private boolean answered;

        Turn(Channel channel, HttpRequest request) {
            this.channel = channel;
            this.request = request;
        }

        void part(HttpContent content) {
            var taker = body;
            if (taker != null && !answered && content.content().isReadable()) {
                taker.part(content.content());
                if (!count(taker.bytes())) {
                    aborted();
                    answer(HttpResponses.text(503, "not enough memory for the request; try again"));
                }
            }
            if (content instanceof LastHttpContent) {
                received = true;
                count(0);
                body = null;
                if (taker != null && !answered) {
                    taker.end();
                }
                overIfBoth();
            }
        }

        /**
         * Returns {@code false} if there is not enough memory. Large bodies leave memory for small ones, and for
         * clients.
         */
        private boolean count(int bytes) {
            long limit = bytes <= SMALL_BYTES ? memory.bytesMax() : memory.bytesMax() / 4 * 3;
            if (!memory.take(bytes - bodyBytes, bytes <= bodyBytes ? Long.MAX_VALUE : limit)) {
                return false;
            }
            bodyBytes = bytes;
            return true;
        }

        void aborted() {
            count(0);
            if (body != null) {
                body.aborted();
                body = null;
            }
        }

        @Override
        public HttpRequest request() {
            return request;
        }

        @Override
        public String path() {
            int query = request.uri().indexOf('?');
            return query < 0 ? request.uri() : request.uri().substring(0, query);
        }

        @Override
        public Channel channel() {
            return channel;
        }

        @Override
        public void answer(FullHttpResponse response) {
            if (answered || !channel.isActive()) {
                response.release();
                return;
            }
            answered = true;
            boolean hasBody = HttpUtil.isTransferEncodingChunked(request) || HttpUtil.getContentLength(request, 0L) > 0;
            boolean keep = HttpUtil.isKeepAlive(request) && (received || !hasBody);
            if (!keep) {
                response.headers().set(HttpHeaderNames.CONNECTION, "close");
            }
            if (is("HEAD")) {
                response.content().clear();
            }
            channel.writeAndFlush(response);
            if (!keep) {
                // Do not close immediately: with unread bytes, the peer could lose the response.
                turnOffAfterLinger();
            }
            overIfBoth();
        }

        @Override
        public void stream(StreamOutlet to, HttpResponse head) {
            answered = true;
            if (channel.pipeline().get(ReadTimeoutHandler.class) != null) {
                channel.pipeline().remove(ReadTimeoutHandler.class);
            }
            outlet = to;
            channel.writeAndFlush(head);
            if (channel.pipeline().get(HttpResponseEncoder.class) != null) {
                // the outlet encodes its chunks itself
                channel.pipeline().remove(HttpResponseEncoder.class);
            }
            to.attach(channel);
        }

        private void turnOffAfterLinger() {
            if (received) {
                channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            } else {
                channel.eventLoop().schedule(() -> channel.close(), LINGER_SECONDS, TimeUnit.SECONDS);
            }
        }

        private void overIfBoth() {
            if (received && answered && outlet == null && turn == this) {
                turn = null;
            }
        }
    }
}
