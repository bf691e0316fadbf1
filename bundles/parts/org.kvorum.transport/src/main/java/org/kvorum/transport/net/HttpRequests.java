// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Futures;
import org.kvorum.sockets.FailedWrites;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.text.MemberUrl;
import org.kvorum.tls.ConnectionOutdated;

/** Sends requests with short responses, and reuses their connections. Loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection, and the close is handled
public final class HttpRequests {
    /** Requests with this query use connections of their own, which no large request can block. */
    static final String SMALL = "?small";

    private static final int RESPONSE_BYTES_MAX = 64 << 20;
    private static final String FAILURES = "failures";
    private static final int IDLE_MAX = 64;

    private final PeerLoop loop;
    private final Duration dialTimeout;
    private final Map<Pool, Deque<Channel>> idle = new HashMap<>();
    private final Set<Channel> open = new HashSet<>();
    private final Set<Channel> outdated = new HashSet<>();
    private boolean closed;

    private record Pool(MemberUrl url, boolean small) {}

    /** Creates an object without connections. */
    public HttpRequests(PeerLoop loop, Duration dialTimeout) {
        this.loop = loop;
        this.dialTimeout = dialTimeout;
    }

    /**
     * Sends a request and releases it.
     *
     * @param timeout the time until the response must be complete
     * @return completes on the loop, exceptionally if there is no response; if the caller completes it, the connection
     *     is closed, unless the request was not sent yet
     */
    public CompletableFuture<HttpReply> send(MemberUrl url, FullHttpRequest request, Duration timeout) {
        assert loop.executor().inEventLoop();
        request.headers().set(HttpHeaderNames.HOST, url.authority());
        HttpUtil.setContentLength(request, request.content().readableBytes());
        var exchange = new Exchange(url, request);
        exchange.timer = loop.executor()
                .schedule(
                        () -> exchange.fail(
                                exchange.channel == null
                                        ? loop.connectTimeout(url)
                                        : new TimeoutException("timeout awaiting response")),
                        timeout.toNanos(),
                        TimeUnit.NANOSECONDS);
        exchange.reply.whenComplete((reply, failure) -> exchange.over());
        if (closed) {
            exchange.fail(new IOException("transport is closed"));
            return exchange.reply;
        }
        var kept = idle.get(exchange.pool);
        var channel = kept == null ? null : kept.pollLast();
        if (channel != null) {
            exchange.start(channel);
        } else {
            var connecting = loop.connect(url, dialTimeout, new ClientPipeline());
            connecting.addListener(done -> {
                if (done.isSuccess()) {
                    exchange.start(connecting.getNow());
                } else {
                    exchange.fail(done.cause());
                }
            });
        }
        return exchange.reply;
    }

    /** Closes all connections. Pending requests fail. */
    public void close() {
        closed = true;
        idle.clear();
        Set.copyOf(open).forEach(Channel::close);
    }

    /** Keeps a connection for the next request. One that is still in its handshake is taken last. */
    private void keep(Pool pool, Channel channel, boolean used) {
        var kept = idle.computeIfAbsent(pool, _ -> new ArrayDeque<>());
        if (closed || outdated.contains(channel) || IDLE_MAX <= kept.size()) {
            channel.close();
        } else if (used) {
            kept.addLast(channel);
        } else {
            kept.addFirst(channel);
        }
    }

    /** Closes a connection with outdated certificates as soon as it is idle. */
    private void retire(Channel channel) {
        if (open.contains(channel)
                && outdated.add(channel)
                && idle.values().stream().anyMatch(kept -> kept.remove(channel))) {
            channel.close();
        }
    }

    private void lost(Pool pool, Channel channel) {
        outdated.remove(channel);
        var kept = idle.get(pool);
        if (kept != null) {
            kept.remove(channel);
            if (kept.isEmpty()) {
                idle.remove(pool);
            }
        }
    }

    private final class ClientPipeline extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            channel.pipeline()
                    .addLast(new HttpClientCodec(), new HttpObjectAggregator(RESPONSE_BYTES_MAX), FailedWrites.INSTANCE)
                    .addLast(FAILURES, new Failures());
        }
    }

    /** The last handler of a connection, also while it is idle. */
    private final class Failures extends ChannelInboundHandlerAdapter {
        final CompletableFuture<Void> handshake = new CompletableFuture<>();

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent done) {
                Futures.complete(handshake, null, done.cause());
            } else if (event instanceof ConnectionOutdated connection) {
                connection.drain();
                retire(context.channel());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            handshake.completeExceptionally(new IOException("connection was closed during the TLS handshake"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            handshake.completeExceptionally(cause);
            UnexpectedErrors.log("closing a peer connection after an error", cause);
            context.close();
        }
    }

    /** One request and its response. */
    private final class Exchange {
        private final MemberUrl url;
        private final Pool pool;
        private @Nullable FullHttpRequest request;
        private final CompletableFuture<HttpReply> reply = new CompletableFuture<>();
        private @Nullable ScheduledFuture<?> timer;
        private @Nullable Channel channel;

        Exchange(MemberUrl url, FullHttpRequest request) {
            this.url = url;
            this.pool = new Pool(url, request.uri().endsWith(SMALL));
            this.request = request;
        }

        void start(Channel connected) {
            // Netty removes all handlers of a connection that has ended.
            var state = (Failures) connected.pipeline().get(FAILURES);
            if (state == null || closed) {
                connected.close();
                fail(new IOException("connection to " + url.text() + " was closed before the request was sent"));
                return;
            }
            if (open.add(connected)) {
                connected.closeFuture().addListener(done -> {
                    open.remove(connected);
                    lost(pool, connected);
                });
            }
            if (reply.isDone()) {
                keep(pool, connected, false);
                return;
            }
            channel = connected;
            if (!url.secure()) {
                state.handshake.complete(null);
            }
            // A handshake outlasts a request that times out. A peer with little CPU could otherwise never finish one.
            state.handshake.whenComplete((done, failure) -> {
                if (failure == null) {
                    send(connected);
                } else {
                    channel = null;
                    fail(failure);
                    connected.close();
                }
            });
        }

        private void send(Channel connected) {
            var sent = request;
            if (sent == null) {
                return;
            }
            request = null;
            connected.pipeline().addBefore(FAILURES, "response", new ResponseHandler(this));
            connected.writeAndFlush(sent).addListener(done -> {
                if (!done.isSuccess()) {
                    fail(done.cause());
                }
            });
        }

        void answered(ChannelHandlerContext context, FullHttpResponse response) {
            var body = new byte[response.content().readableBytes()];
            response.content().readBytes(body);
            context.pipeline().remove("response");
            channel = null;
            if (HttpUtil.isKeepAlive(response)) {
                keep(pool, context.channel(), true);
            } else {
                context.close();
            }
            reply.complete(new HttpReply(response.status().code(), response.headers(), Bytes.wrap(body)));
        }

        void fail(Throwable cause) {
            reply.completeExceptionally(cause);
        }

        /** Releases all resources of the exchange, after a success or a failure. */
        void over() {
            if (timer != null) {
                timer.cancel(false);
            }
            if (channel != null && request != null) {
                keep(pool, channel, false);
            } else if (channel != null) {
                channel.close();
            }
            if (request != null) {
                request.release();
                request = null;
            }
        }
    }

    private static final class ResponseHandler extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final Exchange exchange;

        ResponseHandler(Exchange exchange) {
            this.exchange = exchange;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            exchange.answered(context, response);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            exchange.fail(new IOException(
                    "connection to " + exchange.url.text() + " was closed before the response arrived"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            exchange.fail(cause);
            context.fireExceptionCaught(cause);
        }
    }
}
