// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.frames.FrameOutput;

/**
 * The output of a connection until it is handed to the channel: frames in an array, and large contents that belong
 * between them. A direct buffer reaches the socket without a copy, in a gathering write. A large array is copied once.
 * Event loop only.
 */
final class GatheringOutput {
    /** Shorter contents are copied to the frames, which is faster than to refer to them. */
    private static final int LARGE_BYTES = 4 * 1024;

    /** All but the large contents. */
    final FrameOutput frames;

    private final List<Insertion> insertions = new ArrayList<>();
    private int heapBytes;
    private int directBytes;

    /** A content that belongs before the byte of the frames at this index. */
    private record Insertion(int index, ByteBuf content) {}

    GatheringOutput(int capacity) {
        frames = new FrameOutput(capacity);
    }

    /** Appends a part of an array, which must not change afterwards. */
    void append(byte[] array, int offset, int length) {
        if (length < LARGE_BYTES) {
            frames.bytes(array, offset, length);
        } else {
            append(Unpooled.wrappedBuffer(array, offset, length));
        }
    }

    /** Appends a buffer, and takes it over. */
    void append(ByteBuf content) {
        if (content.isDirect()) {
            directBytes += content.readableBytes();
        } else {
            heapBytes += content.readableBytes();
        }
        insertions.add(new Insertion(frames.length(), content));
    }

    /** Returns the number of bytes that {@link #writeTo} copies. */
    int copiedBytes() {
        return frames.length() + heapBytes;
    }

    /** Returns the number of bytes that {@link #writeTo} passes on without a copy. */
    int directBytes() {
        return directBytes;
    }

    /**
     * Hands everything to the channel, without a flush, and clears this output.
     *
     * @param copies an empty buffer with space for {@link #copiedBytes}, which is taken over
     */
    void writeTo(ChannelHandlerContext ctx, ByteBuf copies) {
        List<ByteBuf> before = directBytes == 0 ? List.of() : new ArrayList<>(2 * insertions.size());
        int from = 0;
        for (int i = 0; i < insertions.size(); i++) {
            var insertion = insertions.get(i);
            copies.writeBytes(frames.array(), from, insertion.index - from);
            from = insertion.index;
            if (insertion.content.isDirect()) {
                before.add(copies.readRetainedSlice(copies.readableBytes()));
                before.add(insertion.content);
            } else {
                copies.writeBytes(insertion.content);
                insertion.content.release();
            }
        }
        copies.writeBytes(frames.array(), from, frames.length() - from);
        // Clear first, because a write may cause events of the channel.
        clear();
        for (int i = 0; i < before.size(); i++) {
            var _ = ctx.write(before.get(i), ctx.voidPromise());
        }
        var _ = ctx.write(copies, ctx.voidPromise());
    }

    /** Discards everything. */
    void discard() {
        insertions.forEach(insertion -> insertion.content.release());
        clear();
    }

    private void clear() {
        frames.clear();
        insertions.clear();
        heapBytes = 0;
        directBytes = 0;
    }
}
