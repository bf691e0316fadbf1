// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.sockets.FailedWrites;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.text.ErrorText;
import org.kvorum.text.MemberUrl;
import org.kvorum.transport.net.PeerErrors;
import org.kvorum.transport.net.ResumeMessage;

/**
 * One request of a {@link SnapshotUpload}, with the message and the database. The file loop reads one piece at a time,
 * only when the connection has space. So a database of any size needs little memory.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection, and the close is handled
final class SnapshotRequest {
    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    /** The receiver reads the whole database before it responds, at least this fast. */
    private static final long CHECKED_BYTES_PER_SECOND = 64 << 20;

    private final TransportContext local;
    private final MemberUrl url;
    private final Content content;
    private final Outcome outcome;
    private final int checksumBytes;
    private @Nullable Channel channel;
    private @Nullable ScheduledFuture<?> timer;

    /** The bytes of the database that are not read yet. */
    private long missing;

    private boolean reading;
    private boolean complete;
    private int onTheWay;
    private boolean over;

    /**
     * The same for all requests of a transfer.
     *
     * @param id distinguishes the transfer from all others
     * @param sizeBytes the size of the whole database
     */
    record Content(long id, Message.InstallSnapshot message, DatabaseReader database, long sizeBytes) {}

    /** Gets one call on the loop, unless the request is closed before. */
    interface Outcome {
        void answered(int status, String text);

        /** The connection has failed. If it was never open, the peer has got nothing. */
        void broken(String failure, boolean wasOpen);

        /** The database cannot be read. */
        void unreadable(String failure);
    }

    /**
     * Creates the request.
     *
     * @param offset where the reader stands, if the request resumes the transfer
     */
    SnapshotRequest(TransportContext local, MemberUrl url, Content content, OptionalLong offset, Outcome outcome) {
        this.local = local;
        this.url = url;
        this.content = content;
        this.outcome = outcome;
        this.missing = content.sizeBytes() - offset.orElse(0);
        this.checksumBytes = offset.isPresent() ? ResumeMessage.CHECKSUM_BYTES : 0;
    }

    void start() {
        var initializer = new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel opened) {
                opened.pipeline()
                        .addLast(
                                new HttpClientCodec(),
                                new HttpObjectAggregator(RESPONSE_BYTES_MAX),
                                FailedWrites.INSTANCE,
                                new ResponseReader());
            }
        };
        var connecting = local.loop().connect(url, local.options().dialTimeout(), initializer);
        connecting.addListener(done -> {
            var connected = connecting.getNow();
            if (over) {
                if (done.isSuccess()) {
                    connected.close();
                }
            } else if (done.isSuccess()) {
                channel = connected;
                writeHead(connected);
                next();
            } else {
                broken(PeerErrors.text(url, done.cause()));
            }
        });
    }

    private void writeHead(Channel connected) {
        var bytes = RaftCodec.encode(content.message());
        var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/raft/snapshot");
        local.headers().stamp(request.headers());
        request.headers()
                .set(HttpHeaderNames.HOST, url.authority())
                .set(HttpHeaderNames.CONTENT_TYPE, "application/octet-stream");
        ResumeMessage.setTransfer(request.headers(), content.id());
        if (checksumBytes != 0) {
            ResumeMessage.setOffset(request.headers(), content.sizeBytes() - missing);
        }
        HttpUtil.setContentLength(request, Long.BYTES + bytes.length() + missing + checksumBytes);
        connected.write(request);
        expectTaken(connected.writeAndFlush(new DefaultHttpContent(connected
                .alloc()
                .buffer(Long.BYTES + bytes.length())
                .writeLong(bytes.length())
                .writeBytes(Backing.array(bytes), Backing.offset(bytes), bytes.length()))));
    }

    /** Reads the next piece if there is one, and if the connection has space for it. */
    private void next() {
        if (over || reading || complete || channel == null || !channel.isWritable()) {
            return;
        }
        reading = true;
        int count = (int) Math.min(DatabaseReader.PIECE_BYTES, missing);
        missing -= count;
        int wanted = missing == 0 ? count + checksumBytes : count;
        local.files().execute(() -> {
            try {
                var piece = content.database().read(wanted);
                local.loop().run(() -> send(piece), piece::release);
            } catch (IOException e) {
                local.loop().run(() -> end(() -> outcome.unreadable(ErrorText.of(e))));
            }
        });
    }

    private void send(ByteBuf piece) {
        reading = false;
        var connected = channel;
        if (over || connected == null) {
            piece.release();
            return;
        }
        local.traffic().sent(content.message().to(), piece.readableBytes());
        complete = missing == 0;
        expectTaken(
                connected.writeAndFlush(complete ? new DefaultLastHttpContent(piece) : new DefaultHttpContent(piece)));
        next();
    }

    /** Restarts the write timeout. It runs only while data is being sent, so a slow disk does not cause it. */
    private void expectTaken(ChannelFuture write) {
        onTheWay++;
        expect(local.options().writeTimeout(), "peer is not reading the snapshot");
        write.addListener(done -> {
            onTheWay--;
            if (onTheWay == 0 && complete) {
                var checking = Duration.ofSeconds(content.sizeBytes() / CHECKED_BYTES_PER_SECOND);
                expect(local.options().readTimeout().plus(checking), "peer is not responding");
            } else if (onTheWay == 0) {
                cancelTimer();
            }
        });
    }

    private void expect(Duration timeout, String otherwise) {
        cancelTimer();
        if (!over) {
            timer = UnexpectedErrors.watched(
                    local.loop().executor().schedule(() -> broken(otherwise), timeout.toNanos(), TimeUnit.NANOSECONDS));
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Ends the request without an outcome. */
    void close() {
        end(() -> {});
    }

    private void broken(String failure) {
        end(() -> outcome.broken(failure, channel != null));
    }

    private void end(Runnable report) {
        if (over) {
            return;
        }
        over = true;
        cancelTimer();
        if (channel != null) {
            channel.close();
        }
        report.run();
    }

    private final class ResponseReader extends SimpleChannelInboundHandler<FullHttpResponse> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            var text = response.content().toString(StandardCharsets.UTF_8).stripTrailing();
            end(() -> outcome.answered(response.status().code(), text));
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            next();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            broken("connection was closed before the response arrived");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            UnexpectedErrors.log("closing a peer connection after an error", cause);
            broken(PeerErrors.text(url, cause));
        }
    }
}
