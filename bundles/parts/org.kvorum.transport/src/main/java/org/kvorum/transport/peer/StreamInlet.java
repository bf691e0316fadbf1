// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.concurrent.Backoff;
import org.kvorum.raft.Message;
import org.kvorum.sockets.ConnectionFailures;
import org.kvorum.sockets.FailedWrites;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.text.MemberUrl;
import org.kvorum.tls.ConnectionOutdated;
import org.kvorum.transport.codec.StreamDecoder;
import org.kvorum.transport.codec.StreamKind;
import org.kvorum.transport.net.PeerErrors;
import org.kvorum.transport.net.PeerHeaders;
import org.kvorum.transport.net.PeerUrls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The reading end of a stream: a request to the peer with an endless response. It reconnects after each failure, until
 * it is closed.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection, and the close is handled
final class StreamInlet {
    /** Begins with etcd's 100 ms, and stays below an election timeout. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofMillis(800));

    private static final Logger LOG = LoggerFactory.getLogger(StreamInlet.class);
    private static final int CHUNK_BYTES_MAX = 1 << 20;
    private static final int REFUSAL_BYTES_MAX = 1024;

    private final long peerId;
    private final StreamKind kind;
    private final TransportContext local;
    private final PeerUrls urls;
    private final Activity activity;

    /** Connections with outdated certificates. Each is read until the peer moves the stream to a newer one. */
    private final Set<Channel> outdated = new HashSet<>();

    private @Nullable Channel channel;
    private int retries;
    private @Nullable ScheduledFuture<?> retry;
    private boolean closed;
    private boolean up;
    /**
     * Whether the last attempt was successful, but its stream has ended since then. The next attempt starts
     * immediately, to find out whether the peer has stopped.
     */
    private boolean wasUp;
    /**
     * Whether data has arrived since the last immediate reconnect. If not, the next attempt waits like after a failure.
     */
    private boolean fruitful = true;
    /** The last logged rejection. It is logged only once, because further attempts usually get the same one. */
    private String loggedRejection = "";

    StreamInlet(long peerId, StreamKind kind, TransportContext local, PeerUrls urls, Activity activity) {
        this.peerId = peerId;
        this.kind = kind;
        this.local = local;
        this.urls = urls;
        this.activity = activity;
    }

    private void logged(LoggingEventBuilder event, String message) {
        event.addKeyValue("stream-reader-type", kind.label())
                .addKeyValue("local-member-id", local.headers().localId())
                .addKeyValue("remote-peer-id", Long.toHexString(peerId))
                .log(message);
    }

    /** Connects to the peer and sends the request. */
    void dial() {
        retry = null;
        if (closed) {
            return;
        }
        var url = urls.inUse();
        var initializer = new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel opened) {
                opened.pipeline()
                        .addLast(
                                new HttpClientCodec(
                                        new HttpDecoderConfig().setMaxChunkSize(CHUNK_BYTES_MAX), false, false),
                                FailedWrites.INSTANCE,
                                new Reader(url));
            }
        };
        var connecting = local.loop().connect(url, local.options().dialTimeout(), initializer);
        connecting.addListener(done -> {
            var connected = connecting.getNow();
            if (closed) {
                if (done.isSuccess()) {
                    connected.close();
                }
            } else if (done.isSuccess()) {
                channel = connected;
                connected.closeFuture().addListener(ended -> lost(connected));
            } else {
                urls.failed(url);
                activity.failed(failure("dial", PeerErrors.text(url, done.cause())));
                goneAgain();
                retryLater();
            }
        });
    }

    /** Connects without further delay, because the peer has just shown that it is running. */
    void dialSoon() {
        var waiting = retry;
        if (waiting != null && waiting.cancel(false)) {
            retries = 0;
            dial();
        }
    }

    void close() {
        closed = true;
        if (retry != null) {
            retry.cancel(false);
        }
        if (channel != null) {
            channel.close();
        }
        Set.copyOf(outdated).forEach(Channel::close);
    }

    /** Connects again without closing the stream, so that no message is lost. */
    @SuppressWarnings("ReferenceEquality")
    private void renew(Channel old) {
        if (channel == old && up) {
            outdated.add(old);
            channel = null;
            up = false;
            dial();
        } else if (channel == old) {
            old.close();
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void lost(Channel lost) {
        if (channel == lost) {
            channel = null;
            if (!closed && up) {
                up = false;
                wasUp = true;
                if (fruitful) {
                    fruitful = false;
                    dial();
                } else {
                    retryLater();
                }
            } else if (!closed) {
                goneAgain();
                retryLater();
            }
        }
    }

    /** Reports the peer as disconnected if its stream has ended and the following attempt has failed, too. */
    private void goneAgain() {
        if (wasUp) {
            wasUp = false;
            local.handler().disconnected(peerId);
        }
    }

    private void retryLater() {
        assert retry == null && channel == null : "two concurrent connection attempts";
        long nanos = BACKOFF.delay(retries++).toNanos();
        long jitter = local.environment().random().nextLong(nanos / 4);
        retry = UnexpectedErrors.watched(
                local.loop().executor().schedule(this::dial, nanos + jitter, TimeUnit.NANOSECONDS));
    }

    /** Returns a failure of this stream in the words of etcd. */
    private String failure(String action, String reason) {
        return "failed to " + action + " " + Long.toHexString(peerId) + " on " + kind.label() + " (" + reason + ")";
    }

    private String describe() {
        return kind.label() + " peer-id=" + Long.toHexString(peerId);
    }

    private void take(Message message) {
        if (message.to() != local.options().localId()) {
            // The message is for a member that had this address before.
            local.traffic().receiveFailed(peerId);
        } else if (!local.handler().process(message)) {
            local.traffic().receiveFailed(peerId);
            LOG.atDebug().addKeyValue("stream", describe()).log("dropped message, receiving buffer is full");
        }
    }

    private final class Reader extends SimpleChannelInboundHandler<HttpObject> {
        private final MemberUrl url;
        private final StringBuilder refusal = new StringBuilder();
        private @Nullable StreamDecoder decoder;
        private int status;
        private String clusterId = "";
        private String error = "unexpected EOF";

        Reader(MemberUrl url) {
            this.url = url;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            var request = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1,
                    HttpMethod.GET,
                    kind.path() + local.headers().localId());
            local.headers().stamp(request.headers());
            request.headers().set(HttpHeaderNames.HOST, url.authority()).set(PeerHeaders.TO, Long.toHexString(peerId));
            // The request is sent after the TLS handshake, which has its own timeout.
            context.writeAndFlush(request).addListener(sent -> {
                if (sent.isSuccess()) {
                    long nanos = local.options().readTimeout().toNanos();
                    context.pipeline()
                            .addBefore(context.name(), null, new ReadTimeoutHandler(nanos, TimeUnit.NANOSECONDS));
                }
            });
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            if (part.decoderResult().isFailure()) {
                throw new WireFormatException("malformed HTTP response");
            }
            if (part instanceof HttpResponse response) {
                begin(response);
            }
            if (part instanceof HttpContent content) {
                if (decoder != null) {
                    int bytes = content.content().readableBytes();
                    if (0 < bytes) {
                        fruitful = true;
                        retries = 0;
                    }
                    local.traffic().received(peerId, bytes);
                    decoder.decode(content.content(), StreamInlet.this::take);
                } else if (refusal.length() < REFUSAL_BYTES_MAX) {
                    refusal.append(content.content().toString(StandardCharsets.UTF_8));
                }
                if (part instanceof LastHttpContent) {
                    end(context);
                }
            }
        }

        private void begin(HttpResponse response) {
            status = response.status().code();
            clusterId = response.headers().get(PeerHeaders.CLUSTER_ID, "");
            if (status == 200 && local.headers().knowsStreams(response.headers())) {
                decoder = kind.newDecoder(local.options().localId(), peerId);
                up = true;
                wasUp = false;
                loggedRejection = "";
                activity.identify(response.headers());
                activity.readerOpened();
                logged(LOG.atInfo(), "established TCP streaming connection with remote peer");
            }
        }

        private void end(ChannelHandlerContext context) {
            if (decoder != null) {
                error = "EOF";
            } else {
                urls.failed(url);
                var reason = switch (status) {
                    case 404 ->
                        "peer " + Long.toHexString(peerId) + " failed to find local node "
                                + local.headers().localId();
                    case 410 -> "the member has been permanently removed from the cluster";
                    case 412 -> refusal.toString().strip();
                    default -> "unhandled http status " + status;
                };
                activity.failed(failure("dial", reason));
                if (status == 410) {
                    LOG.atWarn()
                            .addKeyValue("stream", describe())
                            .log("peer reports that this member was removed from the cluster");
                    local.handler().removed();
                } else if (status == 412 && !refusal.toString().equals(loggedRejection)) {
                    loggedRejection = refusal.toString();
                    var cause =
                            reason.equals(PeerHeaders.INCOMPATIBLE_VERSION) ? "server version incompatibility" : reason;
                    LOG.atWarn()
                            .addKeyValue("remote-peer-id", Long.toHexString(peerId))
                            .addKeyValue("remote-peer-cluster-id", clusterId)
                            .addKeyValue("local-member-id", local.headers().localId())
                            .addKeyValue(
                                    "local-member-cluster-id", local.headers().clusterId())
                            .addKeyValue("error", reason)
                            .log("request sent was ignored by remote peer due to " + cause);
                } else {
                    LOG.atDebug()
                            .addKeyValue("stream", describe())
                            .addKeyValue("status", status)
                            .addKeyValue("reason", refusal)
                            .log("peer refused a stream");
                }
            }
            context.close();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ConnectionOutdated connection) {
                connection.drain();
                renew(context.channel());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (outdated.remove(context.channel())) {
                // The end may arrive before the new stream does. If that fails, it reports the peer.
                wasUp = !up;
                activity.readerReplaced();
            } else if (decoder != null) {
                logged(LOG.atWarn().addKeyValue("error", error), "lost TCP streaming connection with remote peer");
                activity.readerLost(failure("read", error));
            } else if (status == 0) {
                urls.failed(url);
                activity.failed(failure("dial", error));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (ConnectionFailures.include(cause)
                    || cause instanceof WireFormatException
                    || cause instanceof ReadTimeoutException) {
                error = PeerErrors.text(url, cause);
                LOG.atDebug()
                        .addKeyValue("stream", describe())
                        .addKeyValue("error", cause)
                        .log("peer stream failed");
                urls.failed(url);
            } else {
                local.handler().failed(cause);
            }
            context.close();
        }
    }
}
