// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/**
 * Provides the buffers into which one channel reads. They are small at first, because other handlers may keep them
 * until a message is complete. A connection for gRPC without TLS copies everything immediately, so it can use the
 * buffer of its event loop.
 */
public final class SocketReads extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int BYTES_MIN = 2 * 1024;
    private static final int BYTES_MAX = 64 * 1024;

    /** Event loop only. */
    private boolean shared;

    /**
     * Lets the channel read into the buffer of its event loop from now on. The first handler must release each buffer
     * before it returns.
     */
    public static void share(Channel channel) {
        if (channel.config().getRecvByteBufAllocator() instanceof SocketReads reads) {
            reads.shared = true;
        }
    }

    @Override
    @SuppressWarnings("deprecation") // part of the interface
    public Handle newHandle() {
        return new Sizes();
    }

    private final class Sizes extends MaxMessageHandle {
        private int bytes = BYTES_MIN;

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return shared ? LoopBuffers.current().forReading(allocator) : allocator.ioBuffer(bytes);
        }

        @Override
        public int guess() {
            return shared ? LoopBuffers.SOCKET_BYTES : bytes;
        }

        @Override
        public void lastBytesRead(int count) {
            if (count == attemptedBytesRead()) {
                bytes = Math.min(2 * bytes, BYTES_MAX);
            }
            super.lastBytesRead(count);
        }
    }
}
