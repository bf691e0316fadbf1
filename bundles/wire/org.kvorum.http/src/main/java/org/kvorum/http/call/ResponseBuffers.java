// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.rpc.LargeMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pool of direct buffers in which large responses are encoded. Thread-safe.
 *
 * <p>A buffer has one owner at a time: first the thread that fills it, then the {@link CallTransport}, which releases
 * it when the socket has taken its bytes or the call has ended. A released buffer is overwritten with zeros, so a late
 * reader never sees the response of another client.
 *
 * <p>If all buffers are in use, or one is too small, the heap is used instead. So slow clients cannot exhaust the
 * direct memory.
 */
public final class ResponseBuffers {
    /** The capacity of a pooled buffer. */
    public static final int BYTES = 256 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(ResponseBuffers.class);
    private static final int SLOTS_MAX = 64;
    private static final AtomicInteger UNRELEASED = new AtomicInteger();
    private static final byte[] ZEROS = new byte[32 * 1024];

    /**
     * The references are weak: an idle member returns the memory, and a buffer that is collected while in use is a
     * leak.
     */
    private final List<WeakReference<ByteBuffer>> slots;

    private final BitSet inUse = new BitSet();

    /** Creates an empty pool, which grows up to this size, and to 16 MiB at most. */
    public ResponseBuffers(long bytesMax) {
        slots = new ArrayList<>(
                Collections.nCopies((int) Math.min(SLOTS_MAX, bytesMax / BYTES), new WeakReference<>(null)));
    }

    /** Returns the length of the next piece: the wanted one, or more if a part cannot be split, or the rest. */
    public static int pieceBytes(LargeMessage message, long remaining, int wanted) {
        return (int) Math.min(remaining, Math.max(wanted, message.partBytesMax()));
    }

    /**
     * Reads the next piece of a message. The caller owns the result. May block.
     *
     * @param bytes the most to read; see {@link #pieceBytes}
     */
    public ByteBuf next(LargeMessage message, int bytes) {
        var piece = bytes <= BYTES ? take(bytes) : null;
        piece = piece == null ? Unpooled.wrappedBuffer(new byte[bytes]) : piece;
        boolean filled = false;
        try {
            var target = piece.nioBuffer(0, bytes);
            message.read(target);
            if (target.position() == 0) {
                throw new IllegalStateException("a response ends before its length");
            }
            filled = true;
            return piece.setIndex(0, target.position());
        } finally {
            if (!filled) {
                piece.release();
            }
        }
    }

    /** Reads whole messages, and returns the pieces of each, which the caller owns. May block. */
    public List<List<ByteBuf>> read(List<? extends LargeMessage> messages) {
        var all = new ArrayList<List<ByteBuf>>(messages.size());
        boolean complete = false;
        try {
            for (var message : messages) {
                var pieces = new ArrayList<ByteBuf>();
                all.add(pieces);
                for (long remaining = message.length(); remaining > 0; ) {
                    var piece = next(message, pieceBytes(message, remaining, BYTES));
                    pieces.add(piece);
                    remaining -= piece.readableBytes();
                }
            }
            complete = true;
            return all;
        } finally {
            messages.forEach(LargeMessage::release);
            if (!complete) {
                all.forEach(pieces -> pieces.forEach(ByteBuf::release));
            }
        }
    }

    /** Returns the number of buffers in all pools that have not been released, including leaked ones. */
    public static int unreleased() {
        return UNRELEASED.get();
    }

    private synchronized @Nullable ByteBuf take(int bytes) {
        reclaimLeaks();
        int slot = inUse.nextClearBit(0);
        if (slot == slots.size()) {
            return null;
        }
        var memory = slots.get(slot).get();
        if (memory == null) {
            memory = ByteBuffer.allocateDirect(BYTES);
            slots.set(slot, new WeakReference<>(memory));
        }
        inUse.set(slot);
        UNRELEASED.incrementAndGet();
        return new Pooled(slot, memory, bytes);
    }

    private void reclaimLeaks() {
        for (int slot = inUse.nextSetBit(0); slot >= 0; slot = inUse.nextSetBit(slot + 1)) {
            if (slots.get(slot).refersTo(null)) {
                inUse.clear(slot);

                LOG.error("a response buffer was not released; this is a bug, but no data is affected");
            }
        }
    }

    private synchronized void give(int slot) {
        inUse.clear(slot);
        UNRELEASED.decrementAndGet();
    }

    private final class Pooled extends UnpooledDirectByteBuf {
        private final int slot;
        private final ByteBuffer memory;
        private final int bytes;

        Pooled(int slot, ByteBuffer memory, int bytes) {
            super(UnpooledByteBufAllocator.DEFAULT, memory.slice(0, bytes), bytes);
            this.slot = slot;
            this.memory = memory;
            this.bytes = bytes;
        }

        @Override
        protected void deallocate() {
            for (int at = 0; at < bytes; at += ZEROS.length) {
                memory.put(at, ZEROS, 0, Math.min(ZEROS.length, bytes - at));
            }
            try {
                give(slot);
            } finally {
                // If it were collected before, the slot would count as leaked, and could get two owners.
                Reference.reachabilityFence(memory);
            }
        }
    }
}
