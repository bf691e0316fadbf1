// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.FastThreadLocal;
import org.kvorum.frames.FrameInput;

/**
 * The buffers that all connections of one event loop share. A connection uses them only while it handles an event, so
 * there is no need for buffers of its own, or for a pool of them.
 */
final class LoopBuffers {
    static final int SOCKET_BYTES = 128 * 1024;
    private static final int ARRAY_BYTES = 16 * 1024;

    /** Keeps no records of leaks, because these buffers exist as long as their thread. */
    private static final ByteBufAllocator ALLOCATOR = new UnpooledByteBufAllocator(true, true);

    private static final FastThreadLocal<LoopBuffers> OF_THREAD = new FastThreadLocal<>() {
        @Override
        protected LoopBuffers initialValue() {
            return new LoopBuffers();
        }

        @Override
        protected void onRemoval(LoopBuffers buffers) {
            // The thread ends, and the garbage collector does not know this memory.
            buffers.received.release();
            buffers.sent.release();
        }
    };

    final FrameInput input = new FrameInput(ARRAY_BYTES);
    final GatheringOutput output = new GatheringOutput(ARRAY_BYTES);
    private final ByteBuf received = ALLOCATOR.directBuffer(SOCKET_BYTES, SOCKET_BYTES);
    private final ByteBuf sent = ALLOCATOR.directBuffer(SOCKET_BYTES, SOCKET_BYTES);

    private LoopBuffers() {}

    /** Returns the buffers of the current thread, which must be an event loop. */
    static LoopBuffers current() {
        return OF_THREAD.get();
    }

    /** Returns a buffer of {@link #SOCKET_BYTES} to read into. */
    ByteBuf forReading(ByteBufAllocator allocator) {
        return share(received, SOCKET_BYTES, allocator);
    }

    /** Hands the collected output to the channel, and clears it. */
    void writeOutput(ChannelHandlerContext ctx) {
        try {
            output.writeTo(ctx, share(sent, output.copiedBytes(), ctx.alloc()));
        } finally {
            // If there was no memory, the next connection must not get this output.
            output.discard();
        }
    }

    /**
     * Returns the shared buffer, or a new one if the shared one is still in use or too small. The receiver must release
     * it.
     */
    private static ByteBuf share(ByteBuf shared, int bytes, ByteBufAllocator allocator) {
        return shared.refCnt() == 1 && bytes <= SOCKET_BYTES ? shared.clear().retain() : allocator.directBuffer(bytes);
    }
}
