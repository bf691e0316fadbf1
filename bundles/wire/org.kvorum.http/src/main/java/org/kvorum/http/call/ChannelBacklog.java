// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultMessageSizeEstimator;
import io.netty.channel.MessageSizeEstimator;

/**
 * Charges a connection for the output that its socket has not taken, with any protocol, and closes it if there is not
 * enough memory. Event loop only.
 */
final class ChannelBacklog extends ChannelDuplexHandler {
    /** A channel does not report each write to its socket, so a backlog is polled. */
    private static final long POLL_MILLIS = 100;

    private static final MessageSizeEstimator.Handle CONTENT = DefaultMessageSizeEstimator.DEFAULT.newHandle();

    /** Netty adds only its own entry for each buffer. */
    private static final MessageSizeEstimator WITH_OBJECTS =
            () -> message -> CONTENT.size(message) + ConnectionMemory.MESSAGE_BYTES;

    /** The objects of a buffer, and Netty's entry for it. */
    private static final int BUFFER_BYTES = ConnectionMemory.MESSAGE_BYTES + 96;

    private final Channel channel;
    private final ConnectionMemory.Account memory;
    private long chargedBytes;

    /** The part of {@link #chargedBytes} that counts as heap. */
    private long chargedHeapBytes;

    /** The buffers that were written since the backlog was last empty. */
    private long buffers;

    private boolean polling;

    private ChannelBacklog(Channel channel, ConnectionMemory.Account memory) {
        this.channel = channel;
        this.memory = memory;
    }

    /** Begins to count. Call it before the first write. */
    static void install(Channel channel, ConnectionMemory.Account memory) {
        channel.config().setMessageSizeEstimator(WITH_OBJECTS);
        channel.pipeline().addFirst(new ChannelBacklog(channel, memory));
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        buffers++;
        var _ = ctx.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        ctx.flush();
        charge();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            charge();
        }
        ctx.fireChannelWritabilityChanged();
    }

    private void charge() {
        long bytes = pendingBytes();
        buffers = bytes == 0 ? 0 : buffers;
        // The channel copies each content to direct memory.
        long heapBytes = memory.isTrusted() ? Math.min(bytes, buffers * BUFFER_BYTES) : bytes;
        long change = bytes - chargedBytes;
        long heapChange = heapBytes - chargedHeapBytes;
        if ((change != 0 || heapChange != 0)
                && !(memory.useForResponses(heapChange, change < 0) && memory.useForChannel(change - heapChange))) {
            memory.disconnectNow();
            return;
        }
        chargedBytes = bytes;
        chargedHeapBytes = heapBytes;
        if (bytes > 0 && !polling) {
            polling = true;
            memory.later(POLL_MILLIS, () -> {
                polling = false;
                charge();
                if (chargedBytes == 0) {
                    // Output may have waited for this: see Account.isChannelFull.
                    channel.pipeline().fireChannelWritabilityChanged();
                }
            });
        }
    }

    /** Netty reports only the distance to the next water mark. */
    private long pendingBytes() {
        var marks = channel.config().getWriteBufferWaterMark();
        long free = channel.bytesBeforeUnwritable();
        if (free > 0) {
            return marks.high() + 1L - free;
        }
        long excess = channel.bytesBeforeWritable();
        boolean isClosed = excess == Long.MAX_VALUE;
        return isClosed ? 0 : marks.low() - 1L + excess;
    }
}
