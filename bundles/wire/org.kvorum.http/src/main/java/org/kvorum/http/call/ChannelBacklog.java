// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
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

    private final Channel channel;
    private final ConnectionMemory.Account memory;
    private long backlogBytes;
    private long chargedBytes;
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
        long backlog = pendingBytes();
        long bytes = Math.max(0, backlog - memory.begunBytes);
        boolean read = backlog < backlogBytes;
        if ((bytes != chargedBytes || read) && !memory.useForResponses(bytes - chargedBytes, read)) {
            memory.disconnectNow();
            return;
        }
        backlogBytes = backlog;
        chargedBytes = bytes;
        if (backlog > 0 && !polling) {
            polling = true;
            memory.later(POLL_MILLIS, () -> {
                polling = false;
                charge();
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
