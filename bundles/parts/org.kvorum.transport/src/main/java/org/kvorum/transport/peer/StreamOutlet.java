// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.transport.SendFailure;
import org.kvorum.raft.Message;
import org.kvorum.transport.codec.StreamEncoder;
import org.kvorum.transport.codec.StreamKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The writing end of a stream: the response body of a request from the peer. If the connection has no space, messages
 * wait in a bounded queue.
 *
 * <p>Small messages between two flushes are sent in one chunk of HTTP/1.1. The chunk is a single buffer, where Netty's
 * encoder would write three.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection, and the close is handled
public final class StreamOutlet {
    static final int QUEUED_MESSAGES_MAX = 4096;

    private static final Logger LOG = LoggerFactory.getLogger(StreamOutlet.class);
    private static final int CHUNK_BYTES = 64 << 10;

    /** The size of a chunk has leading zeros, because its place is reserved before it is known. */
    private static final int SIZE_DIGITS = 8;

    private static final int LINE_END = ('\r' << 8) | '\n';
    private static final int HEAD_BYTES = SIZE_DIGITS + Short.BYTES;

    /** The result of offering a message. */
    enum Offer {
        /** It is written or queued. */
        TAKEN,
        /** The queue is full. The message is dropped. */
        FULL,
        /** No stream is connected. The message may be sent in another way. */
        DETACHED
    }

    private final long peerId;
    private final StreamKind kind;
    private final TransportContext local;
    private final Activity activity;
    private final MessageQueue queue;
    private @Nullable Attachment attachment;

    StreamOutlet(long peerId, StreamKind kind, TransportContext local, Activity activity) {
        this.peerId = peerId;
        this.kind = kind;
        this.local = local;
        this.activity = activity;
        this.queue = new MessageQueue(QUEUED_MESSAGES_MAX, local.environment().memory());
    }

    /**
     * Uses this connection from now on. Its response head must be written already, and its HTTP encoder removed. Closes
     * the previous connection; queued messages go to the new one.
     */
    public void attach(Channel channel) {
        var before = attachment;
        var attached = new Attachment(channel, kind.newEncoder());
        attachment = attached;
        if (before != null) {
            logged(LOG.atWarn(), "closed TCP streaming connection with remote peer");
            before.flush();
            before.close();
        }
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelWritabilityChanged(ChannelHandlerContext context) {
                if (channel.isWritable()) {
                    drain();
                }
            }
        });
        channel.closeFuture().addListener(done -> lost(attached));
        if (before == null) {
            activity.writerOpened();
        }
        logged(LOG.atInfo(), "established TCP streaming connection with remote peer");
        // Show the reader immediately that the stream works.
        heartbeat();
        drain();
    }

    /** Writes queued messages while the connection has space. Called when its buffers are empty. */
    private void drain() {
        var attached = attachment;
        if (attached == null) {
            return;
        }
        while (!queue.isEmpty() && attached.hasSpace()) {
            attached.write(queue.remove());
        }
        attached.flush();
    }

    Offer offer(Message message) {
        var attached = attachment;
        if (attached == null) {
            return Offer.DETACHED;
        }
        if (queue.isEmpty() && attached.hasSpace()) {
            attached.write(message);
            return Offer.TAKEN;
        }
        return queue.offer(message) ? Offer.TAKEN : Offer.FULL;
    }

    /** Flushes the messages that are still buffered. */
    void flush() {
        if (attachment != null) {
            attachment.flush();
        }
    }

    /** Sends a heartbeat. Closes the connection if the previous heartbeat could not be written in time. */
    void heartbeat() {
        var attached = attachment;
        if (attached != null) {
            attached.heartbeat();
        }
    }

    void close() {
        var attached = attachment;
        attachment = null;
        queue.clear();
        if (attached != null) {
            attached.close();
        }
    }

    private void lost(Attachment lost) {
        lost.discard();
        if (attachment != lost) {
            return;
        }
        attachment = null;
        queue.clear();
        logged(LOG.atWarn(), "lost TCP streaming connection with remote peer");
        activity.writerLost(
                "failed to write " + Long.toHexString(peerId) + " on " + kind.label() + " (connection closed)");
        // Messages in the buffers of both sides may be lost, too, not only the queued ones.
        local.handler().reportUnreachable(peerId, SendFailure.CONNECTION_LOST);
    }

    private void logged(LoggingEventBuilder event, String message) {
        event.addKeyValue("stream-writer-type", kind.label())
                .addKeyValue("local-member-id", local.headers().localId())
                .addKeyValue("remote-peer-id", Long.toHexString(peerId))
                .log(message);
    }

    /** Returns the eight hexadecimal digits of a number, as ASCII in big-endian order. */
    private static long hexDigits(int number) {
        long digits = 0;
        for (int i = SIZE_DIGITS - 1; 0 <= i; i--) {
            digits = (digits << Byte.SIZE) | Character.forDigit((number >>> (4 * i)) & 0xf, 16);
        }
        return digits;
    }

    /** One connection and the state of its frames. */
    private final class Attachment {
        private final Channel channel;
        private final StreamEncoder encoder;
        private @Nullable ByteBuf chunk;
        private @Nullable ChannelFuture lastHeartbeat;
        private long lastHeartbeatNanos;
        private boolean unflushed;

        Attachment(Channel channel, StreamEncoder encoder) {
            this.channel = channel;
            this.encoder = encoder;
        }

        boolean hasSpace() {
            return channel.isWritable();
        }

        void write(Message message) {
            encoder.encode(message, chunk((int) Math.min(MessageQueue.bytes(message), Integer.MAX_VALUE)));
            if (chunk != null && CHUNK_BYTES <= chunk.readableBytes()) {
                push();
            }
        }

        void flush() {
            push();
            if (unflushed) {
                unflushed = false;
                channel.flush();
            }
        }

        void heartbeat() {
            long now = local.environment().ticker().nanos();
            if (lastHeartbeat != null && !lastHeartbeat.isDone()) {
                if (local.options().writeTimeout().toNanos() < now - lastHeartbeatNanos) {
                    logged(LOG.atWarn(), "remote peer is not reading; closing the connection");
                    channel.close();
                }
                return;
            }
            encoder.heartbeat(chunk(64));
            lastHeartbeat = push();
            lastHeartbeatNanos = now;
            flush();
        }

        void close() {
            discard();
            channel.close();
        }

        void discard() {
            if (chunk != null) {
                chunk.release();
                chunk = null;
            }
        }

        private ByteBuf chunk(int room) {
            if (chunk == null) {
                chunk = channel.alloc().directBuffer(Math.max(room, 256)).writerIndex(HEAD_BYTES);
            }
            return chunk;
        }

        private @Nullable ChannelFuture push() {
            var full = chunk;
            if (full == null) {
                return null;
            }
            chunk = null;
            int size = full.readableBytes() - HEAD_BYTES;
            local.traffic().sent(peerId, size);
            unflushed = true;
            return channel.write(full.setLong(0, hexDigits(size))
                    .setShort(SIZE_DIGITS, LINE_END)
                    .writeShort(LINE_END));
        }
    }
}
