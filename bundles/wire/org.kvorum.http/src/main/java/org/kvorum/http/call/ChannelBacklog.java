// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultMessageSizeEstimator;
import io.netty.channel.MessageSizeEstimator;
import io.netty.channel.WriteBufferWaterMark;

/**
 * Charges a connection for each buffer until its socket has taken it, with any protocol. It is the handler next to the
 * socket, so it sees what TLS has made of the output. While the socket is full, the channel takes no more than the
 * connection's share, because short messages wait for nothing else. Event loop only.
 */
final class ChannelBacklog extends ChannelOutboundHandlerAdapter {
    private static final MessageSizeEstimator.Handle CONTENT = DefaultMessageSizeEstimator.DEFAULT.newHandle();

    /** Netty adds only its own entry for each buffer. */
    private static final MessageSizeEstimator WITH_OBJECTS =
            () -> message -> CONTENT.size(message) + ConnectionMemory.MESSAGE_BYTES;

    /** The objects of a buffer, its promises, and Netty's entry for it. */
    private static final int BUFFER_BYTES = ConnectionMemory.MESSAGE_BYTES + 192;

    /** Netty's allocator rounds up to a power of two, except for a record of TLS and for very large buffers. */
    private static final int RECORD_BYTES = 16 * 1024 + 512;

    private static final int ROUNDED_BYTES_MAX = 1 << 20;

    private final ChannelConfig config;
    private final WriteBufferWaterMark usualLimit;
    private final OutputPool.Account output;
    private int buffers;

    /** Whether a flush has left buffers in the channel. */
    private boolean backlog;

    private ChannelBacklog(ChannelConfig config, OutputPool.Account output) {
        this.config = config;
        this.usualLimit = config.getWriteBufferWaterMark();
        this.output = output;
    }

    /** Begins to count. Call it before the first write. */
    static void install(Channel channel, OutputPool.Account output) {
        channel.config().setMessageSizeEstimator(WITH_OBJECTS);
        channel.pipeline().addFirst(new ChannelBacklog(channel.config(), output));
    }

    /** Returns the direct memory of a buffer. The channel copies any other content to such a buffer. */
    private static long allocatedBytes(int length) {
        if (length <= 1 || length > ROUNDED_BYTES_MAX) {
            return length;
        }
        long rounded = 2L * Integer.highestOneBit(length - 1);
        return length <= RECORD_BYTES ? Math.min(rounded, RECORD_BYTES) : rounded;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        long bytes = allocatedBytes(CONTENT.size(message));
        count(bytes, 1);
        var _ = ctx.write(message, ctx.newProgressivePromise().addListener(new Written(bytes, promise)));
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        ctx.flush();
        if (buffers > 0) {
            backlog = true;
            output.socket(true, false);
            int high = (int) Math.min(usualLimit.high(), output.share());
            config.setWriteBufferWaterMark(new WriteBufferWaterMark(high / 4, high));
        }
    }

    private void count(long directBytes, int change) {
        buffers += change;
        output.add(directBytes + (long) change * BUFFER_BYTES);
    }

    private void read() {
        if (backlog) {
            backlog = buffers > 0;
            if (!backlog) {
                config.setWriteBufferWaterMark(usualLimit);
            }
            output.socket(backlog, true);
        }
    }

    private final class Written implements ChannelProgressiveFutureListener {
        private final long bytes;
        private final ChannelPromise promise;

        Written(long bytes, ChannelPromise promise) {
            this.bytes = bytes;
            this.promise = promise;
        }

        @Override
        public void operationProgressed(ChannelProgressiveFuture write, long progress, long total) {
            read();
        }

        @Override
        public void operationComplete(ChannelProgressiveFuture write) {
            count(-bytes, -1);
            read();
            if (write.isSuccess()) {
                promise.trySuccess();
            } else {
                promise.tryFailure(write.cause());
            }
        }
    }
}
