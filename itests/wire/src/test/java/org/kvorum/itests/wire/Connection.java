// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.call.ServerErrors;

/**
 * A connection to a server, without a socket. When it is closed, all its memory must be free again, and all buffers
 * released.
 */
final class Connection implements AutoCloseable {
    static final int MEMORY_BYTES = 256 << 20;

    private final MemoryBudget.Pool pool;
    final ConnectionMemory memory;
    final EmbeddedChannel channel = new EmbeddedChannel();

    /** All bytes of the server so far. */
    final ByteBuf received = Unpooled.buffer();

    private final List<ByteBuf> sent = new ArrayList<>();

    Connection(int memoryBytes) {
        this.pool = new MemoryBudget.Pool(memoryBytes);
        this.memory = new ConnectionMemory(pool, new ServerErrors(""), () -> 0);
        memory.account(channel).trust();
        channel.freezeTime();
    }

    /** Lets the server read the bytes. */
    void send(ByteBuf bytes) {
        if (channel.isOpen()) {
            sent.add(bytes);
            channel.writeInbound(bytes);
            collect();
        }
    }

    void pass(long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        collect();
    }

    long nanos() {
        return channel.eventLoop().ticker().nanoTime();
    }

    private void collect() {
        channel.runPendingTasks();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            received.writeBytes(part);
            part.release();
        }
    }

    @Override
    public void close() {
        var unused = channel.finishAndReleaseAll();
        if (sent.stream().anyMatch(bytes -> bytes.refCnt() > 0 && bytes.capacity() > 0)) {
            throw new AssertionError("a buffer is not released");
        }
        if (pool.used() + memory.responseBytes() != 0) {
            throw new AssertionError(pool.used() + memory.responseBytes() + " bytes stay counted");
        }
    }
}
